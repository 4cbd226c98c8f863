// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Faults that stay while a run demands progress. A majority of each group works, and the other servers fail. Afterwards
 * the majorities suffer a {@link Setback}, too. Only {@link Simulation#healAll} ends these faults.
 */
public final class LastingFaults {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C415354;

    /** The smallest group that has a minority. */
    static final int MIN_SERVERS = 3;

    /** Longer than the heartbeat interval of any run, and well below its election timeout. */
    private static final Limit SLOW_REPLY = new Limit("1B.9", 110, Limit.Unit.MILLIS);

    private static final Limit SLOW_SYNC = new Limit("1B.9", 25, Limit.Unit.MILLIS);

    /** For so long before the lasting faults, one server misses entries. The majority may then need this server. */
    private static final long LAG_MICROS = 2_000_000;

    /** What happens to the minorities. */
    public enum Failure {
        CRASH,
        /** They reach nobody else, not even clients. */
        ISOLATION,
        /** They are cut off from their majorities, but clients and other groups reach both sides. */
        PARTITION,
        /** What they send to their majorities is lost. */
        CANNOT_SEND,
        /** What their majorities send to them is lost. Without step 1E, this may disrupt Raft forever. */
        CANNOT_RECEIVE
    }

    /** What happens to the majorities after they have made progress. */
    public enum Setback {
        SLOW_REPLIES,
        SLOW_DISKS,
        /** No two servers of a group reach each other, so no progress is possible. */
        NO_MAJORITY
    }

    private record Split(ReplicaGroup group, List<Address> minority, List<Address> majority) {}

    private final Simulation simulation;
    private final SimRandom random;
    private final Failure failure;
    private final List<Split> splits = new ArrayList<>();
    private final List<Address> minorities = new ArrayList<>();
    private final List<Address> majorities = new ArrayList<>();
    private Optional<Setback> setback = Optional.empty();

    /** Chooses one of {@code failures}, which has no effect until a group is {@link #split}. */
    LastingFaults(Simulation simulation, long seed, List<Failure> failures) {
        this.simulation = simulation;
        this.random = SimRandom.of(seed, RANDOM_STREAM);
        this.failure = failures.get(random.nextInt(failures.size()));
    }

    /** Adds lasting faults to one in four schedules of a single group. */
    public static Schedule sometimesAddTo(Schedule schedule) {
        return sometimesAddTo(schedule, /* oneIn= */ 4, FaultGenerator::nodeName);
    }

    /** Adds lasting faults to some schedules; {@code serverName} names the servers of one group, from 1. */
    public static Schedule sometimesAddTo(Schedule schedule, int oneIn, IntFunction<String> serverName) {
        SimRandom random = SimRandom.of(schedule.seed(), RANDOM_STREAM);
        if (schedule.nodes() < MIN_SERVERS || random.nextInt(oneIn) != 0) {
            return schedule;
        }
        Map<String, Long> workload = new HashMap<>(schedule.workload());
        workload.put(Schedule.LASTING_FAULTS, random.nextLong(1, Integer.MAX_VALUE));
        String lagging = serverName.apply(1 + random.nextInt(schedule.nodes()));
        Effect isolation = Effect.Cut.twoWay(List.of(lagging), List.of("!" + lagging));
        List<Fault> faults = new ArrayList<>(schedule.faults());
        faults.add(new Fault(schedule.faultsEndMicros() - LAG_MICROS, LAG_MICROS, isolation));
        return schedule.withFaults(faults).withWorkload(workload);
    }

    /** Lets as many of {@code voters} fail as the group can do without. The leader is among them more often than not. */
    public void split(ReplicaGroup group, List<Address> voters) {
        List<Address> majority = new ArrayList<>(voters);
        Optional<Address> leader = group.leader().filter(voters::contains);
        if (leader.isPresent() && random.nextBoolean()) {
            majority.remove(leader.get());
        }
        while (majority.size() > voters.size() / 2 + 1) {
            majority.remove(random.nextInt(majority.size()));
        }
        List<Address> minority = new ArrayList<>(voters);
        minority.removeAll(majority);
        splits.add(new Split(group, minority, majority));
        minorities.addAll(minority);
        majorities.addAll(majority);
        simulation.faults().beginLasting(failureOf(names(minority), names(majority)));
    }

    private Effect failureOf(List<String> minority, List<String> majority) {
        return switch (failure) {
            case CRASH -> new Effect.Crash(minority, /* survivingWritesPermille= */ 0);
            case ISOLATION -> Effect.Cut.twoWay(minority, FaultGenerator.ALL);
            case PARTITION -> Effect.Cut.twoWay(minority, majority);
            case CANNOT_SEND -> Effect.Cut.oneWay(minority, majority);
            case CANNOT_RECEIVE -> Effect.Cut.oneWay(majority, minority);
        };
    }

    /** Lets the majority of each group suffer one of {@code setbacks}, and returns it. */
    Setback beginSetback(List<Setback> setbacks) {
        Setback chosen = setbacks.get(random.nextInt(setbacks.size()));
        setback = Optional.of(chosen);
        for (Split split : splits) {
            simulation.faults().beginLasting(effectOf(chosen, split));
        }
        return chosen;
    }

    private static Effect effectOf(Setback setback, Split split) {
        List<String> majority = names(split.majority());
        List<String> all = names(split.group().servers());
        return switch (setback) {
            case SLOW_REPLIES ->
                Effect.Delay.ofReplies(majority, majority, "AppendEntries", Integer.MAX_VALUE, SLOW_REPLY.value());
            case SLOW_DISKS -> new Effect.SlowDisk(majority, SLOW_SYNC.value());
            case NO_MAJORITY -> Effect.Cut.oneWay(all, all);
        };
    }

    private static List<String> names(List<Address> servers) {
        return servers.stream().map(Address::text).toList();
    }

    boolean hasFailed(Address server) {
        return minorities.contains(server);
    }

    /** Whether the failed servers reply to clients, so that their leader hints can mislead a client. */
    public boolean canMisleadClients() {
        return failure != Failure.CRASH && failure != Failure.ISOLATION;
    }

    boolean hasEachMajorityALeader() {
        return splits.stream()
                .allMatch(split ->
                        split.group().leader().filter(majorities::contains).isPresent());
    }

    /** Says which faults stay and who could make progress. The last sentence is open for a clause with "but". */
    Text describe() {
        Text failed = describeFailure();
        Text working = Text.list(majorities);
        if (setback.isEmpty()) {
            return Text.of("raft.lasting.majority", failed, working);
        }
        return switch (setback.get()) {
            case SLOW_REPLIES -> Text.of("raft.lasting.slow-replies", failed, working, SLOW_REPLY.amount());
            case SLOW_DISKS -> Text.of("raft.lasting.slow-disks", failed, working, SLOW_SYNC.amount());
            case NO_MAJORITY -> Text.of("raft.lasting.no-majority", failed);
        };
    }

    private Text describeFailure() {
        Text failed = Text.list(minorities);
        return switch (failure) {
            case CRASH -> Text.of("raft.lasting.crash", failed);
            case ISOLATION -> Text.of("raft.lasting.isolation", failed);
            case PARTITION -> Text.of("raft.lasting.partition", failed);
            case CANNOT_SEND -> Text.of("raft.lasting.cannot-send", failed);
            case CANNOT_RECEIVE -> Text.of("raft.lasting.cannot-receive", failed);
        };
    }
}

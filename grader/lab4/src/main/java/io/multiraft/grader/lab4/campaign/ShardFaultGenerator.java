// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static io.multiraft.grader.lab1.campaign.FaultGenerator.MS;
import static io.multiraft.grader.lab1.campaign.FaultGenerator.between;
import static io.multiraft.grader.lab1.campaign.FaultGenerator.downtime;
import static io.multiraft.grader.lab1.campaign.FaultGenerator.duration;

import io.multiraft.grader.campaign.JqwikThread;
import io.multiraft.grader.lab1.campaign.FaultGenerator;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.RandomGenerator;

/**
 * Generates random faults for the sharded store. They affect single servers, whole groups, the links between groups, or
 * the config servers. As in {@link FaultGenerator}, each run uses only a few kinds of faults, chosen at random. A fault
 * refers to its targets by names such as {@code g1} or {@code g1-leader}, which {@link SimulatedShardSystem} defines.
 *
 * <p>Some faults do not happen at a fixed time, but after a <i>trigger event</i>, for example when a group freezes a
 * bucket.
 *
 * <p>Each kind of fault is described by a jqwik {@code Arbitrary}, which can only be used on the {@link JqwikThread}.
 */
final class ShardFaultGenerator {
    private static final String ALL_CONFIG_SERVERS = "config";
    private static final String ALL_GROUPS = "groups";
    private static final String ALL_NODES = "all";

    private record Deployment(List<Long> gids, int nodesPerGroup) {}

    private final ShardProfile profile;
    private final Map<Deployment, List<RandomGenerator<List<Fault>>>> generatorsByDeployment = new LinkedHashMap<>();

    ShardFaultGenerator(ShardProfile profile) {
        this.profile = profile;
    }

    /** The faults of one run. */
    List<Fault> randomFaults(List<Long> gids, int nodesPerGroup, SimRandom random) {
        List<RandomGenerator<List<Fault>>> allGenerators = generatorsByDeployment.computeIfAbsent(
                new Deployment(gids, nodesPerGroup), _ -> FaultGenerator.generators(kinds(gids, nodesPerGroup)));
        return FaultGenerator.drawFromFew(allGenerators, random);
    }

    /** A group or the config servers are down, or a group cannot reach the others, for {@code forMicros}. */
    static Fault outage(List<Long> gids, long forMicros, SimRandom random) {
        String group = "g" + gids.get(random.nextInt(gids.size()));
        List<Effect> effects = List.of(
                new Effect.Crash(List.of(group), 0),
                new Effect.Crash(List.of(group + "-1"), 0),
                new Effect.Crash(List.of(ALL_CONFIG_SERVERS), 0),
                Effect.Cut.twoWay(List.of(group), List.of("!" + group)));
        return new Fault(
                random.nextLong(2_000 * MS, 9_000 * MS), forMicros, effects.get(random.nextInt(effects.size())));
    }

    /** An {@code Arbitrary} for each kind of fault. A kind that is listed twice is picked twice as often. */
    private List<Arbitrary<List<Fault>>> kinds(List<Long> gids, int nodesPerGroup) {
        List<Arbitrary<List<Fault>>> all = new ArrayList<>(List.of(
                isolateLeaderFromAllNodes(gids),
                isolateLeaderFromFollowers(gids),
                crash(anyLeader(gids)),
                crash(anyGroup(gids)),
                crashGroupWithStaggeredRestarts(gids, nodesPerGroup),
                crash(Arbitraries.just(ALL_GROUPS)),
                atRandomTime(FaultGenerator.pause(anyLeader(gids))),
                atRandomTime(FaultGenerator.clockRate(anyServer(gids, nodesPerGroup), 600, 1300, 1800)),
                cutOffConfigServers(gids),
                cutOffConfigServers(gids),
                crash(Arbitraries.of(ALL_CONFIG_SERVERS, "config-leader")),
                loseReplies(gids),
                atRandomTime(FaultGenerator.unreliableNetwork()),
                delayMessages(gids),
                duplicateMessages(gids),
                crashAfterTriggerEvent(Arbitraries.just(FaultGenerator.TRIGGERING_NODE)),
                afterTriggerEvent(FaultGenerator.isolateTriggeringNode(shortDelay()))));
        if (profile.hasMigrations()) {
            all.add(cutBetweenGroups(gids));
            all.add(cutBetweenGroups(gids));
            all.add(crashOneOrAllGroupsAfterTriggerEvent(gids));
            all.add(crashOneOrAllGroupsAfterTriggerEvent(gids));
            all.add(delayMessages(gids));
            all.add(duplicateMessages(gids));
            all.add(crashAfterTriggerEvent(Arbitraries.just(FaultGenerator.TRIGGERING_NODE)));
        }
        return all;
    }

    private static Arbitrary<Long> startTime() {
        return between(700 * MS, 9_000 * MS);
    }

    private static Arbitrary<List<Fault>> atRandomTime(Arbitrary<? extends Effect> effect) {
        return FaultGenerator.singleFault(startTime(), duration(), effect);
    }

    private static Arbitrary<String> anyGroup(List<Long> gids) {
        return Arbitraries.of(gids.stream().map(gid -> "g" + gid).toList());
    }

    private static Arbitrary<String> anyLeader(List<Long> gids) {
        return Arbitraries.of(gids.stream().map(gid -> "g" + gid + "-leader").toList());
    }

    private static Arbitrary<String> anyServer(List<Long> gids, int nodesPerGroup) {
        return Combinators.combine(
                        anyGroup(gids),
                        Arbitraries.integers().between(1, nodesPerGroup).withDistribution(RandomDistribution.uniform()))
                .as((group, number) -> group + "-" + number);
    }

    private static Arbitrary<List<Fault>> isolateLeaderFromAllNodes(List<Long> gids) {
        return atRandomTime(anyLeader(gids).map(target -> Effect.Cut.twoWay(List.of(target), List.of("!" + target))));
    }

    /** Cuts the links between a leader and its followers. Clients and other groups can still reach the leader. */
    private static Arbitrary<List<Fault>> isolateLeaderFromFollowers(List<Long> gids) {
        return atRandomTime(anyGroup(gids)
                .map(group -> Effect.Cut.twoWay(List.of(group + "-leader"), List.of(group + "-followers"))));
    }

    private static Arbitrary<List<Fault>> crash(Arbitrary<String> targets) {
        return FaultGenerator.singleFault(startTime(), downtime(), FaultGenerator.crash(targets));
    }

    /** A power loss: all servers of a group crash at once, and each restarts at a different time. */
    private static Arbitrary<List<Fault>> crashGroupWithStaggeredRestarts(List<Long> gids, int nodesPerGroup) {
        Arbitrary<List<String>> servers = anyGroup(gids)
                .map(group -> IntStream.rangeClosed(1, nodesPerGroup)
                        .mapToObj(number -> group + "-" + number)
                        .toList());
        return FaultGenerator.powerLoss(startTime(), servers, nodesPerGroup);
    }

    /**
     * Cuts off all config servers, or only their leader, from one of these: a group, a group's leader, all groups, or
     * all nodes. The cut can be one-way.
     */
    private static Arbitrary<List<Fault>> cutOffConfigServers(List<Long> gids) {
        Arbitrary<String> targets =
                Arbitraries.oneOf(anyGroup(gids), anyLeader(gids), Arbitraries.of(ALL_GROUPS, ALL_NODES));
        return atRandomTime(Combinators.combine(
                        targets, Arbitraries.of(ALL_CONFIG_SERVERS, "config-leader"), Arbitraries.of(true, false))
                .as((target, configServers, bothWays) ->
                        new Effect.Cut(List.of(configServers), List.of(target), bothWays)));
    }

    /** A group receives the requests of clients, but its replies to them are lost. */
    private static Arbitrary<List<Fault>> loseReplies(List<Long> gids) {
        return atRandomTime(anyGroup(gids).map(group -> Effect.Cut.oneWay(List.of(group), List.of("clients"))));
    }

    /**
     * Picks two groups at random and cuts the links between them. The cut can be one-way. If the same group is picked
     * twice, its servers are cut off from each other and from all other groups.
     */
    private static Arbitrary<List<Fault>> cutBetweenGroups(List<Long> gids) {
        return atRandomTime(Combinators.combine(anyGroup(gids), anyGroup(gids), Arbitraries.of(true, false))
                .as((from, to, bothWays) ->
                        new Effect.Cut(List.of(from), List.of(from.equals(to) ? ALL_GROUPS : to), bothWays)));
    }

    private static Arbitrary<String> anyGroupOrAllNodes(List<Long> gids) {
        return Arbitraries.oneOf(anyGroup(gids), Arbitraries.just(ALL_NODES));
    }

    /** Delays messages for so long that the configuration may have changed when they arrive. */
    private Arbitrary<List<Fault>> delayMessages(List<Long> gids) {
        return FaultGenerator.singleFault(
                startTime(),
                Arbitraries.just(2_000 * MS),
                Combinators.combine(
                                Arbitraries.of(profile.methods()),
                                Arbitraries.of(true, false),
                                anyGroupOrAllNodes(gids),
                                Arbitraries.of(1, 2, 4),
                                between(200 * MS, 5_000 * MS))
                        .as((method, delaysReplies, target, count, delay) ->
                                FaultGenerator.delay(List.of(target), method, delaysReplies, count, delay)));
    }

    /** Duplicates requests or replies that are sent by the servers of one group, or by all nodes. */
    private Arbitrary<List<Fault>> duplicateMessages(List<Long> gids) {
        return FaultGenerator.singleFault(
                startTime(),
                Arbitraries.just(2_000 * MS),
                FaultGenerator.duplicateMessages(profile.methods(), anyGroupOrAllNodes(gids), 5_000 * MS));
    }

    /** Injects {@code fault} after a trigger event. */
    private Arbitrary<List<Fault>> afterTriggerEvent(Arbitrary<Fault> fault) {
        return FaultGenerator.when(startTime(), profile.faultTriggeringEvents(), fault);
    }

    /**
     * The time from a trigger event to its fault, in microseconds. A trigger event often makes the leader propose a
     * command. The delays are short, so that the fault often hits before this command is committed.
     */
    private static Arbitrary<Long> shortDelay() {
        return Arbitraries.of(0L, 200L, 200L, 1_000L, 3 * MS);
    }

    private Arbitrary<List<Fault>> crashAfterTriggerEvent(Arbitrary<String> targets) {
        return afterTriggerEvent(FaultGenerator.fault(shortDelay(), downtime(), FaultGenerator.crash(targets)));
    }

    private Arbitrary<List<Fault>> crashOneOrAllGroupsAfterTriggerEvent(List<Long> gids) {
        return crashAfterTriggerEvent(Arbitraries.oneOf(anyGroup(gids), Arbitraries.just(ALL_GROUPS)));
    }
}

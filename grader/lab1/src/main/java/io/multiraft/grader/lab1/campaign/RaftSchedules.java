// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import io.multiraft.grader.campaign.JqwikThread;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions.Length;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates random schedules for Raft: the faults of {@link FaultGenerator} and a workload from {@link RaftDimensions}. */
public final class RaftSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53434845;

    /** Virtual time at which all faults of a run of the usual length have ended, before its idle periods are shortened. */
    public static final long FAULTS_END_MICROS = 18_000_000;

    private static final int ROUNDS_OF_LONG_RUN = 3;

    private final RaftProfile profile;
    private final FaultGenerator faultGenerator;

    /** Creates a generator for the schedules of {@code profile}. */
    public RaftSchedules(RaftProfile profile) {
        this.profile = profile;
        this.faultGenerator = new FaultGenerator(
                profile.methods(), profile.faultTriggeringEvents(), profile.hasCommands(), profile.hasCrashes());
    }

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        Situation situation = profile.dimensions().draw(seed);
        Schedule schedule = JqwikThread.call(() -> create(seed, situation));
        return situation.get(RaftDimensions.LENGTH) == Length.LONG_RUN
                ? schedule
                : IdlePeriods.shorten(schedule, RaftRun.PROPOSALS_END);
    }

    /** The same schedule with all its idle periods, for runs in which more happens than faults and commands. */
    Schedule unshortenedScheduleFor(long seed) {
        Situation situation = profile.dimensions().draw(seed);
        return JqwikThread.call(() -> create(seed, situation));
    }

    private Schedule create(long seed, Situation situation) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int nodes = situation.get(RaftDimensions.SERVERS);
        List<Fault> faults = new ArrayList<>(faultGenerator.randomFaults(nodes, random));
        long faultsEnd = FAULTS_END_MICROS;
        Length length = situation.get(RaftDimensions.LENGTH);
        if (length == Length.LONG_RUN) {
            for (int round = 1; round < ROUNDS_OF_LONG_RUN; round++) {
                for (Fault fault : faultGenerator.randomFaults(nodes, random)) {
                    faults.add(new Fault(faultsEnd + fault.atMicros(), fault.forMicros(), fault.effect()));
                }
                faultsEnd += FAULTS_END_MICROS;
            }
        }
        long proposalsEnd = situation.get(RaftDimensions.SILENCE) ? middleOfLastFault(faults, faultsEnd) : faultsEnd;
        if (length == Length.LONG_WAIT) {
            Fault outage = longOutage(nodes, random);
            faults.add(outage);
            faultsEnd = outage.atMicros() + outage.forMicros();
        }
        Schedule schedule = new Schedule(
                seed,
                nodes,
                faultsEnd,
                FaultGenerator.randomNetwork(random),
                FaultGenerator.randomDisk(random),
                faults,
                workload(situation, proposalsEnd));
        // a group that must recover in silence gets no commands, which lasting faults would need
        return situation.get(RaftDimensions.SILENCE) ? schedule : LastingFaults.sometimesAddTo(schedule);
    }

    private static long middleOfLastFault(List<Fault> faults, long faultsEnd) {
        long middle = faults.stream()
                .mapToLong(fault -> fault.atMicros() + fault.forMicros() / 2)
                .max()
                .orElse(0);
        return Math.min(middle, faultsEnd - 1);
    }

    /** Begins while commands are still proposed, and ends 30 to 50 s later. */
    private Fault longOutage(int nodes, SimRandom random) {
        String node = FaultGenerator.nodeName(1 + random.nextInt(nodes));
        Effect effect = switch (random.nextInt(profile.hasCrashes() ? 4 : 3)) {
            case 0 -> Effect.Cut.twoWay(List.of(node), List.of("!" + node));
            case 1 -> Effect.Cut.twoWay(FaultGenerator.ALL, FaultGenerator.ALL);
            case 2 -> Effect.Cut.oneWay(List.of(node), List.of("!" + node));
            default -> new Effect.Crash(List.of(node), 0);
        };
        return new Fault(FAULTS_END_MICROS - 4_000_000, random.nextLong(30_000_000, 50_000_000), effect);
    }

    private Map<String, Long> workload(Situation situation, long proposalsEnd) {
        Map<String, Long> workload = new LinkedHashMap<>();
        long interval = situation.get(RaftDimensions.PROPOSAL_MILLIS) * FaultGenerator.MS;
        workload.put(RaftRun.PROPOSAL_INTERVAL, profile.hasCommands() ? interval : 0);
        workload.put(RaftRun.PROPOSALS_END, proposalsEnd);
        workload.put(RaftRun.SILENCE, situation.get(RaftDimensions.SILENCE) ? 1L : 0L);
        workload.put(RaftRun.FIRST_COMMANDS, (long) situation.get(RaftDimensions.FIRST_COMMANDS));
        workload.put(RaftRun.COMMAND_BYTES, (long) situation.get(RaftDimensions.COMMAND_BYTES));
        workload.put(RaftRun.BINARY, situation.get(RaftDimensions.BINARY) ? 1L : 0L);
        workload.put(RaftRun.ENTRIES_PER_COMPACTION, (long) situation.get(RaftDimensions.ENTRIES_PER_COMPACTION));
        workload.put(RaftRun.STAGGERS_COMPACTIONS, 1L);
        workload.put(RaftRun.HEARTBEAT_MILLIS, (long) situation.get(RaftDimensions.HEARTBEAT_MILLIS));
        workload.put(RaftRun.PAYLOAD_BYTES, (long) situation.get(RaftDimensions.PAYLOAD_BYTES));
        workload.put(RaftRun.BATCHES, situation.get(RaftDimensions.BATCHES) ? 1L : 0L);
        workload.put(RaftRun.FIRST_TERM, situation.get(RaftDimensions.FIRST_TERM));
        workload.put(RaftRun.CHECK_DURABILITY, profile.hasCrashes() ? 1L : 0L);
        workload.put(RaftRun.MUST_COMMIT, profile.hasCommands() ? 1L : 0L);
        workload.put(RaftRun.CHECK_BUDGETS, 1L);
        return workload;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates random schedules for Raft: the faults of {@link FaultGenerator} and a workload. */
public final class RaftSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53434845;

    /** Virtual time at which all faults have ended. */
    public static final long FAULTS_END_MICROS = 18_000_000;

    /** Minimum duration of a run in virtual time. */
    public static final long MIN_RUN_MICROS = 20_000_000;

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
        return JqwikThread.call(() -> createOnJqwikThread(seed));
    }

    private Schedule createOnJqwikThread(long seed) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int nodes = (int) oneOf(random, 3, 3, 3, 3, 5, 5, 5, 4, 4, 2, 7, 1);
        List<Fault> faults = faultGenerator.randomFaults(nodes, random);
        return new Schedule(
                seed,
                nodes,
                FAULTS_END_MICROS,
                FaultGenerator.randomNetwork(random),
                FaultGenerator.randomDisk(random),
                faults,
                randomWorkload(random));
    }

    private static long oneOf(SimRandom random, long... values) {
        return values[random.nextInt(values.length)];
    }

    private Map<String, Long> randomWorkload(SimRandom random) {
        Map<String, Long> workload = new LinkedHashMap<>();
        workload.put(
                RaftRun.PROPOSAL_INTERVAL,
                profile.hasCommands() ? oneOf(random, 50, 120, 250, 600) * FaultGenerator.MS : 0);
        workload.put(RaftRun.COMMAND_BYTES, random.chancePermille(800) ? 16L : 300L);
        workload.put(RaftRun.ENTRIES_PER_COMPACTION, profile.hasCompaction() ? oneOf(random, 4, 10, 30) : 0);
        workload.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        workload.put(RaftRun.PAYLOAD_BYTES, random.chancePermille(400) ? 64L : 512L << 10);
        workload.put(RaftRun.CHECK_DURABILITY, profile.hasCrashes() ? 1L : 0L);
        workload.put(RaftRun.MUST_COMMIT, profile.hasCommands() ? 1L : 0L);
        // some terms exceed the range of int, or of the cache of boxed numbers
        workload.put(RaftRun.FIRST_TERM, random.chancePermille(150) ? oneOf(random, 200, 3_000_000_000L) : 0);
        return workload;
    }
}

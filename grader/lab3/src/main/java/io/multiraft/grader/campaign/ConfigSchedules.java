// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates random schedules for the config server: the faults of {@link KvFaultGenerator} and a workload. */
public final class ConfigSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x434F4E46;

    /** One millisecond. All times are in microseconds. */
    private static final long MS = 1_000;

    private final boolean hasCrashesAndCompaction;
    private final KvFaultGenerator faultGenerator;

    /** Creates a generator; {@code hasCrashesAndCompaction} says whether servers crash and compact their logs. */
    public ConfigSchedules(boolean hasCrashesAndCompaction) {
        this.hasCrashesAndCompaction = hasCrashesAndCompaction;
        this.faultGenerator = new KvFaultGenerator(hasCrashesAndCompaction ? KvProfile.SNAPSHOTS : KvProfile.RETRIES);
    }

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        return JqwikThread.call(() -> createOnJqwikThread(seed));
    }

    private Schedule createOnJqwikThread(long seed) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int[] sizes = {3, 3, 3, 5, 1};
        int nodes = sizes[random.nextInt(sizes.length)];
        List<Fault> faults = faultGenerator.randomFaults(nodes, random);
        Map<String, Long> workload = new LinkedHashMap<>();
        workload.put(ScheduledRun.CLIENTS, 2L + random.nextInt(3));
        long[] thinkTimes = {60 * MS, 150 * MS, 400 * MS};
        workload.put(ScheduledRun.THINK_TIME, thinkTimes[random.nextInt(thinkTimes.length)]);
        workload.put(
                ScheduledRun.COMPACT_BYTES,
                hasCrashesAndCompaction ? 400L + random.nextInt(1_500) : ScheduledRun.NO_COMPACTION);
        workload.put(ConfigRun.BUCKETS, random.chancePermille(700) ? 10L : 1L + random.nextInt(24));
        long[] gidBases = {0, 0, 120, 1000, 5_000_000_000L};
        long[] groupCounts = {3, 6, 6, 14};
        workload.put(ConfigRun.GROUPS, groupCounts[random.nextInt(groupCounts.length)]);
        workload.put(ConfigRun.GID_BASE, gidBases[random.nextInt(gidBases.length)]);
        workload.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        workload.put(RaftRun.PAYLOAD_BYTES, random.chancePermille(300) ? 300L : 512L << 10);
        workload.put(RaftRun.CHECK_DURABILITY, hasCrashesAndCompaction ? 1L : 0L);
        return new Schedule(
                seed,
                nodes,
                KvSchedules.FAULTS_END_MICROS,
                FaultGenerator.randomNetwork(random),
                FaultGenerator.randomDisk(random),
                faults,
                workload);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates random schedules for the sharded store: the faults of {@link ShardFaultGenerator} and a workload. */
public final class ShardSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53484152;

    /** Virtual time at which all faults have ended. */
    public static final long FAULTS_END_MICROS = 10_000_000;

    /** One millisecond. All times are in microseconds. */
    private static final long MS = 1_000;

    private final ShardProfile profile;
    private final ShardFaultGenerator faultGenerator;

    /** Creates a generator for the schedules of {@code profile}. */
    public ShardSchedules(ShardProfile profile) {
        this.profile = profile;
        this.faultGenerator = new ShardFaultGenerator(profile);
    }

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        return JqwikThread.call(() -> createOnJqwikThread(seed));
    }

    private Schedule createOnJqwikThread(long seed) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int serversPerGroup = random.chancePermille(150) ? 1 : 3;
        int groups = 2 + random.nextInt(2);
        // some gids exceed the range of int, or of the cache of boxed numbers
        long base = oneOf(random, 0, 0, 0, 200, 5_000_000_000L);
        List<Long> gids = ShardRun.gids(groups, base);
        List<Fault> faults = faultGenerator.randomFaults(gids, serversPerGroup, random);
        Map<String, Long> parameters = randomParameters(random);
        parameters.put(ShardRun.GROUPS, (long) groups);
        parameters.put(ShardRun.GID_BASE, base);
        return new Schedule(
                seed,
                serversPerGroup,
                FAULTS_END_MICROS,
                FaultGenerator.randomNetwork(random),
                FaultGenerator.randomDisk(random),
                faults,
                parameters);
    }

    private Map<String, Long> randomParameters(SimRandom random) {
        Map<String, Long> parameters = new LinkedHashMap<>();
        parameters.put(ScheduledRun.CLIENTS, 2L + random.nextInt(3));
        parameters.put(KvRun.GRADER_CLIENTS, (long) random.nextInt(3));
        parameters.put(ScheduledRun.THINK_TIME, oneOf(random, 30 * MS, 80 * MS, 200 * MS));
        parameters.put(KvRun.READ_PERMILLE, random.chancePermille(300) ? 500L : 250L);
        parameters.put(ScheduledRun.COMPACT_BYTES, oneOf(random, 600, 3_000, ScheduledRun.NO_COMPACTION));
        parameters.put(KvRun.VALUE_BYTES, random.chancePermille(700) ? 0L : 300L);
        parameters.put(ShardRun.BUCKETS, oneOf(random, 1, 3, 10, 10, 16));
        parameters.put(ShardRun.CHUNK_BYTES, oneOf(random, 1, 100, 600, 512 << 10));
        parameters.put(
                ShardRun.CHANGE_INTERVAL, profile.hasMigrations() ? oneOf(random, 150 * MS, 500 * MS, 1_500 * MS) : 0);
        parameters.put(ShardRun.IMMEDIATE_CHANGE_PERMILLE, random.chancePermille(500) ? 0L : 400L);
        parameters.put(ShardRun.CHECK_GARBAGE, profile.hasGarbageCollection() ? 1L : 0L);
        parameters.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        parameters.put(RaftRun.PAYLOAD_BYTES, random.chancePermille(300) ? 300L : 512L << 10);
        return parameters;
    }

    private static long oneOf(SimRandom random, long... values) {
        return values[random.nextInt(values.length)];
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static io.multiraft.grader.lab1.campaign.FaultGenerator.MS;

import io.multiraft.grader.campaign.JqwikThread;
import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.FaultGenerator;
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates random schedules for the sharded store: the faults of {@link ShardFaultGenerator} and a workload. */
public final class ShardSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53484152;

    /** Virtual time at which all faults have ended, in a run without a long outage. */
    public static final long FAULTS_END_MICROS = 10_000_000;

    /** Longer than the deadline of a client's command, and of a query for a configuration. */
    private static final long OUTAGE_MICROS = 14_000_000;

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
        Situation situation = profile.dimensions().draw(seed);
        int serversPerGroup = situation.get(ShardDimensions.SERVERS);
        List<Long> gids = ShardRun.gids(situation.get(ShardDimensions.GROUPS), situation.get(ShardDimensions.GID_BASE));
        List<Fault> faults = new ArrayList<>(faultGenerator.randomFaults(gids, serversPerGroup, random));
        long faultsEndMicros = FAULTS_END_MICROS;
        if (situation.get(ShardDimensions.LENGTH) == ShardDimensions.Length.LONG_OUTAGE) {
            faults.add(ShardFaultGenerator.outage(gids, OUTAGE_MICROS, random));
            faultsEndMicros += OUTAGE_MICROS;
        }
        Schedule schedule = new Schedule(
                seed,
                serversPerGroup,
                faultsEndMicros,
                FaultGenerator.randomNetwork(random),
                FaultGenerator.randomDisk(random),
                faults,
                workload(situation, random));
        return LastingFaults.sometimesAddTo(schedule, /* oneIn= */ 2, number -> "g" + gids.get(0) + "-" + number);
    }

    private Map<String, Long> workload(Situation situation, SimRandom random) {
        Map<String, Long> parameters = new LinkedHashMap<>();
        parameters.put(ShardRun.GROUPS, (long) situation.get(ShardDimensions.GROUPS));
        parameters.put(ShardRun.GID_BASE, situation.get(ShardDimensions.GID_BASE));
        parameters.put(ShardRun.BUCKETS, (long) situation.get(ShardDimensions.BUCKETS));
        parameters.put(ShardRun.CHUNK_BYTES, (long) situation.get(ShardDimensions.CHUNK_BYTES));
        parameters.put(ShardRun.CHANGE_INTERVAL, situation.get(ShardDimensions.CHANGE_MILLIS) * MS);
        parameters.put(ShardRun.FINAL_RESTART, situation.get(ShardDimensions.SILENCE) ? 1L : 0L);
        parameters.put(KvRun.VALUE_BYTES, (long) situation.get(ShardDimensions.VALUE_BYTES));
        parameters.put(ScheduledRun.COMPACT_BYTES, situation.get(ShardDimensions.COMPACT_BYTES));
        parameters.put(RaftRun.PAYLOAD_BYTES, situation.get(ShardDimensions.PAYLOAD_BYTES));

        parameters.put(ScheduledRun.CLIENTS, 2L + random.nextInt(3));
        parameters.put(KvRun.GRADER_CLIENTS, (long) random.nextInt(3));
        parameters.put(ScheduledRun.THINK_TIME, oneOf(random, 30 * MS, 80 * MS, 200 * MS));
        parameters.put(KvRun.READ_PERMILLE, random.chancePermille(300) ? 500L : 250L);
        parameters.put(ShardRun.IMMEDIATE_CHANGE_PERMILLE, random.chancePermille(500) ? 0L : 400L);
        parameters.put(ShardRun.CHECK_GARBAGE, profile.hasGarbageCollection() ? 1L : 0L);
        parameters.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        return parameters;
    }

    private static long oneOf(SimRandom random, long... values) {
        return values[random.nextInt(values.length)];
    }
}

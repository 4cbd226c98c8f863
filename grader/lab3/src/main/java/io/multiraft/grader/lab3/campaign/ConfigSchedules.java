// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.campaign;

import static io.multiraft.grader.lab1.campaign.FaultGenerator.MS;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.JqwikThread;
import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.FaultGenerator;
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab2.campaign.KvFaultGenerator;
import io.multiraft.grader.lab2.campaign.KvProfile;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.lab2.campaign.KvSchedules;
import io.multiraft.grader.lab2.spec.KvDimensions;
import io.multiraft.grader.lab3.campaign.ConfigDimensions.Addresses;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates random schedules for the config server: the faults of {@link KvFaultGenerator} and a workload. */
public final class ConfigSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x434F4E46;

    private final boolean hasCrashesAndCompaction;
    private final Dimensions dimensions;
    private final KvFaultGenerator faultGenerator;

    /** Creates a generator; {@code hasCrashesAndCompaction} says whether servers crash and compact their logs. */
    public ConfigSchedules(boolean hasCrashesAndCompaction) {
        this.hasCrashesAndCompaction = hasCrashesAndCompaction;
        this.dimensions = ConfigDimensions.ofSchedules(hasCrashesAndCompaction);
        this.faultGenerator = new KvFaultGenerator(hasCrashesAndCompaction ? KvProfile.SNAPSHOTS : KvProfile.RETRIES);
    }

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        return JqwikThread.call(() -> createOnJqwikThread(seed));
    }

    private Schedule createOnJqwikThread(long seed) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        Situation situation = dimensions.draw(seed);
        int nodes = situation.get(ConfigDimensions.SERVERS);
        List<Fault> faults = faultGenerator.randomFaults(nodes, random);
        boolean isLong = situation.get(KvDimensions.LONG_RUN);
        Map<String, Long> workload = new LinkedHashMap<>();
        workload.put(ScheduledRun.CLIENTS, isLong ? 2 : 2L + random.nextInt(3));
        long[] thinkTimes = {60 * MS, 150 * MS, 400 * MS};
        workload.put(ScheduledRun.THINK_TIME, isLong ? 10 * MS : thinkTimes[random.nextInt(thinkTimes.length)]);
        workload.put(
                ScheduledRun.COMPACT_BYTES,
                switch (situation.get(KvDimensions.LOG)) {
                    case SHORT -> 400L;
                    case MEDIUM -> 1_200L;
                    case LONG -> 4_000L;
                    case UNLIMITED -> ScheduledRun.NO_COMPACTION;
                });
        workload.put(ConfigRun.BUCKETS, (long) situation.get(ConfigDimensions.BUCKETS));
        workload.put(ConfigRun.GROUPS, (long) situation.get(ConfigDimensions.GROUPS));
        workload.put(ConfigRun.GID_BASE, situation.get(ConfigDimensions.GID_BASE));
        workload.put(ConfigRun.ADDRESSES, (long)
                List.of(Addresses.values()).indexOf(situation.get(ConfigDimensions.ADDRESSES)));
        workload.put(Schedule.CLIENT_RESTARTS, situation.get(KvDimensions.CLIENT_RESTARTS) ? 1L : 0L);
        workload.put(
                KvRun.SILENT_FROM,
                situation.get(KvDimensions.SILENCE)
                        ? KvSchedules.startOfSilence(faults)
                        : KvSchedules.FAULTS_END_MICROS);
        workload.put(KvRun.IDLE_TIME, situation.get(KvDimensions.IDLE_SECONDS) * 1_000 * MS);
        workload.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        workload.put(RaftRun.PAYLOAD_BYTES, situation.get(KvDimensions.SMALL_CHUNKS) ? 300L : 512L << 10);
        workload.put(RaftRun.CHECK_DURABILITY, hasCrashesAndCompaction ? 1L : 0L);
        NetworkModel network = FaultGenerator.randomNetwork(random);
        DiskModel disk = FaultGenerator.randomDisk(random);
        if (hasCrashesAndCompaction && random.chancePermille(500)) {
            workload.put(KvRun.STAGGERS_COMPACTIONS, 1L);
        }
        Schedule schedule = new Schedule(seed, nodes, KvSchedules.FAULTS_END_MICROS, network, disk, faults, workload);
        return situation.get(KvDimensions.SILENCE) ? schedule : LastingFaults.sometimesAddTo(schedule);
    }
}

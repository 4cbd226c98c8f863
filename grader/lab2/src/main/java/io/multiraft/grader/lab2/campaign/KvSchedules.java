// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import static io.multiraft.grader.lab1.campaign.FaultGenerator.MS;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.JqwikThread;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.FaultGenerator;
import io.multiraft.grader.lab1.campaign.IdlePeriods;
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab2.spec.KvDimensions;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Generates random schedules for the key-value store: the faults of {@link KvFaultGenerator} and a workload. */
public final class KvSchedules {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4B565343;

    /** Virtual time at which all faults have ended, before the idle periods are shortened. */
    public static final long FAULTS_END_MICROS = 12_000_000;

    /** About the length of the token with which each value begins. */
    private static final long TOKEN_BYTES = 6;

    /** At least the number of clients in any run. */
    private static final long ALL_CLIENTS = 9;

    private final KvProfile profile;
    private final Dimensions dimensions;
    private final KvFaultGenerator faultGenerator;

    /** Creates a generator for the schedules of {@code profile}. */
    public KvSchedules(KvProfile profile) {
        this.profile = profile;
        this.dimensions = profile.dimensions();
        this.faultGenerator = new KvFaultGenerator(profile);
    }

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        return JqwikThread.call(() -> createOnJqwikThread(seed));
    }

    private Schedule createOnJqwikThread(long seed) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        Situation situation = dimensions.draw(seed);
        int nodes = situation.get(KvDimensions.SERVERS);
        List<Fault> faults = faultGenerator.randomFaults(nodes, random);
        NetworkModel network = FaultGenerator.randomNetwork(random);
        if (!profile.hasRetries()) {
            faults = faults.stream().flatMap(KvSchedules::withoutDuplicates).toList();
            network = new NetworkModel(
                    network.delayMinMicros(),
                    network.delayMaxMicros(),
                    network.lossPermille(),
                    0,
                    network.slowPermille(),
                    network.slowMaxMicros());
        }
        Schedule schedule = new Schedule(
                seed,
                nodes,
                FAULTS_END_MICROS,
                network,
                FaultGenerator.randomDisk(random),
                faults,
                randomWorkload(situation, faults, random));
        if (!situation.get(KvDimensions.SILENCE)) {
            schedule = LastingFaults.sometimesAddTo(schedule);
        }
        return situation.get(KvDimensions.LONG_RUN) ? schedule : IdlePeriods.shorten(schedule, KvRun.SILENT_FROM);
    }

    /**
     * Returns {@code fault} without the part that duplicates commands; empty if nothing remains. Without sessions, a
     * server cannot tell a duplicate from a new command.
     */
    private static Stream<Fault> withoutDuplicates(Fault fault) {
        Effect effect = fault.effect();
        if (effect instanceof Effect.When when) {
            return withoutDuplicates(when.fault())
                    .map(inner -> fault.withEffect(new Effect.When(when.event(), when.skip(), inner)));
        } else if (effect instanceof Effect.UnreliableNetwork unreliable) {
            return Stream.of(fault.withEffect(new Effect.UnreliableNetwork(
                    unreliable.lossPermille(), 0, unreliable.slowPermille(), unreliable.slowMaxMicros())));
        }
        boolean duplicatesCommands = effect instanceof Effect.Delay delay
                && delay.duplicates()
                && delay.method().equals("DoCommand");
        return duplicatesCommands ? Stream.empty() : Stream.of(fault);
    }

    /** Shortly after the last fault has begun, but not in the first half of the run. */
    public static long startOfSilence(List<Fault> faults) {
        return faults.stream()
                .mapToLong(fault -> fault.atMicros() + 5 * MS)
                .filter(micros -> micros < FAULTS_END_MICROS)
                .reduce(FAULTS_END_MICROS / 2, Math::max);
    }

    private Map<String, Long> randomWorkload(Situation situation, List<Fault> faults, SimRandom random) {
        int nodes = situation.get(KvDimensions.SERVERS);
        boolean isLong = situation.get(KvDimensions.LONG_RUN);
        boolean hasRestarts = situation.get(KvDimensions.CLIENT_RESTARTS);
        long clients = isLong ? 2 : 2L + random.nextInt(3);
        Map<String, Long> workload = new LinkedHashMap<>();
        workload.put(KvRun.CLIENTS, clients);
        // The client under test always retries, so a run without retries uses only the grader's clients. Only these
        // begin with high sequence numbers, and only clients under test restart.
        long fewest = situation.get(KvDimensions.ROLLOVER) == 0 ? 0 : 1;
        long most = hasRestarts ? 1 : 2;
        workload.put(KvRun.GRADER_CLIENTS, profile.hasRetries() ? random.nextLong(fewest, most + 1) : ALL_CLIENTS);
        workload.put(Schedule.CLIENT_RESTARTS, hasRestarts ? 1L : 0L);
        workload.put(KvRun.SKIPPED_SEQUENCES, KvDimensions.numberBeforeFirst(situation));
        long[] thinkTimes = {30 * MS, 80 * MS, 200 * MS};
        workload.put(KvRun.THINK_TIME, isLong ? 10 * MS : thinkTimes[random.nextInt(thinkTimes.length)]);
        workload.put(
                KvRun.SILENT_FROM, situation.get(KvDimensions.SILENCE) ? startOfSilence(faults) : FAULTS_END_MICROS);
        workload.put(KvRun.IDLE_TIME, situation.get(KvDimensions.IDLE_SECONDS) * 1_000 * MS);
        workload.put(KvRun.READ_PERMILLE, profile.isReadHeavy() ? 650L : random.chancePermille(300) ? 500L : 300L);
        workload.put(
                KvRun.COMPACT_BYTES,
                switch (situation.get(KvDimensions.LOG)) {
                    case SHORT -> 600L;
                    case MEDIUM -> 2_000L;
                    case LONG -> 8_000L;
                    case UNLIMITED -> KvRun.NO_COMPACTION;
                });
        workload.put(KvRun.RETRY_COMMANDS, profile.hasRetries() ? 1L : 0L);
        workload.put(KvRun.VALUE_BYTES, situation.get(KvDimensions.VALUE_BYTES) - TOKEN_BYTES);
        workload.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        workload.put(RaftRun.PAYLOAD_BYTES, situation.get(KvDimensions.SMALL_CHUNKS) ? 300L : 512L << 10);
        workload.put(RaftRun.CHECK_DURABILITY, profile.hasCrashes() ? 1L : 0L);
        // the limit for the log depends on the number of terms, which a single server does not reveal in any message
        if (profile.isReadHeavy() && nodes > 1) {
            workload.put(KvRun.CHECK_READS, 1L);
            if (!hasRestarts && random.chancePermille(160)) {
                // without retries, the entries of reads cannot be passed off as those of repeated writes
                workload.put(KvRun.GRADER_CLIENTS, ALL_CLIENTS);
                workload.put(KvRun.RETRY_COMMANDS, 0L);
                workload.put(KvRun.READ_PERMILLE, 900L);
            }
        }
        if (profile.hasCrashes() && random.chancePermille(500)) {
            workload.put(KvRun.STAGGERS_COMPACTIONS, 1L);
        }
        return workload;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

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

    /** Virtual time at which all faults have ended. */
    public static final long FAULTS_END_MICROS = 12_000_000;

    /** One millisecond. All times are in microseconds. */
    private static final long MS = 1_000;

    /** At least the number of clients in any run. */
    private static final long ALL_CLIENTS = 9;

    private final KvProfile profile;
    private final KvFaultGenerator faultGenerator;

    /** Creates a generator for the schedules of {@code profile}. */
    public KvSchedules(KvProfile profile) {
        this.profile = profile;
        this.faultGenerator = new KvFaultGenerator(profile);
    }

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        return JqwikThread.call(() -> createOnJqwikThread(seed));
    }

    private Schedule createOnJqwikThread(long seed) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int[] sizes = {3, 3, 3, 3, 3, 5, 5, 4, 2, 1};
        int nodes = sizes[random.nextInt(sizes.length)];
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
        return new Schedule(
                seed,
                nodes,
                FAULTS_END_MICROS,
                network,
                FaultGenerator.randomDisk(random),
                faults,
                randomWorkload(nodes, random));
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

    private Map<String, Long> randomWorkload(int nodes, SimRandom random) {
        Map<String, Long> workload = new LinkedHashMap<>();
        workload.put(KvRun.CLIENTS, 2L + random.nextInt(3));
        // the client under test always retries, so a run without retries uses only the grader's clients
        workload.put(KvRun.GRADER_CLIENTS, profile.hasRetries() ? random.nextInt(3) : ALL_CLIENTS);
        long[] thinkTimes = {30 * MS, 80 * MS, 200 * MS};
        workload.put(KvRun.THINK_TIME, thinkTimes[random.nextInt(thinkTimes.length)]);
        workload.put(KvRun.READ_PERMILLE, profile.isReadHeavy() ? 650L : random.chancePermille(300) ? 500L : 300L);
        long[] compactionSizes = {600, 2_000, 8_000};
        workload.put(
                KvRun.COMPACT_BYTES,
                profile.hasCrashes() ? compactionSizes[random.nextInt(compactionSizes.length)] : KvRun.NO_COMPACTION);
        workload.put(KvRun.RETRY_COMMANDS, profile.hasRetries() ? 1L : 0L);
        workload.put(KvRun.VALUE_BYTES, random.chancePermille(850) ? 0L : 400L);
        workload.put(RaftRun.HEARTBEAT_MILLIS, random.chancePermille(300) ? 50L : 80L);
        workload.put(RaftRun.PAYLOAD_BYTES, random.chancePermille(300) ? 300L : 512L << 10);
        workload.put(RaftRun.CHECK_DURABILITY, profile.hasCrashes() ? 1L : 0L);
        // the limit for the log depends on the number of terms, which a single server does not reveal in any message
        if (profile.isReadHeavy() && nodes > 1) {
            workload.put(KvRun.CHECK_READS, 1L);
            if (random.chancePermille(125)) {
                // without retries, the entries of reads cannot be passed off as those of repeated writes
                workload.put(KvRun.GRADER_CLIENTS, ALL_CLIENTS);
                workload.put(KvRun.RETRY_COMMANDS, 0L);
                workload.put(KvRun.READ_PERMILLE, 900L);
            }
        }
        return workload;
    }
}

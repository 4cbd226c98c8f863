// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static io.multiraft.grader.check.shard.GarbageChecker.LARGE_VALUE_BYTES;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab1.campaign.ReplicatedRun;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.campaign.KvCaller;
import io.multiraft.grader.lab2.campaign.StoreRun;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A run of the sharded store, in which buckets may move between groups while there are faults. After the faults, each
 * bucket gets an owner if it has none, and the random changes of the configuration end. Then all groups must receive
 * their buckets.
 */
public final class ShardRun extends StoreRun {

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53494C45;

    /** Workload parameter: number of groups. {@link Schedule#nodes()} is the number of servers in each group. */
    public static final String GROUPS = "groups";

    /** Workload parameter: a number that is added to all gids, so that some runs have large gids. */
    public static final String GID_BASE = "gidBase";

    /** Workload parameter: number of buckets. */
    public static final String BUCKETS = "buckets";

    /** Workload parameter: maximum size of a chunk in a bucket transfer, in bytes. */
    public static final String CHUNK_BYTES = "chunkBytes";

    /** Workload parameter: average time between two configuration changes; 0: the configuration does not change. */
    public static final String CHANGE_INTERVAL = "changeMicros";

    /**
     * Workload parameter: how many of 1,000 configuration changes immediately follow the previous one. Stored schedules
     * call such a series of changes a storm.
     */
    public static final String IMMEDIATE_CHANGE_PERMILLE = "stormPermille";

    /** Workload parameter: 1 if previous owners must delete the buckets that they have handed over. */
    public static final String CHECK_GARBAGE = "garbage";

    /** Workload parameter: 1 if all groups restart once more after the faults, when no client is active. */
    public static final String FINAL_RESTART = "finalRestart";

    /** Some keys have special properties: "AaAa" and "BBBB" have the same hash code, and the last key is empty. */
    private static final List<String> KEYS =
            List.of("a0", "a1", "a2", "a3", "a4", "a5", "m0", "m1", "m2", "m3", "AaAa", "BBBB", "");

    /**
     * How long a run waits until all frozen copies are deleted. This is longer than the 20 s that the handout demands,
     * because a random run only checks that the copies are deleted eventually.
     */
    private static final long GARBAGE_TIMEOUT_MICROS = 30_000_000;

    private final SimulatedShardSystem system;

    private final ConfigChanges changes;
    private long handoversDuringFaults;

    /** Creates a run without starting it. */
    public ShardRun(Schedule schedule, Implementations implementations) {
        super(schedule, KEYS);
        this.system = systemOf(this, implementations, /* checksWrites= */ true);
        this.changes = new ConfigChanges(schedule, system);
    }

    /** The cluster that the schedule of {@code run} describes. */
    static SimulatedShardSystem systemOf(ReplicatedRun run, Implementations implementations, boolean checksWrites) {
        Schedule schedule = run.schedule;
        List<Long> gids = gids((int) schedule.workload(GROUPS), schedule.workload(GID_BASE));
        var topology = new SimulatedShardSystem.Topology(gids, schedule.nodes(), (int) schedule.workload(BUCKETS));
        ShardOptions options = ShardOptions.DEFAULT
                .withService(run.serviceOptions())
                .withChunkBytes((int) schedule.workload(CHUNK_BYTES));
        return new SimulatedShardSystem(
                run.simulation, implementations, topology, options, SimulatedShardSystem.CONFIG_SERVERS, checksWrites);
    }

    static List<Long> gids(int groups, long base) {
        return LongStream.rangeClosed(1, groups).map(gid -> base + gid).boxed().toList();
    }

    @Override
    protected Collection<ReplicaGroup> groups() {
        return system.groups().values();
    }

    @Override
    protected void bootServers() {
        system.bootConfigServers();
        changes.createFirstConfig();
        system.bootGroups();
    }

    @Override
    protected KvCaller addGraderClient(Address address, long clientId) {
        return new GraderClient<>(
                simulation, address, system, clientId, /* retries= */ true, GraderClient.MISROUTED_PERMILLE);
    }

    @Override
    protected KvCaller addClientUnderTest(Address address, KvClientOptions options) {
        return system.addClient(address, options);
    }

    @Override
    protected void startOtherWorkload() {
        changes.scheduleNextChange();
        simulation.at(
                schedule.faultsEndMicros(),
                () -> handoversDuringFaults = system.handoverOracle().completedTransfers());
    }

    @Override
    protected void beforeTokenIsWritten(String token, ByteString key) {
        system.garbageChecker().addToken(token, key);
    }

    // ---- while faults last ----------------------------------------------------------------------------------------

    @Override
    protected boolean splitGroups(LastingFaults faults) {
        super.splitGroups(faults);
        faults.split(system.configServers(), system.configServers().servers());
        return true;
    }

    @Override
    protected void awaitProgressDespite(LastingFaults faults) {
        awaitRecovery();
        if (schedule.workload(CHANGE_INTERVAL) != 0) {
            handOver(system.bucketOf(ByteString.copyFromUtf8(KEYS.get(0))));
        }
        super.awaitProgressDespite(faults);
    }

    private void handOver(int bucket) {
        long gid = system.configs().ownerOf(bucket);
        changes.moveToAnotherGroup(bucket);
        awaitMigration();
        if (schedule.workload(CHECK_GARBAGE) != 0) {
            List<Address> servers = working(system.groups().get(gid).servers());
            awaitWhileProgressing(
                    Text.of("shard.copy-stays", gid, bucket),
                    () -> servers.stream().anyMatch(server -> hasDeleted(server, bucket)));
        }
    }

    /** Whether the last status of {@code server} has the latest version, and no frozen {@code bucket}. */
    private boolean hasDeleted(Address server, int bucket) {
        StatusReply status = system.status(server).orElse(StatusReply.getDefaultInstance());
        return status.getConfigVersion() == system.configs().latestVersion()
                && status.getBucketsList().stream()
                        .noneMatch(state -> state.getBucket() == bucket && state.getStatus() == BucketStatus.FROZEN);
    }

    // ---- after the faults -----------------------------------------------------------------------------------------

    @Override
    protected void awaitRecovery() {
        awaitWhileProgressing(Text.of("shard.config-command-pending"), changes::isIdle);
        changes.assignAllBuckets();
        awaitMigration();
    }

    private void awaitMigration() {
        awaitMigration(ShardStalls.migrationIncomplete());
    }

    private void awaitMigration(Text problem) {
        awaitWhileProgressing(
                problem, system.loops().guard(system::queryIsMigrationComplete, () -> despiteRecovery(problem)));
    }

    @Override
    protected long progress() {
        system.queryStatus();
        return system.progress() + history.completedCount();
    }

    @Override
    protected Violation stallViolation(Text problem) {
        return system.stalls().violationFor(problem);
    }

    @Override
    protected void checkFinalState() {
        if (schedule.workload(FINAL_RESTART, 0) != 0) {
            restartInSilence();
        }
        // each bucket must accept writes
        for (int bucket = 0; bucket < system.nBuckets(); bucket++) {
            executeAndWait(writeCommand(Operation.PUT, keyIn(bucket), PUT_PREFIX + "0." + bucket + ";", ""));
        }
        super.checkFinalState();
    }

    /**
     * Demands less of a group without buckets, which gets no command. Its leader may have no entry of its own term,
     * without which it need not know which entries are committed (rule 1B.10).
     */
    @Override
    protected boolean isCaughtUp(ReplicaGroup group) {
        for (int bucket = 0; bucket < system.nBuckets(); bucket++) {
            if (group.equals(system.groups().get(system.configs().ownerOf(bucket)))) {
                return group.isCaughtUp();
            }
        }
        return group.hasAppliedAnnouncedEntries();
    }

    /** All groups restart during a handover. No command and no other configuration helps them to complete it. */
    private void restartInSilence() {
        SimRandom random = SimRandom.of(schedule.seed(), RANDOM_STREAM);
        if (schedule.workload(CHANGE_INTERVAL) != 0) {
            long chunks = system.chunksReceived() + random.nextInt(3);
            changes.moveToAnotherGroup(random.nextInt(system.nBuckets()));
            simulation.runUntil(simulation.nowMicros() + 300_000, () -> system.chunksReceived() > chunks);
            simulation.runUntil(simulation.nowMicros() + random.nextLong(8_000));
        }
        List<SimNode> servers = system.servers().stream().map(simulation::node).toList();
        servers.forEach(server -> simulation.powerOff(server, 0));
        servers.forEach(simulation::powerOn);
        awaitMigration(Text.of("shard.incomplete-after-restart", ShardStalls.migrationIncomplete()));
        if (schedule.workload(CHECK_GARBAGE) != 0) {
            awaitDeletion(this::findGarbage);
        }
    }

    private Optional<Text> findGarbage() {
        return system.garbageChecker().findGarbage().or(system.handoverOracle()::findMissingDelete);
    }

    /** A key of {@code bucket} that is not used before the final checks. */
    private String keyIn(int bucket) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "e" + number)
                .filter(key -> system.bucketOf(ByteString.copyFromUtf8(key)) == bucket)
                .findFirst()
                .orElseThrow();
    }

    /**
     * If {@link #CHECK_GARBAGE} is set, waits until no server stores data of buckets that its group does not own. This
     * takes time, because a group that has left the configuration may not have adopted the latest version yet.
     */
    @Override
    protected void checkStorage() {
        if (schedule.workload(CHECK_GARBAGE) != 0) {
            awaitDeletion(this::findGarbage);
            checkThatStorageShrinks();
        }
    }

    /** Moves a bucket with a large value, whose size reveals an old copy however a server encodes it. */
    private void checkThatStorageShrinks() {
        int bucket = Math.floorMod(schedule.seed(), system.nBuckets());
        String padding = SimRandom.of(schedule.seed()).nextLetters(LARGE_VALUE_BYTES);
        executeAndWait(
                writeCommand(Operation.PUT, keyIn(bucket), PUT_PREFIX + "0." + system.nBuckets() + ";", padding));
        awaitAllApplied();
        List<Address> servers =
                system.groups().get(system.configs().ownerOf(bucket)).servers();
        long bytesBefore = servers.stream().mapToLong(system::dataBytes).max().orElseThrow();
        changes.moveToAnotherGroup(bucket);
        awaitMigration();
        awaitDeletion(() -> servers.stream()
                .filter(server -> system.dataBytes(server) > bytesBefore - LARGE_VALUE_BYTES / 2)
                .findFirst()
                .map(server -> Text.of(
                        "shard.storage-not-shrunk",
                        server,
                        system.dataBytes(server),
                        bucket,
                        LARGE_VALUE_BYTES,
                        bytesBefore)));
    }

    /** Waits until {@code findGarbage} finds nothing. */
    private void awaitDeletion(Supplier<Optional<Text>> findGarbage) {
        long deadline = simulation.nowMicros() + GARBAGE_TIMEOUT_MICROS;
        for (Optional<Text> garbage = findGarbage.get(); garbage.isPresent(); garbage = findGarbage.get()) {
            if (simulation.nowMicros() > deadline) {
                throw new Violation(
                        Property.SIZE_BUDGET,
                        Text.of(
                                "shard.garbage-after-faults",
                                endOfFaults(),
                                garbage.get().asSentence()));
            }
            simulation.runUntil(simulation.nowMicros() + 5 * POLL_INTERVAL_MICROS);
        }
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        coverage.put("versions", system.configs().latestVersion());
        // groups that move buckets only after the faults need no retries
        coverage.put("handoversDuringFaults", handoversDuringFaults);
        coverage.put("chunks", system.chunksReceived());
        return coverage;
    }
}

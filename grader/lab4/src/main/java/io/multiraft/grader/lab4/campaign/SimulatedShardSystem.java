// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.kv.ChangeOracle;
import io.multiraft.grader.check.kv.StateOracle;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.check.shard.BucketOracle;
import io.multiraft.grader.check.shard.ChunkSizeOracle;
import io.multiraft.grader.check.shard.DelayReasons;
import io.multiraft.grader.check.shard.GarbageChecker;
import io.multiraft.grader.check.shard.HandoverOracle;
import io.multiraft.grader.check.shard.KnownConfigs;
import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.check.shard.ShardTriggerEvents;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.campaign.KvCaller;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.lab4.harness.ServiceData;
import io.multiraft.grader.lab4.harness.ShardHarness;
import io.multiraft.grader.lab4.harness.TrackedKeys;
import io.multiraft.grader.lab4.harness.WrittenRecords;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.GroupObserver;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A complete sharded store in one simulation, observed by oracles. It has the config servers {@code cfg1}, {@code
 * cfg2}, …; groups with the servers {@code g1-1}, {@code g1-2}, …; and the client {@code admin}, which sends commands
 * to the config servers.
 *
 * <p>Faults can use these roles as selectors: {@code g1} for all servers of group 1, {@code g1-leader} and {@code
 * g1-followers}; {@code config}, {@code config-leader} and {@code config-followers} for the config servers; {@code
 * groups} for the servers of all groups; and {@code leader} for the leaders of all groups.
 */
public final class SimulatedShardSystem implements GraderClient.StoreServers<ShardRequest> {
    /**
     * The number of servers, groups and buckets.
     *
     * @param gids the ids of all groups; a group is not in the configuration until a Join adds it
     * @param groupSize number of servers in each group
     * @param nBuckets number of buckets
     */
    public record Topology(List<Long> gids, int groupSize, int nBuckets) {}

    /** The usual number of config servers. */
    public static final int CONFIG_SERVERS = 3;

    private static final Address ADMIN = new Address("admin");

    private final Simulation simulation;
    private final Implementations implementations;
    private final Topology topology;
    private final ShardOptions options;
    private final ReplicaGroup configServers;
    private final Map<Long, ReplicaGroup> groups = new TreeMap<>();
    private final Map<Address, Long> gidByServer = new HashMap<>();
    private final KnownConfigs configs;
    private final TrackedKeys trackedKeys;
    private final ServiceData serviceData = new ServiceData();
    private final BucketOracle bucketOracle;
    private final HandoverOracle handoverOracle;
    private final GarbageChecker garbageChecker;
    private final ShardTriggerEvents triggerEvents;
    private final DelayReasons delays;
    private final HandoverLoops loops = new HandoverLoops(this);
    private ClientNode<ConfigCommand, ConfigResult> admin;
    private ScriptedPeer statusClient;
    private final Map<Address, StatusReply> statuses = new HashMap<>();

    /** Creates a system whose nodes are not booted yet. */
    public SimulatedShardSystem(
            Simulation simulation,
            Implementations implementations,
            Topology topology,
            ShardOptions options,
            int configServerCount) {
        this(simulation, implementations, topology, options, configServerCount, /* checksWrites= */ true);
    }

    /** Transactions need a system without the {@link BucketOracle}, which expects one write for each command. */
    SimulatedShardSystem(
            Simulation simulation,
            Implementations implementations,
            Topology topology,
            ShardOptions options,
            int configServerCount,
            boolean checksWrites) {
        this.simulation = simulation;
        this.implementations = implementations;
        this.topology = topology;
        this.options = options;
        this.trackedKeys = new TrackedKeys(topology.nBuckets());
        this.configServers = createGroup("config", "cfg", configServerCount);
        this.configs = new KnownConfigs(configServers.servers(), ADMIN);
        simulation.addObserver(configs);
        for (long gid : topology.gids()) {
            ReplicaGroup group = createGroup("g" + gid, "g" + gid + "-", topology.groupSize());
            groups.put(gid, group);
            group.servers().forEach(server -> gidByServer.put(server, gid));
        }
        delays = new DelayReasons(simulation, configServers.servers());
        bucketOracle = new BucketOracle(configs, trackedKeys, this::gidOf);
        handoverOracle = new HandoverOracle(configs, delays, this::gidOf);
        triggerEvents = new ShardTriggerEvents(simulation, gidByServer::containsKey);
        if (checksWrites) {
            simulation.addObserver(bucketOracle);
        }
        simulation.addObserver(handoverOracle);
        simulation.addObserver(new ChunkSizeOracle(options.chunkBytes()));
        simulation.addObserver(triggerEvents);

        simulation.addObserver(loops);
        garbageChecker = new GarbageChecker(
                simulation,
                configs,
                delays,
                handoverOracle,
                trackedKeys,
                addresses(groups.keySet()),
                server -> serviceData.values(server, nBuckets(), simulation.nowMicros()));
        simulation.faults().defineSelector("groups", gidByServer::keySet);
        simulation.faults().defineSelector("leader", this::leaders);
    }

    private ReplicaGroup createGroup(String name, String prefix, int size) {
        List<Address> servers = IntStream.rangeClosed(1, size)
                .mapToObj(number -> new Address(prefix + number))
                .toList();
        RaftMonitor monitor = new RaftMonitor(simulation, size, /* checkDurability= */ false);
        ReplicaGroup group = new ReplicaGroup(servers, monitor);
        simulation.addObserver(new GroupObserver(servers, monitor));
        simulation.addObserver(new GroupObserver(servers, new StateOracle()));
        simulation.addObserver(new GroupObserver(servers, new ChangeOracle(simulation)));
        simulation.faults().defineSelector(name, () -> servers);
        simulation
                .faults()
                .defineSelector(name + "-leader", () -> group.leader().stream().toList());
        simulation.faults().defineSelector(name + "-followers", group::followers);
        return group;
    }

    private Collection<Address> leaders() {
        return groups.values().stream()
                .flatMap(group -> group.leader().stream())
                .toList();
    }

    /** Boots the config servers and {@code admin}. */
    public void bootConfigServers() {
        List<Address> servers = configServers.servers();
        for (Address server : servers) {
            simulation.addNode(
                    server, ConfigHarness.serverFactory(implementations, servers, ServiceOptions.DEFAULT, nBuckets()));
        }
        admin = ClientNode.ofConfigServers(simulation, ADMIN, servers);
        statusClient = simulation.addScriptedPeer(new Address("status"));
    }

    /** Boots the servers of all groups. */
    public void bootGroups() {
        ShardHarness harness = new ShardHarness(
                implementations,
                configServers.servers(),
                options,
                trackedKeys,
                new WrittenRecords(trackedKeys),
                serviceData);
        groups.forEach((gid, group) -> {
            for (Address server : group.servers()) {
                simulation.addNode(server, harness.serverFactory(gid, group.servers()));
            }
        });
    }

    /** Lets the oracles track the key of a command whose client was not added with {@link #addClient}. */
    public void track(KvCommand command) {
        trackedKeys.track(command);
    }

    /** Adds a client under test. */
    public KvCaller addClient(Address address, KvClientOptions clientOptions) {
        var client = ClientNode.ofStore(
                simulation,
                address,
                () -> implementations
                        .shardClient()
                        .create(
                                new RetryingConfigClient(configServers.servers(), ConfigClientOptions.DEFAULT),
                                clientOptions));
        return (command, onResult) -> {
            trackedKeys.track(command);
            client.execute(command, result -> {
                bucketOracle.checkResult(address, command, result);
                onResult.accept(result);
            });
        };
    }

    // ---- requests of the grader's clients -------------------------------------------------------------------------

    @Override
    public List<Address> servers() {
        return groups.values().stream()
                .flatMap(group -> group.servers().stream())
                .toList();
    }

    @Override
    public Optional<Address> leaderFor(KvCommand command) {
        long gid = configs.ownerOf(bucketOf(command.getKey()));
        return Optional.ofNullable(groups.get(gid)).flatMap(ReplicaGroup::leader);
    }

    @Override
    public MethodDescriptor<ShardRequest, KvReply> method() {
        return ShardKvServiceGrpc.getDoCommandMethod();
    }

    /** Also adds the command's key to the keys whose values the oracles track, as {@link #addClient} does. */
    @Override
    public ShardRequest request(long clientId, long sequenceNumber, KvCommand command) {
        trackedKeys.track(command);
        return ShardRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(sequenceNumber)
                .setCommand(command)
                .setConfigVersion(configs.latestVersion())
                .build();
    }

    // ---- components -----------------------------------------------------------------------------------------------

    /** The simulation. */
    public Simulation simulation() {
        return simulation;
    }

    /** The config servers. */
    public ReplicaGroup configServers() {
        return configServers;
    }

    /** The groups by gid. */
    public Map<Long, ReplicaGroup> groups() {
        return groups;
    }

    /** The gid of the group that {@code server} belongs to; empty if it belongs to none. */
    public Optional<Long> gidOf(Address server) {
        return Optional.ofNullable(gidByServer.get(server));
    }

    /** Number of bytes that a server of a group stores, not counting what its Raft has written. */
    public long dataBytes(Address server) {
        return serviceData.sizeBytes(simulation.node(server), nBuckets(), simulation.nowMicros());
    }

    /** Number of buckets. */
    public int nBuckets() {
        return topology.nBuckets();
    }

    /** The bucket of {@code key}. */
    public int bucketOf(ByteString key) {
        return trackedKeys.bucketOf(key);
    }

    /** All configurations that the config servers have returned so far. */
    public KnownConfigs configs() {
        return configs;
    }

    /** The oracle that checks the content of buckets and their transfers. */
    public BucketOracle bucketOracle() {
        return bucketOracle;
    }

    /** The oracle that checks the messages of handovers. */
    public HandoverOracle handoverOracle() {
        return handoverOracle;
    }

    /** The checker for the data that the servers should have deleted. */
    public GarbageChecker garbageChecker() {
        return garbageChecker;
    }

    /** Ends the wait for a handover that only repeats itself. */
    public HandoverLoops loops() {
        return loops;
    }

    /** Explains why the groups make no progress. */
    public ShardStalls stalls() {
        return new ShardStalls(this, configs, delays);
    }

    /** Number of bucket chunks that new owners have received. */
    public long chunksReceived() {
        return triggerEvents.chunksReceived();
    }

    /** The addresses of some groups, as a Join needs them. */
    public Map<Long, List<Address>> addresses(Collection<Long> selectedGids) {
        Map<Long, List<Address>> addresses = new TreeMap<>();
        selectedGids.forEach(gid -> addresses.put(gid, groups.get(gid).servers()));
        return addresses;
    }

    // ---- configuration changes --------------------------------------------------------------------------------------

    /**
     * Sends a command to the config servers. If it creates a version, this version is queried before {@code onResult}
     * is called, so that {@link #configs} knows it even if no group asks for it.
     */
    public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
        admin.execute(command, result -> {
            if (result instanceof ConfigResult.Changed changed) {
                admin.execute(ConfigCommands.query(changed.version()), found -> onResult.accept(result));
            } else {
                onResult.accept(result);
            }
        });
    }

    /** Sends a command to the config servers and waits for its result. */
    public ConfigResult executeAndWait(ConfigCommand command) {
        List<ConfigResult> results = new ArrayList<>();
        execute(command, results::add);
        simulation.runUntil(simulation.nowMicros() + 11_000_000, () -> !results.isEmpty());
        require(!results.isEmpty(), LIVENESS, () -> Text.of("shard.config-timeout"));
        ConfigResult result = results.get(0);
        require(!(result instanceof ConfigResult.GaveUp), LIVENESS, () -> Text.of("shard.config-gave-up", result));
        return result;
    }

    // ---- status of the groups -------------------------------------------------------------------------------------

    /** Requests the status of all servers of all groups, and waits 30 ms for each page of the replies. */
    public void queryStatus() {
        statuses.clear();
        for (List<Address> incomplete = servers(); !incomplete.isEmpty(); ) {
            incomplete = queryNextPages(incomplete);
        }
        servers()
                .forEach(server ->
                        status(server).ifPresent(status -> handoverOracle.checkServedBuckets(server, status)));
    }

    /** Adds a page to the status of each of these servers. Returns those that have more pages. */
    private List<Address> queryNextPages(List<Address> servers) {
        Map<Address, ScriptedPeer.Call> calls = new LinkedHashMap<>();
        for (Address server : servers) {
            StatusRequest request = StatusRequest.newBuilder()
                    .setFirstBucket(
                            status(server).map(StatusReply::getNextBucket).orElse(0))
                    .build();
            calls.put(server, statusClient.send(server, ShardKvServiceGrpc.getStatusMethod(), request));
        }
        simulation.runUntil(simulation.nowMicros() + 30_000);
        List<Address> incomplete = new ArrayList<>();
        calls.forEach((server, call) -> call.reply(StatusReply.parser()).ifPresent(page -> {
            StatusReply earlier = statuses.getOrDefault(
                    server,
                    StatusReply.newBuilder()
                            .setConfigVersion(page.getConfigVersion())
                            .build());
            if (earlier.getConfigVersion() != page.getConfigVersion()) {
                return; // pages of different versions do not describe one state
            }
            statuses.put(
                    server,
                    earlier.toBuilder().clearNextBucket().mergeFrom(page).build());
            if (page.getNextBucket() > earlier.getNextBucket() && page.getNextBucket() < nBuckets()) {
                incomplete.add(server);
            }
        }));
        statusClient.clearReplies();
        return incomplete;
    }

    /** The reply of {@code server} to the latest {@link #queryStatus}, if it has replied. */
    public Optional<StatusReply> status(Address server) {
        return Optional.ofNullable(statuses.get(server));
    }

    /**
     * The status of a group, that is, of its most up-to-date server among those that replied to {@link #queryStatus}.
     */
    public Optional<StatusReply> status(long gid) {
        return groups.get(gid).servers().stream()
                .flatMap(server -> status(server).stream())
                .max(Comparator.comparingLong(status -> status.getConfigVersion() * 100_000 + countServed(status)));
    }

    static Stream<BucketState> bucketsIn(StatusReply status, BucketStatus wanted) {
        return status.getBucketsList().stream().filter(bucket -> bucket.getStatus() == wanted);
    }

    private static long countServed(StatusReply status) {
        return bucketsIn(status, BucketStatus.SERVING).count();
    }

    /** Whether each group of the latest configuration has adopted it, and serves all buckets that it owns in it. */
    public boolean isMigrationComplete() {
        return configs.latest()
                .filter(latest -> groups.keySet().stream()
                        .filter(gid -> latest.groups().containsKey(gid))
                        .allMatch(gid -> isMigrationComplete(gid, latest)))
                .isPresent();
    }

    /** Like {@link #isMigrationComplete()}, after a {@link #queryStatus}. */
    boolean queryIsMigrationComplete() {
        queryStatus();
        return isMigrationComplete();
    }

    /** Whether a group has adopted {@code config} or a newer one, and serves all buckets that it owns in it. */
    private boolean isMigrationComplete(long gid, Config config) {
        StatusReply status = status(gid).orElse(StatusReply.getDefaultInstance());
        return status.getConfigVersion() >= config.version()
                && IntStream.range(0, nBuckets())
                        .filter(bucket -> config.buckets().get(bucket) == gid)
                        .allMatch(bucket ->
                                bucketsIn(status, BucketStatus.SERVING).anyMatch(each -> each.getBucket() == bucket));
    }

    /**
     * A measure of progress. It rises when a group receives a chunk, adopts a configuration, or begins to serve a
     * bucket. It falls when a group stops serving one.
     */
    public long progress() {
        return chunksReceived()
                + groupStatuses()
                        .mapToLong(status -> status.getConfigVersion() + countServed(status))
                        .sum();
    }

    private Stream<StatusReply> groupStatuses() {
        return groups.keySet().stream().flatMap(gid -> status(gid).stream());
    }

    /** The transfers of the buckets that a group reports as PULLING. The configurations tell where they come from. */
    Stream<Transfer> awaitedTransfers(long gid) {
        return status(gid).stream()
                .flatMap(status -> bucketsIn(status, BucketStatus.PULLING)
                        .flatMap(bucket ->
                                configs.transferTo(gid, bucket.getBucket(), status.getConfigVersion()).stream()));
    }
}

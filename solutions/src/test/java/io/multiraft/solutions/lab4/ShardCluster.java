// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.ConfigServer;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.ShardServer;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.solutions.SimulatedProcesses;
import io.multiraft.solutions.SimulatedProcesses.SentRequest;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import io.multiraft.solutions.lab2.StoreFactory;
import io.multiraft.solutions.lab3.ConfigApplicationFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated cluster that runs the reference solutions of all labs. It consists of the config servers {@code c1} to
 * {@code c3}, groups of three servers ({@code g1-1}, {@code g1-2}, …), clients, and an administrator that changes the
 * configuration. All of them run in virtual time, see {@link SimulatedProcesses}.
 */
final class ShardCluster {
    private static final List<Address> CONFIG_SERVERS = addresses("c");
    private static final Address ADMIN = new Address("admin");
    private static final List<Long> MESSAGE_DELAY = List.of(1_000L);

    private final int nBuckets;
    private final ShardOptions options;
    private final SimulatedProcesses processes = new SimulatedProcesses(0);
    private final Map<Address, KvClient> clients = new HashMap<>();
    private final RetryingConfigClient admin = new RetryingConfigClient(CONFIG_SERVERS, ConfigClientOptions.DEFAULT);

    /** Boots config servers and the servers of the groups {@code gids}. No group has joined yet. */
    ShardCluster(int nBuckets, ShardOptions options, long... gids) {
        this.nBuckets = nBuckets;
        this.options = options;
        CONFIG_SERVERS.forEach(address -> addAndBoot(address, this::newConfigServer));
        addAndBoot(ADMIN, () -> admin);
        for (long gid : gids) {
            servers(gid).forEach(address -> addAndBoot(address, () -> newShardServer(gid)));
        }
    }

    /** Creates a cluster with options that lead to frequent snapshots and small chunks. */
    ShardCluster(int nBuckets, long... gids) {
        this(
                nBuckets,
                ShardOptions.DEFAULT
                        .withService(ServiceOptions.DEFAULT.withCompactAfterBytes(4_000))
                        .withChunkBytes(200),
                gids);
    }

    // ---- changes of the configuration -------------------------------------------------------------------------------

    void join(long... gids) {
        executeConfigCommand(ConfigCommands.join(groups(gids)));
    }

    void joinWithoutRebalance(long... gids) {
        executeConfigCommand(ConfigCommands.joinWithoutRebalance(groups(gids)));
    }

    void leave(Long... gids) {
        executeConfigCommand(ConfigCommands.leave(List.of(gids)));
    }

    void move(int bucket, long gid) {
        executeConfigCommand(ConfigCommands.move(bucket, gid));
    }

    private void executeConfigCommand(ConfigCommand command) {
        List<ConfigResult> results = new ArrayList<>();
        processes.execute(ADMIN, () -> admin.execute(command, results::add));
        runUntil(() -> !results.isEmpty());
        if (!(results.get(0) instanceof ConfigResult.Changed)) {
            throw new AssertionError(command + " returned " + results.get(0));
        }
    }

    private static Map<Long, List<Address>> groups(long... gids) {
        Map<Long, List<Address>> groups = new TreeMap<>();
        for (long gid : gids) {
            groups.put(gid, servers(gid));
        }
        return groups;
    }

    static List<Address> servers(long gid) {
        return addresses("g" + gid + "-");
    }

    private static List<Address> addresses(String prefix) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new Address(prefix + number))
                .toList();
    }

    // ---- clients ----------------------------------------------------------------------------------------------------

    /** Submits a command to a client, which is created when its name is used for the first time. */
    void submit(String client, Operation operation, String key, String value, Consumer<KvResult> onResult) {
        Address address = new Address(client);
        if (!processes.contains(address)) {
            RetryingConfigClient configClient = new RetryingConfigClient(CONFIG_SERVERS, ConfigClientOptions.DEFAULT);
            KvClient created = new RoutingClientFactory().create(configClient, KvClientOptions.DEFAULT);
            clients.put(address, created);
            addAndBoot(address, () -> created);
        }
        KvCommand command = KvCommands.command(operation, key, value);
        processes.execute(address, () -> clients.get(address).execute(command, onResult));
    }

    KvResult execute(String client, Operation operation, String key, String value) {
        List<KvResult> results = new ArrayList<>();
        submit(client, operation, key, value, results::add);
        runUntil(() -> !results.isEmpty());
        return results.get(0);
    }

    KvResult put(String key, String value) {
        return execute("client", Operation.PUT, key, value);
    }

    KvResult append(String key, String value) {
        return execute("client", Operation.APPEND, key, value);
    }

    /** The value of {@code key}. If the Get returns no value, its {@link KvResult} as text in angle brackets. */
    String get(String key) {
        KvResult result = execute("client", Operation.GET, key, "");
        return result instanceof KvResult.Found found ? found.value().toStringUtf8() : "<" + result + ">";
    }

    // ---- faults and time --------------------------------------------------------------------------------------------

    void crash(Address server) {
        processes.crash(server);
    }

    void boot(Address server) {
        processes.boot(server);
    }

    void crashGroup(long gid) {
        servers(gid).forEach(this::crash);
    }

    void bootGroup(long gid) {
        servers(gid).forEach(this::boot);
    }

    void crashConfigServers() {
        CONFIG_SERVERS.forEach(this::crash);
    }

    void bootConfigServers() {
        CONFIG_SERVERS.forEach(this::boot);
    }

    void dropRequests(Predicate<SentRequest> selected) {
        processes.dropRequests(selected);
    }

    void dropMessagesTo(String client) {
        processes.delayMessages((from, to) -> to.text().equals(client) ? List.of() : MESSAGE_DELAY);
    }

    /** From now on, drops no messages. */
    void heal() {
        processes.dropRequests(request -> false);
        processes.delayMessages((from, to) -> MESSAGE_DELAY);
    }

    /** From now on, calls {@code observer} for each request, and drops none. */
    void observe(Consumer<SentRequest> observer) {
        processes.dropRequests(request -> {
            observer.accept(request);
            return false;
        });
    }

    void runMillis(long millis) {
        processes.run(millis);
    }

    void runUntil(BooleanSupplier condition) {
        processes.runUntil(condition);
    }

    long nowMillis() {
        return processes.nowMillis();
    }

    // ---- status -----------------------------------------------------------------------------------------------------

    /** The status that a server reports; empty if the server is down. */
    Optional<StatusReply> status(Address server) {
        return processes.isRunning(server)
                ? Optional.of(processes.call(
                        server, ShardKvServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()))
                : Optional.empty();
    }

    Optional<Address> leader(long gid) {
        return servers(gid).stream()
                .filter(server -> status(server)
                        .filter(status -> status.getRole().equals("LEADER"))
                        .isPresent())
                .findFirst();
    }

    /** The status that the leader of a group reports; an empty reply if there is no leader. */
    StatusReply leaderStatus(long gid) {
        return leader(gid).flatMap(this::status).orElse(StatusReply.getDefaultInstance());
    }

    Optional<BucketState> bucket(long gid, int bucket) {
        return leaderStatus(gid).getBucketsList().stream()
                .filter(state -> state.getBucket() == bucket)
                .findFirst();
    }

    BucketStatus bucketStatus(long gid, int bucket) {
        return bucket(gid, bucket).map(BucketState::getStatus).orElse(BucketStatus.ABSENT);
    }

    /** Whether the leaders of all these groups have adopted {@code version} and received all their buckets. */
    boolean haveFinishedMigration(long version, long... gids) {
        for (long gid : gids) {
            StatusReply status = leaderStatus(gid);
            if (status.getConfigVersion() != version
                    || status.getBucketsList().stream().anyMatch(each -> each.getStatus() == BucketStatus.PULLING)) {
                return false;
            }
        }
        return true;
    }

    /** Whether no leader of these groups reports a frozen copy or a pending deletion. */
    boolean haveFinishedDeletions(long... gids) {
        for (long gid : gids) {
            StatusReply status = leaderStatus(gid);
            if (status.getPendingDeletions() > 0
                    || status.getBucketsList().stream().anyMatch(each -> each.getFrozenCopyVersion() > 0)) {
                return false;
            }
        }
        return true;
    }

    /** The records in the application state of a server. */
    Map<ByteString, ByteString> storedRecords(Address server) {
        return processes.storage(server).toMap().getOrDefault("data", Map.of());
    }

    // ---- simulation -------------------------------------------------------------------------------------------------

    private Node newConfigServer() {
        return new ConfigServer(
                new ReplicaFactory()
                        .create(
                                new RaftNodeFactory(),
                                CONFIG_SERVERS,
                                new ConfigApplicationFactory().create(nBuckets),
                                ServiceOptions.DEFAULT),
                nBuckets);
    }

    private Node newShardServer(long gid) {
        ShardLayers layers =
                new ShardLayers(new RaftNodeFactory(), new ReplicaFactory(), new StoreFactory(), new ShardKvFactory());
        return new ShardServer(layers, gid, servers(gid), CONFIG_SERVERS, options);
    }

    private void addAndBoot(Address address, Supplier<Node> newNode) {
        processes.add(address, newNode);
        processes.boot(address);
    }

    /** An infinite stream of keys that belong to {@code bucket}. */
    Stream<String> keysOf(int bucket) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "key" + number)
                .filter(key -> Key2BucketID.of(ByteString.copyFromUtf8(key), nBuckets) == bucket);
    }

    /** The first key that belongs to {@code bucket}. */
    String keyOf(int bucket) {
        return keysOf(bucket).findFirst().orElseThrow();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigLayers;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.digest.DigestingService;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.SimulatedHosts;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLayers;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ClientFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import io.multiraft.solutions.lab2.StoreFactory;
import io.multiraft.solutions.lab3.ConfigApplicationFactory;
import io.multiraft.solutions.lab4.RoutingClientFactory;
import io.multiraft.solutions.lab4.ShardKvFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A cluster of the reference on {@link SimulatedHosts}, with the clients and the commands that a user has. */
final class SimulatedCluster {
    static final int BUCKETS = 2;

    /** The time limit for whatever must succeed. */
    static final Duration PATIENCE = Duration.ofSeconds(40);

    /** Rare heartbeats make a run cheap; a short log makes new servers need snapshots. */
    private static final ServiceOptions SERVICE = ServiceOptions.REAL_SERVERS
            .withRaft(ServiceOptions.REAL_SERVERS.raft().withHeartbeatInterval(Duration.ofMillis(200)))
            .withCompactAfterBytes(200);

    private static final ShardOptions SHARD = new ShardOptions(
            SERVICE,
            KvLimits.DEFAULT,
            ConfigClientOptions.DEFAULT,
            Duration.ofMillis(700),
            1_000,
            Duration.ofSeconds(1));
    private static final KvClientOptions CLIENT =
            new KvClientOptions(Duration.ofMillis(300), Duration.ofMillis(150), PATIENCE);

    enum Kind {
        KV,
        RAFT_ONLY,
        CONFIG,
        SHARD
    }

    final SimulatedHosts hosts;

    /** Clients are given addresses of the first group. The gid of any other group is its index. */
    final List<Group> groups = new ArrayList<>();

    private final Random random;
    private int lastPort;

    SimulatedCluster(long seed) {
        hosts = new SimulatedHosts(seed);
        random = new Random(seed);
    }

    final class Group {
        final Kind kind;
        final List<SimulatedServer> founders;

        /** Its present and former members, and those that wait to join. */
        final List<SimulatedServer> servers = new ArrayList<>();

        private final long gid = groups.size();

        private Group(Kind kind, List<Address> first) {
            this.kind = kind;
            first.forEach(address -> servers.add(define(new GroupPosition(servers.size() + 1, address, first))));
            founders = List.copyOf(servers);
        }

        private SimulatedServer define(GroupPosition position) {
            RaftFactory raft = new RaftNodeFactory();
            return new SimulatedServer(position.address(), hosts, random, () -> switch (kind) {
                case KV ->
                    new KvLayers(raft, DigestingService.around(new ReplicaFactory()), new StoreFactory())
                            .define(position, SERVICE, KvLimits.DEFAULT);
                case RAFT_ONLY ->
                    RaftOnlyServer.define(
                            (config, machine, listener) ->
                                    raft.create(new RaftConfig(config.members(), SERVICE.raft()), machine, listener),
                            position,
                            ServiceOptions.REAL_SERVERS.raft());
                case CONFIG ->
                    new ConfigLayers(
                                    raft, DigestingService.around(new ReplicaFactory()), new ConfigApplicationFactory())
                            .define(position, SERVICE, BUCKETS);
                case SHARD ->
                    new ShardLayers(
                                    raft,
                                    DigestingService.around(new ReplicaFactory()),
                                    new StoreFactory(),
                                    new ShardKvFactory())
                            .define(gid, position, groups.get(0).firstAndPresentVoters(), SHARD);
            });
        }

        /** Starts a server with {@code --join}, which does not count among the {@link #servers}. */
        SimulatedServer startJoining(Address address) {
            List<Address> peers = members().voters();
            SimulatedServer server = define(new GroupPosition(servers.size() + 1, address, peers));
            server.start();
            return server;
        }

        SimulatedServer startNewServer() {
            SimulatedServer server = startJoining(newAddress());
            servers.add(server);
            return server;
        }

        /** The latest committed members that any server has stored. */
        Members members() {
            return servers.stream()
                    .map(SimulatedServer::ownIdentity)
                    .filter(Identity::hasCurrent)
                    .map(identity -> Members.of(identity.getCurrent()))
                    .max(Comparator.comparingLong(Members::index))
                    .orElse(Members.initial(addressesOf(founders)));
        }

        List<SimulatedServer> serversAt(List<Address> addresses) {
            return servers.stream()
                    .filter(server -> addresses.contains(server.address))
                    .toList();
        }

        List<Address> addresses() {
            return addressesOf(servers);
        }

        List<Address> firstAndPresentVoters() {
            return Stream.concat(addressesOf(founders).stream(), members().voters().stream())
                    .distinct()
                    .toList();
        }

        void command(Consumer<GroupAdmin> command) {
            command(addresses(), PATIENCE, command);
        }

        void command(List<Address> named, Duration timeout, Consumer<GroupAdmin> command) {
            try (GroupAdmin admin = new GroupAdmin(named, timeout, missing -> {}, newCalls())) {
                command.accept(admin);
            }
        }

        SimulatedServer add() {
            SimulatedServer server = startNewServer();
            command(admin -> admin.add(server.address));
            return server;
        }

        SimulatedServer replace(SimulatedServer old) {
            SimulatedServer server = startNewServer();
            command(admin -> admin.replace(old.address, server.address));
            return server;
        }
    }

    static List<Address> addressesOf(List<SimulatedServer> servers) {
        return servers.stream().map(server -> server.address).toList();
    }

    Address newAddress() {
        return new Address("s:" + ++lastPort);
    }

    /** Adds a group whose servers do not run yet. */
    Group addGroup(Kind kind, int size) {
        Group group =
                new Group(kind, Stream.generate(this::newAddress).limit(size).toList());
        groups.add(group);
        return group;
    }

    /** Starts another cluster, which consists of one server. */
    Group startForeignCluster(Address address) {
        Group foreign = new Group(Kind.KV, List.of(address));
        foreign.founders.get(0).start(true);
        return foreign;
    }

    void run(double seconds) {
        hosts.run(Duration.ofMillis((long) (1_000 * seconds)));
    }

    /** Changes the configuration, and returns whether that was acknowledged. */
    boolean configure(ConfigCommand command, Duration limit) {
        return execute(command, limit)
                .filter(ConfigResult.Changed.class::isInstance)
                .isPresent();
    }

    /** Runs {@code ./lab config forget}, and returns its warnings. */
    String forget(long gid, boolean acceptsLoss) {
        return forget(gid, acceptsLoss, result -> {});
    }

    String forget(long gid, boolean acceptsLoss, Consumer<Text> onResult) {
        StringBuilder warnings = new StringBuilder();
        try (UnaryCalls calls = newCalls()) {
            onResult.accept(new LostGroup(gid, groups.get(0).addresses(), calls)
                    .forget(this::query, acceptsLoss, warnings::append));
        }
        return warnings.toString();
    }

    Config query(long version) {
        return ((ConfigResult.Found)
                        execute(ConfigCommands.query(version), PATIENCE).orElseThrow())
                .config();
    }

    private Optional<ConfigResult> execute(ConfigCommand command, Duration limit) {
        ConfigClient client =
                RetryingConfigClient.learningServers(groups.get(0).addresses(), ConfigClientOptions.DEFAULT);
        try (SimulatedClient process = new SimulatedClient(hosts, client)) {
            return process.<ConfigResult>execute(done -> client.execute(command, done), limit);
        }
    }

    /** Starts the process of a command that calls the servers directly. */
    UnaryCalls newCalls() {
        return new SimulatedClient(hosts, (context, services) -> {});
    }

    /** Lets a new client of the servers {@code named} put {@code keys}, which must succeed. */
    void put(List<Address> named, List<String> keys) {
        try (Client client = connect(named)) {
            assertThat(keys).allMatch(key -> client.put(key, PATIENCE));
        }
    }

    /** Checks that a new client of the servers {@code named} finds {@code keys}. */
    void requireStored(List<Address> named, List<String> keys) {
        try (Client client = connect(named)) {
            keys.forEach(client::requireStored);
        }
    }

    /** Starts a client that knows only the servers {@code named}. */
    Client connect(List<Address> named) {
        KvClient client = switch (groups.get(0).kind) {
            case KV -> new ClientFactory().create(named, CLIENT);
            case RAFT_ONLY -> RaftOnlyClient.implementations().kvClient().create(named, CLIENT);
            case CONFIG, SHARD ->
                new RoutingClientFactory()
                        .create(RetryingConfigClient.learningServers(named, ConfigClientOptions.DEFAULT), CLIENT);
        };
        return new Client(client, new SimulatedClient(hosts, client));
    }

    record Client(KvClient client, SimulatedClient process) implements AutoCloseable {
        /** Stores {@code key} with itself as the value, and returns whether that was acknowledged. */
        boolean put(String key, Duration limit) {
            return execute(KvCommands.command(Operation.PUT, key, key), limit) instanceof KvResult.Done;
        }

        void requireStored(String key) {
            KvResult result = execute(KvCommands.command(Operation.GET, key, ""), PATIENCE);
            if (result instanceof KvResult.GaveUp) {
                throw new AssertionError("a client does not reach the group of " + key + ": " + result);
            } else if (!result.equals(new KvResult.Found(ByteString.copyFromUtf8(key)))) {
                throw new AssertionError("the acknowledged write of " + key + " is lost: " + result);
            }
        }

        private KvResult execute(KvCommand command, Duration limit) {
            return process.<KvResult>execute(done -> client.execute(command, done), limit)
                    .orElse(new KvResult.GaveUp("no result"));
        }

        @Override
        public void close() {
            process.close();
        }
    }
}

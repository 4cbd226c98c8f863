// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.HostListener;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.transport.Routes;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardOptions;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import io.multiraft.solutions.lab2.StoreFactory;
import io.multiraft.solutions.lab3.ConfigApplicationFactory;
import io.multiraft.solutions.lab4.RoutingClientFactory;
import io.multiraft.solutions.lab4.ShardKvFactory;
import io.multiraft.solutions.lab4.TransactionFactory;
import io.multiraft.storage.Keys;
import io.multiraft.txn.TxnFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Real servers of one group, which run the reference in the process of the test. */
public final class ReferenceGroup implements AutoCloseable {
    private static final ServiceOptions OPTIONS = ServiceOptions.REAL_SERVERS;
    private static final Implementations CODE = codeWith(new TransactionFactory());

    public final List<Address> addresses;
    final List<Server> servers = new ArrayList<>();
    final List<String> failures = new CopyOnWriteArrayList<>();
    private final Path folder;
    private final Function<GroupPosition, ServerDefinition> definitions;

    public ReferenceGroup(Path folder, int size, Function<GroupPosition, ServerDefinition> definitions) {
        this.folder = folder;
        this.definitions = definitions;
        this.addresses = LocalCluster.freeAddresses(size);
    }

    /** The reference, with other transactions. */
    public static Implementations codeWith(TxnFactory transactions) {
        return new Implementations(type -> Stream.of(
                        new RaftNodeFactory(),
                        new ReplicaFactory(),
                        new StoreFactory(),
                        new ConfigApplicationFactory(),
                        new ShardKvFactory(),
                        new RoutingClientFactory(),
                        transactions)
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow());
    }

    static ServerDefinition kv(GroupPosition position) {
        return ProcessLayers.kvServer(CODE).define(position, OPTIONS, KvLimits.DEFAULT);
    }

    static ServerDefinition raftOnly(GroupPosition position) {
        return RaftOnlyServer.define(new RaftNodeFactory(), position, OPTIONS.raft());
    }

    public static ServerDefinition config(GroupPosition position) {
        return ProcessLayers.configServer(CODE).define(position, OPTIONS, Config.DEFAULT_BUCKETS);
    }

    static ServerDefinition shard(long gid, GroupPosition position, List<Address> configServers) {
        return ProcessLayers.shardServer(CODE)
                .define(gid, position, configServers, ShardOptions.DEFAULT.withService(OPTIONS));
    }

    /** Starts all servers of the groups at once, and waits until their nodes run. */
    public static void start(Collection<ReferenceGroup> groups) throws IOException, DataDirectoryException {
        for (ReferenceGroup group : groups) {
            group.open();
        }
        groups.stream()
                .flatMap(group -> group.servers.stream())
                .map(Server::start)
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void open() throws IOException, DataDirectoryException {
        HostListener listener = new HostListener() {
            @Override
            public void nodeFailed(Address node, String during, Throwable cause) {
                failures.add(during + ": " + Throwables.getStackTraceAsString(cause));
            }
        };
        for (int id = 1; id <= addresses.size(); id++) {
            ServerDefinition definition = definitions.apply(GroupPosition.of(id, addresses));
            servers.add(Server.open(
                    definition.withFirstStart(true),
                    folder.resolve(definition.identity().toString()),
                    Routes.DIRECT,
                    listener,
                    warning -> {}));
        }
    }

    /** A group of a sharded store that has this group as its config servers. */
    ReferenceGroup newShardGroup(long gid, int size) {
        return new ReferenceGroup(folder, size, position -> shard(gid, position, addresses));
    }

    /** Lets this group of config servers execute a change, which must succeed. */
    public void change(ConfigCommand command) {
        try (BlockingConfigClient admin =
                BlockingConfigClient.open(Destination.sharded(addresses), Duration.ofMinutes(5))) {
            assertThat(admin.execute(command)).isInstanceOf(ConfigResult.Changed.class);
        }
    }

    /** A key that begins with {@code prefix}, and belongs to {@code bucket}. */
    static String keyIn(int bucket, String prefix) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> prefix + number)
                .filter(key -> Key2BucketID.of(Keys.ofText(key), Config.DEFAULT_BUCKETS) == bucket)
                .findFirst()
                .orElseThrow();
    }

    /** Waits for a leader, and returns its address. */
    Address leader() {
        return await(
                        () -> servers.stream()
                                .filter(server -> server.status().join().getRole() == ServerRole.LEADER)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .listenAddress();
    }

    /** Repeats {@code attempt} until its result is accepted. */
    public static <T> T await(Supplier<T> attempt, Predicate<T> isAccepted) {
        Polling polling = new Polling();
        T result = attempt.get();
        while (!isAccepted.test(result)) {
            polling.pause(result);
            result = attempt.get();
        }
        return result;
    }

    @Override
    public void close() {
        servers.forEach(Server::stop);
        servers.clear();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.multiraft.host.Host;
import io.multiraft.host.HostConfig;
import io.multiraft.host.HostLimits;
import io.multiraft.host.HostListener;
import io.multiraft.host.server.ClientHost;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLayers;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.ServiceOptions;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Three reference servers and their clients in this process, with real network connections and disks. */
final class RealKvCluster implements AutoCloseable {
    static final int SERVERS = 3;

    /** Long election timeouts, so that a busy machine does not cause elections. */
    private static final ServiceOptions OPTIONS =
            ServiceOptions.DEFAULT.withRaft(RaftOptions.DEFAULT.withHeartbeatInterval(Duration.ofMillis(100)));

    private static final String STATE_TASK = "test/state";
    private static final Duration CLIENT_DEADLINE = Duration.ofSeconds(60);

    private final HostLimits limits;
    private final List<Host> hosts = new ArrayList<>();
    private final List<Address> members = new ArrayList<>();
    private final List<String> failures = Collections.synchronizedList(new ArrayList<>());
    private ClientHost<KvClient> clients;

    /** Opens the storage of a server. */
    interface DiskFactory {
        /** Opens the storage of server {@code number}, counted from 0. */
        DurableStorage open(int number) throws Exception;
    }

    RealKvCluster(DiskFactory disks, HostLimits limits, int clientCount) throws Exception {
        this.limits = limits;
        for (int i = 0; i < SERVERS; i++) {
            hosts.add(open(new Address("127.0.0.1:0"), disks.open(i)));
            members.add(hosts.get(i).address());
        }
        for (Host host : hosts) {
            start(host);
        }
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(CLIENT_DEADLINE);
        clients = ClientHost.open(
                new Address("clients"),
                IntStream.range(0, clientCount)
                        .mapToObj(number -> new ClientFactory().create(members, options))
                        .toList());
    }

    private Host open(Address address, DurableStorage disk) throws IOException {
        HostConfig config = HostConfig.server(
                        address, KvServiceGrpc.getServiceDescriptor(), RaftServiceGrpc.getServiceDescriptor())
                .withLimits(limits)
                .withListener(new HostListener() {
                    @Override
                    public void nodeFailed(Address node, String during, Throwable cause) {
                        failures.add(node + " " + during + " " + cause);
                    }
                });
        return Host.open(config, disk);
    }

    private void start(Host host) throws Exception {
        KvLayers layers = new KvLayers(new RaftNodeFactory(), new ReplicaFactory(), new StoreFactory());
        Node server = new KvServer(
                layers.service().create(layers.raft(), members, layers.store().create(KvLimits.DEFAULT), OPTIONS));
        host.start(report -> (context, services) -> {
                    server.start(context, services);
                    services.handleTask(STATE_TASK, (none, reply) -> reply.send(state(context.storage())));
                })
                .get(20, SECONDS);
    }

    /** The complete content of the state machine's keyspace, encoded for comparison. */
    private static ByteString state(Storage storage) {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (Cursor records = storage.scan("data", ByteString.EMPTY, ByteString.EMPTY)) {
            records.forEachRemaining(record -> {
                state.writeBytes(Keys.ofLong(record.key().size()).toByteArray());
                state.writeBytes(record.key().toByteArray());
                state.writeBytes(Keys.ofLong(record.value().size()).toByteArray());
                state.writeBytes(record.value().toByteArray());
            });
        }
        return ByteString.copyFrom(state.toByteArray());
    }

    /** The complete state of server {@code number}, encoded for comparison. */
    ByteString state(int number) throws Exception {
        return hosts.get(number).submit(STATE_TASK, ByteString.EMPTY).get(20, SECONDS);
    }

    /** Crashes a server. */
    void halt(int number) {
        hosts.get(number).halt();
    }

    /** Restarts a crashed server with the storage {@code disk}. */
    void restart(int number, DurableStorage disk) throws Exception {
        hosts.set(number, open(members.get(number), disk));
        start(hosts.get(number));
    }

    /** Executes a command on client {@code number}. */
    CompletableFuture<KvResult> execute(int number, Operation operation, String key, String value) {
        KvCommand command = KvCommands.command(operation, key, value);
        return clients.call(number, (client, onResult) -> client.execute(command, onResult));
    }

    /** All failures that the hosts have reported. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        if (clients != null) {
            clients.close();
        }
        hosts.forEach(Host::halt);
    }
}

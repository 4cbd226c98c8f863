// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.cluster.TemporaryCluster;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of processes on this computer: one config server, and groups whose disks are throttled. */
final class RealTestbed implements Testbed {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 5;

    private final Program program;
    private final TemporaryCluster cluster;
    private final List<Address> configServers = LocalCluster.freeAddresses(1);
    private final List<List<Address>> groups = new ArrayList<>();
    private final List<ClientHost<KvClient>> clientHosts = new ArrayList<>();
    private final CompletableFuture<Throwable> clientFailure = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();

    /**
     * What the processes run.
     *
     * @param mainClass the class of the command {@code lab}
     * @param code the classes of {@code choice}, for the clients in this process
     */
    record Program(String mainClass, ImplementationChoice choice, Implementations code) {}

    /** Starts the servers, and waits until each group has a leader. */
    RealTestbed(Program program, Layout layout, long diskBytesPerSecond) {
        this.program = program;
        this.cluster = FileAccess.unchecked(() -> new TemporaryCluster("scale"));
        try {
            start("config", 1, configServers, ProcessLayers.CONFIG_SERVER, "--buckets=" + layout.buckets());
            awaitLeader(configServers);
            while (groups.size() < layout.groups()) {
                startGroup(diskBytesPerSecond);
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void startGroup(long diskBytesPerSecond) {
        // ports stay free only until the next call, unless their servers are listening by then
        List<Address> members = LocalCluster.freeAddresses(Layout.SERVERS_PER_GROUP);
        groups.add(members);
        for (int id = 1; id <= members.size(); id++) {
            start(
                    "shard",
                    id,
                    members,
                    ProcessLayers.SHARD_SERVER,
                    "--gid=" + groups.size(),
                    "--config=" + configServers.get(0),
                    "--disk-rate=" + diskBytesPerSecond / 1_000);
        }
        awaitLeader(members);
    }

    private void start(String kind, int id, List<Address> peers, List<Layer> layers, String... options) {
        // the optimising compilers of so many processes would take the processors from the servers
        List<String> command = JavaCommand.of(
                List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-Dlab.home=" + LabHome.path()), program.mainClass());
        command.addAll(List.of("server", kind, "--id=" + id, "--until-eof"));
        command.add("--peers=" + peers.stream().map(Address::text).collect(Collectors.joining(",")));
        command.addAll(List.of(options));
        program.choice().byLabel(layers).forEach((layer, chosen) -> command.add("--" + layer + "=" + chosen));
        cluster.startServer(data ->
                Stream.concat(command.stream(), Stream.of("--data=" + data)).toList());
    }

    private void awaitLeader(List<Address> servers) {
        cluster.awaitLeader(() -> Optional.of(StatusQuery.query(servers))
                .filter(status -> status.leader() != null
                        && status.servers().stream().allMatch(StatusQuery.ServerStatus::reachable)));
    }

    @Override
    public List<Address> serversOf(long gid) {
        return groups.get((int) gid - 1);
    }

    @Override
    public ConfigResult execute(ConfigCommand command) {
        try (BlockingConfigClient client = BlockingConfigClient.open(Destination.sharded(configServers), TIMEOUT)) {
            return client.execute(command);
        }
    }

    @Override
    public List<Client> startClients(int count) {
        Destination store = Destination.sharded(configServers);
        List<KvClient> clients = Stream.generate(
                        () -> store.createClient(program.code(), KvClientOptions.DEFAULT.withDeadline(TIMEOUT)))
                .limit(count)
                .toList();
        Address name = new Address("clients-" + clientHosts.size());
        ClientHost<KvClient> host = FileAccess.unchecked(() -> ClientHost.open(name, clients));
        clientHosts.add(host);
        return IntStream.range(0, count)
                .<Client>mapToObj(index -> action -> {
                    // the call never has a result, so it fails whenever the code of a client throws
                    CompletableFuture<?> _ = host.call(index, (client, onResult) -> action.accept(client))
                            .exceptionally(clientFailure::complete);
                })
                .toList();
    }

    @Override
    public long nowMicros() {
        return (System.nanoTime() - startNanos) / 1_000;
    }

    @Override
    public void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            cluster.logOfExitedServer().ifPresent(log -> {
                throw new ExperimentFailure(Text.of("scale.server-exited", log));
            });
            if (clientFailure.isDone()) {
                throw ExperimentFailure.thrownBy("client", Throwables.getRootCause(clientFailure.join()));
            }
            Uninterruptibles.sleepUninterruptibly(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public Supplier<Optional<ScaleReport.Bottleneck>> watchDevices() {
        return Optional::empty;
    }

    @Override
    public void close() {
        clientHosts.forEach(ClientHost::close);
        cluster.close();
    }
}

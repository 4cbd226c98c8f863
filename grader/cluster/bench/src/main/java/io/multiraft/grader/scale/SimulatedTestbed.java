// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.Role;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.ShardServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster in virtual time, whose servers have the options of real ones. Each client and config server has a machine
 * of its own with negligible costs, so that only the groups can be the limit.
 */
final class SimulatedTestbed implements Testbed {
    private static final String TASK = "run";
    private static final ShardOptions OPTIONS = ShardOptions.DEFAULT.withService(ServiceOptions.BATCHED);

    /** Within this time, the first server of a group has won an election. */
    private static final long START_MICROS =
            2 * OPTIONS.service().raft().electionTimeoutMax().toNanos() / 1_000;

    private final Implementations code;
    private final Costs costs;
    private final long seed;
    private final VirtualTime time = new VirtualTime();
    private final Map<Address, SimulatedHost> network = new HashMap<>();
    private final Map<Machine, List<ShardServer>> serversByMachine = new HashMap<>();
    private final List<Machine> machines;
    private final List<Address> configServers = addresses("config");
    private final Map<Config, Config> knownConfigs = new HashMap<>();
    private final Consumer<Consumer<ConfigClient>> administrator;

    SimulatedTestbed(Implementations code, Layout layout, Costs costs, long seed) {
        this.code = code;
        this.costs = costs;
        this.seed = seed;
        this.machines = Stream.generate(() -> new Machine(costs, time))
                .limit(layout.machines())
                .toList();
        for (int server = 0; server < configServers.size(); server++) {
            startConfigServer(server, layout.buckets());
        }
        for (int group = 0; group < layout.groups(); group++) {
            for (int server = 0; server < Layout.SERVERS_PER_GROUP; server++) {
                startShardServer(group + 1L, server, machines.get(layout.machineOf(group, server)));
            }
        }
        this.administrator = startClient(this::newConfigClient);
        await(() -> time.nowMicros() >= START_MICROS);
    }

    private static List<Address> addresses(String group) {
        return IntStream.rangeClosed(1, Layout.SERVERS_PER_GROUP)
                .mapToObj(id -> new Address(group + "-" + id + ":7000"))
                .toList();
    }

    @Override
    public List<Address> serversOf(long gid) {
        return addresses("group" + gid);
    }

    private void startConfigServer(int server, int buckets) {
        Address address = configServers.get(server);
        Node node = ExperimentFailure.guard(
                address,
                () -> ProcessLayers.configServer(code)
                        .define(server + 1, configServers, OPTIONS.service(), buckets)
                        .node());
        start(address, new Machine(costs.negligible(), time), node).holdTimers(server == 0 ? 0 : START_MICROS);
    }

    private void startShardServer(long gid, int server, Machine machine) {
        List<Address> members = serversOf(gid);
        ShardServer node = ExperimentFailure.guard(
                members.get(server),
                () -> new ShardServer(layersWithoutTransactions(), gid, members, configServers, OPTIONS));
        serversByMachine.computeIfAbsent(machine, key -> new ArrayList<>()).add(node);
        start(members.get(server), machine, node).holdTimers(server == 0 ? 0 : START_MICROS);
    }

    private SimulatedHost start(Address address, Machine machine, Node node) {
        return new SimulatedHost(address, machine, time, network, node, SimRandom.of(seed, network.size()));
    }

    /** Starts a client, and returns the means to run actions on its event loop. */
    private <C extends Node> Consumer<Consumer<C>> startClient(Supplier<C> factory) {
        Address address = new Address("client-" + network.size());
        C client = ExperimentFailure.guard(address, factory);
        Queue<Consumer<C>> actions = new ArrayDeque<>();
        SimulatedHost host = start(address, new Machine(costs.negligible(), time), (context, services) -> {
            client.start(context, services);
            services.handleTask(TASK, (argument, reply) -> actions.remove().accept(client));
        });
        return action -> {
            actions.add(action);
            host.enqueue(new NodeEvent.Task(0, TASK, ByteString.EMPTY));
        };
    }

    /** Thousands of these clients share their configurations, which would otherwise take most of the memory. */
    private ConfigClient newConfigClient() {
        ConfigClient client = new RetryingConfigClient(configServers, ConfigClientOptions.DEFAULT);
        return new ConfigClient() {
            @Override
            public void start(NodeContext context, Services services) {
                client.start(context, services);
            }

            @Override
            public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
                client.execute(
                        command,
                        result -> onResult.accept(
                                result instanceof ConfigResult.Found found
                                        ? new ConfigResult.Found(
                                                knownConfigs.computeIfAbsent(found.config(), config -> config))
                                        : result));
            }
        };
    }

    @Override
    public List<Client> startClients(int count) {
        Supplier<KvClient> factory = () -> code.shardClient().create(newConfigClient(), KvClientOptions.DEFAULT);
        return Stream.<Client>generate(() -> startClient(factory)::accept)
                .limit(count)
                .toList();
    }

    @Override
    public ConfigResult execute(ConfigCommand command) {
        CompletableFuture<ConfigResult> result = new CompletableFuture<>();
        administrator.accept(client -> client.execute(command, result::complete));
        await(result::isDone);
        return result.join();
    }

    @Override
    public long nowMicros() {
        return time.nowMicros();
    }

    @Override
    public void await(BooleanSupplier condition) {
        time.runUntil(condition);
    }

    /** A device, and how long it had worked when the watching began. */
    private record Reading(Machine machine, Machine.Part part, long initialMicros) {
        long busyMicros() {
            return machine.device(part).busyMicros() - initialMicros;
        }
    }

    @Override
    public Supplier<Optional<ScaleReport.Bottleneck>> watchDevices() {
        long beginMicros = nowMicros();
        List<Reading> readings = machines.stream()
                .flatMap(machine -> Stream.of(Machine.Part.values())
                        .map(part ->
                                new Reading(machine, part, machine.device(part).busyMicros())))
                .toList();
        return () -> readings.stream()
                .max(Comparator.comparingLong(Reading::busyMicros))
                .map(busiest -> new ScaleReport.Bottleneck(
                        busiest.part(),
                        Math.round(100.0 * busiest.busyMicros() / Math.max(1, nowMicros() - beginMicros)),
                        leadersOn(busiest.machine())));
    }

    private long leadersOn(Machine machine) {
        return serversByMachine.getOrDefault(machine, List.of()).stream()
                .filter(server ->
                        ExperimentFailure.guard("Raft.status", server::status).role() == Role.LEADER)
                .count();
    }

    @Override
    public void close() {}

    /** No experiment has transactions. Their recovery would make the figures of a seed depend on optional steps. */
    private ShardLayers layersWithoutTransactions() {
        return new ShardLayers(code.raft(), code.service(), code.kvStore(), code.shard());
    }
}

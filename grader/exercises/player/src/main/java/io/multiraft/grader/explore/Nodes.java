// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.check.config.ConfigHistoryChecker;
import io.multiraft.grader.check.config.VersionOracle;
import io.multiraft.grader.check.kv.StateOracle;
import io.multiraft.grader.check.raft.ProposalChecker;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.lab4.campaign.SimulatedShardSystem;
import io.multiraft.grader.lab4.campaign.TxnRun;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.runfile.Verb;
import io.multiraft.grader.sim.BudgetExceeded;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Creates the servers, clients and oracles of a run, and finds nodes by their names. */
final class Nodes {

    private static final List<Address> CLIENTS = List.of(new Address("c1"), new Address("c2"));
    /** The client that is added to a randomized run, whose own clients may be in the middle of a command. */
    private static final Address ADDED_CLIENT = new Address("me");

    private static final Pattern SERVER = Pattern.compile("(n|b|cfg|g\\d+(?=-))-?\\d+");
    private static final int ENTRIES_PER_SNAPSHOT = 3;
    private static final int BYTES_PER_SNAPSHOT = 100;

    private final Simulation simulation;
    private final SystemKind kind;
    private final Implementations code;
    private final List<Address> clients = new ArrayList<>();
    private Optional<SimulatedShardSystem> shards = Optional.empty();
    private Optional<ProposalChecker> proposals = Optional.empty();

    Nodes(Simulation simulation, SystemKind kind, Implementations code) {
        this.simulation = simulation;
        this.kind = kind;
        this.code = code;
    }

    static Simulation newSimulation() {
        return new Simulation(1, NetworkModel.IN_ORDER, DiskModel.FAST);
    }

    /** Boots the system that {@code setup} names. */
    void boot(RunFile setup, boolean checksDurability, ConfigHistoryChecker configs) {
        ServiceOptions options = setup.hasSnapshots()
                ? ServiceOptions.DEFAULT.withCompactAfterBytes(BYTES_PER_SNAPSHOT)
                : ServiceOptions.DEFAULT;
        if (kind.isSharded()) {
            var topology = new SimulatedShardSystem.Topology(List.of(1L, 2L), setup.servers(), SystemKind.BUCKETS);
            var system = new SimulatedShardSystem(
                    simulation,
                    kind == SystemKind.TRANSACTIONS ? TxnRun.withTransactions(code) : code,
                    topology,
                    ShardOptions.DEFAULT.withService(options),
                    setup.servers());
            system.bootConfigServers();
            system.bootGroups();
            shards = Optional.of(system);
        } else {
            ReplicaGroup group =
                    ReplicaGroup.createObserved(simulation, setup.servers(), checksDurability && raftSavesAnything());
            List<Address> servers = group.servers();
            proposals = kind == SystemKind.RAFT ? Optional.of(new ProposalChecker(group.monitor())) : Optional.empty();
            simulation.addObserver(new StateOracle());
            simulation.addObserver(new VersionOracle(configs, simulation::eventCount));
            NodeRuntime.NodeFactory factory = switch (kind) {
                case KV -> KvHarness.serverFactory(code, servers, options, KvLimits.DEFAULT);
                case CONFIG -> ConfigHarness.sampledServerFactory(code, servers, options, SystemKind.BUCKETS, false);
                default -> raftServer(servers, setup.hasSnapshots() ? ENTRIES_PER_SNAPSHOT : 0);
            };
            servers.forEach(server -> simulation.addNode(server, factory));
        }
        CLIENTS.forEach(this::addClient);
    }

    private NodeRuntime.NodeFactory raftServer(List<Address> servers, int entriesPerSnapshot) {
        return RaftHarness.nodeFactory(code.raft(), new RaftConfig(servers, RaftOptions.DEFAULT), entriesPerSnapshot);
    }

    /** Whether step 1C is begun. Before that, the check of durability would end even runs without a crash. */
    private boolean raftSavesAnything() {
        Simulation probe = newSimulation();
        List<Address> servers =
                IntStream.rangeClosed(1, 3).mapToObj(RaftHarness::address).toList();
        try {
            SimNode server = probe.addNode(servers.get(0), raftServer(servers, 0));
            return probe.runUntil(
                    RaftOptions.DEFAULT.electionTimeoutMax().toNanos() / 1_000,
                    () -> RaftHarness.raftBytes(server.currentImage()) > 0);
        } catch (NodeFailure | BudgetExceeded e) {
            return false; // the run itself shows this failure, with the action that causes it
        }
    }

    void addClientToFork() {
        addClient(ADDED_CLIENT);
    }

    private void addClient(Address address) {
        clients.add(address);
        switch (kind) {
            case RAFT -> {}
            case KV ->
                ClientNode.ofStore(
                        simulation, address, () -> code.kvClient().create(serversOf("n"), KvClientOptions.DEFAULT));
            case CONFIG -> ClientNode.ofConfigServers(simulation, address, serversOf("n"));
            case TRANSACTIONS ->
                ClientNode.ofStore(simulation, address, () -> new TransactionalClient(code, serversOf("cfg")));
            case SHARDED ->
                ClientNode.ofStore(
                        simulation,
                        address,
                        () -> code.shardClient()
                                .create(
                                        new RetryingConfigClient(serversOf("cfg"), ConfigClientOptions.DEFAULT),
                                        KvClientOptions.DEFAULT));
        }
    }

    /** The group of a server, for example {@code g1}; empty for a client. */
    static String groupOf(Address node) {
        Matcher name = SERVER.matcher(node.text());
        return name.matches() ? name.group(1) : "";
    }

    static boolean isServer(SimNode node) {
        return !groupOf(node.address()).isEmpty();
    }

    List<Address> serversOf(String group) {
        return simulation.nodes().stream()
                .map(SimNode::address)
                .filter(node -> groupOf(node).equals(group))
                .toList();
    }

    /** Empty unless this is a new Raft group. */
    Optional<ProposalChecker> proposals() {
        return proposals;
    }

    SystemKind kind() {
        return kind;
    }

    /** Tells the oracles of a sharded system which keys matter. */
    void track(KvCommand command) {
        shards.ifPresent(system -> system.track(command));
    }

    /** The commands that {@code node} can be given. */
    List<Verb> commandsOf(SimNode node) {
        boolean isClient = clients.contains(node.address());
        if (kind == SystemKind.RAFT) {
            return List.of(Verb.PROPOSE);
        } else if (node.address().text().equals(SystemKind.ADMIN) || (isClient && kind == SystemKind.CONFIG)) {
            return List.of(Verb.MOVE, Verb.JOIN, Verb.LEAVE, Verb.QUERY);
        }
        if (isClient && kind == SystemKind.TRANSACTIONS) {
            return List.of(Verb.PUT, Verb.APPEND, Verb.GET, Verb.DELETE, Verb.TXN);
        }
        return isClient ? List.of(Verb.PUT, Verb.APPEND, Verb.GET, Verb.DELETE) : List.of();
    }

    /** The node that the first argument of {@code line} names. It must be one of those that {@code isSuitable}. */
    SimNode named(Line line, Predicate<SimNode> isSuitable) {
        List<SimNode> suitable = simulation.nodes().stream().filter(isSuitable).toList();
        if (suitable.isEmpty()) {
            throw new InvalidRunException(
                    line.number(), Text.of("explore.not-in-system", line.verb().word(), kind.word()));
        }
        return Line.choose(line.number(), line.argument(0), suitable, SimNode::toString);
    }
}

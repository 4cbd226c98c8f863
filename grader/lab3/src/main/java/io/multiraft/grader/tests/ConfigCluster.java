// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.check.config.ConfigHistoryChecker;
import io.multiraft.grader.check.config.VersionOracle;
import io.multiraft.grader.check.config.VersionRules;
import io.multiraft.grader.check.kv.ChangeOracle;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A group of config servers under the control of a scenario. Every configuration that a client receives is checked. */
public final class ConfigCluster extends ServerGroup {
    /** Longer than the 10 s after which a client under test gives up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(11);

    private final ConfigHistoryChecker historyChecker;
    private final boolean keepsHistory; // from step 3C on: old versions can be queried, and restarts lose nothing
    private int clientCount;

    /** Boots {@code size} servers. */
    ConfigCluster(
            Simulation simulation,
            Implementations implementations,
            int size,
            ServiceOptions options,
            int nBuckets,
            boolean keepsHistory) {
        super(simulation, size, keepsHistory);
        this.historyChecker = new ConfigHistoryChecker(nBuckets, VersionRules.of(keepsHistory));
        this.keepsHistory = keepsHistory;
        simulation.addObserver(new VersionOracle(historyChecker, simulation::eventCount));
        simulation.addObserver(new ChangeOracle(simulation));
        members.forEach(member -> simulation.addNode(
                member, ConfigHarness.sampledServerFactory(implementations, members, options, nBuckets, keepsHistory)));
    }

    @Override
    void requestNewEntry() {
        client().submit(ConfigCommands.query(ConfigCommands.LATEST));
    }

    /** Starts a new client. */
    public Client client() {
        return new Client(ClientNode.ofConfigServers(simulation, new Address("c" + ++clientCount), members));
    }

    /**
     * Two server addresses for each group, as in a Join. They are not in alphabetical order, because config servers
     * must keep the given order.
     */
    public static Map<Long, List<Address>> groups(long... gids) {
        Map<Long, List<Address>> groups = new TreeMap<>();
        for (long gid : gids) {
            groups.put(gid, List.of(new Address("g" + gid + "b:6000"), new Address("g" + gid + "a:6000")));
        }
        return groups;
    }

    /** A client of the config servers; it executes one command at a time. */
    public final class Client {
        private final ClientNode<ConfigCommand, ConfigResult> node;

        private Client(ClientNode<ConfigCommand, ConfigResult> node) {
            this.node = node;
        }

        /** Submits a command without waiting for its result. */
        public PendingResult<ConfigResult> submit(ConfigCommand command) {
            PendingResult<ConfigResult> pending = new PendingResult<>();
            ConfigHistoryChecker.Operation operation = historyChecker.recordCall(command);
            node.execute(command, result -> {
                operation.recordReturn(result);
                pending.complete(result);
            });
            return pending;
        }

        /** Executes a command and returns its result; the run fails if the client gives up. */
        public ConfigResult execute(ConfigCommand command) {
            PendingResult<ConfigResult> pending = submit(command);
            await(TIMEOUT, pending::isDone);
            ConfigResult result = pending.result().orElse(new ConfigResult.GaveUp(""));
            require(
                    !(result instanceof ConfigResult.GaveUp),
                    Property.LIVENESS,
                    () -> Text.of(
                            "config.no-result",
                            reachable().size(),
                            size(),
                            pending.result().map(ResultText::of).orElse(Text.of("config.got-none"))));
            return result;
        }

        /** Executes a Join, Leave or Move that must succeed, and returns the version that it creates. */
        public long change(ConfigCommand command) {
            ConfigResult result = execute(command);
            require(
                    result instanceof ConfigResult.Changed,
                    Property.PROTOCOL,
                    Text.of(
                            "config.valid-command-failed",
                            CommandRules.describeRefused(command),
                            ResultText.of(result)));
            return ((ConfigResult.Changed) result).version();
        }

        /** The configuration with the given version number; -1 for the latest. */
        public Config query(long version) {
            ConfigResult result = execute(ConfigCommands.query(version));
            require(
                    result instanceof ConfigResult.Found,
                    Property.CONFIG_HISTORY,
                    historyChecker
                            .rules()
                            .ofQuery(
                                    version,
                                    Text.of(
                                            "config.query-failed",
                                            CommandRules.describeVersion(version)
                                                    .capitalized(),
                                            ResultText.of(result))));
            return ((ConfigResult.Found) result).config();
        }

        /** The latest configuration. */
        public Config latest() {
            return query(ConfigCommands.LATEST);
        }
    }

    /** A scripted client: the test chooses each request and its receiver. */
    public ScriptedPeer scriptedClient() {
        return simulation.addScriptedPeer(new Address("w" + ++clientCount));
    }

    /** Sends a request to {@code n<node>} and waits for the reply; empty if none arrives within {@code timeout}. */
    public Optional<ConfigReply> call(ScriptedPeer client, int node, ConfigRequest request, Duration timeout) {
        ScriptedPeer.Call pending = client.send(address(node), ConfigServiceGrpc.getDoCommandMethod(), request);
        await(timeout, () -> pending.reply(ConfigReply.parser()).isPresent());
        return pending.reply(ConfigReply.parser());
    }

    /**
     * Checks that each version results from the previous one by a single command. From step 3C on, the client first
     * queries all versions.
     */
    public void checkHistory(Client client) {
        client.latest();
        if (keepsHistory) {
            LongStream.rangeClosed(0, historyChecker.latestKnownVersion()).forEach(client::query);
        }
        historyChecker.checkHistory();
    }
}

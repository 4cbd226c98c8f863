// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.campaign;

import static io.multiraft.grader.check.Violation.require;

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
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab1.campaign.ReplicatedRun;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab3.campaign.ConfigDimensions.Addresses;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** A run of the config servers. At its end, each new version must be the result of exactly one command of a client. */
public final class ConfigRun extends ReplicatedRun {

    /** Workload parameter: number of buckets. */
    public static final String BUCKETS = "buckets";

    /** Workload parameter: a number that is added to all gids, to test implementations with large numbers. */
    public static final String GID_BASE = "gidBase";

    /** Workload parameter: number of groups that join and leave. */
    public static final String GROUPS = "groups";

    /** Optional workload parameter: the position of a constant of {@link Addresses}. */
    public static final String ADDRESSES = "addresses";

    /** How long a run waits for the replies to all copies of a request before it compares the replies. */
    private static final long COPY_REPLIES_TIMEOUT_MICROS = 5_000_000;

    private final Implementations implementations;
    private final int nBuckets;
    private final ReplicaGroup group;
    private final ConfigHistoryChecker history;
    private final ConfigCommandGenerator commands;

    /** Whether older versions can be queried; required from step 3C on. */
    private final boolean keepsHistory;

    /** Creates a run without starting it. */
    public ConfigRun(Schedule schedule, Implementations implementations) {
        super(schedule);
        this.implementations = implementations;
        this.keepsHistory = schedule.workload(RaftRun.CHECK_DURABILITY) != 0;
        this.nBuckets = (int) schedule.workload(BUCKETS);
        this.group = ReplicaGroup.createObserved(simulation, schedule.nodes(), keepsHistory);
        this.history = new ConfigHistoryChecker(nBuckets, VersionRules.of(keepsHistory));
        this.commands = new ConfigCommandGenerator(
                nBuckets,
                schedule.workload(GID_BASE),
                (int) schedule.workload(GROUPS),
                List.of(Addresses.values()).get((int) schedule.workload(ADDRESSES, 0)));
        simulation.addObserver(new VersionOracle(history, simulation::eventCount));
        simulation.addObserver(new ChangeOracle(simulation));
    }

    @Override
    protected Collection<ReplicaGroup> groups() {
        return List.of(group);
    }

    @Override
    protected void bootServers() {
        for (Address server : group.servers()) {
            ServiceOptions options = KvRun.optionsOf(this, group.servers().indexOf(server));
            simulation.addNode(
                    server,
                    ConfigHarness.sampledServerFactory(
                            implementations, group.servers(), options, nBuckets, keepsHistory));
        }
    }

    @Override
    protected List<Client> createClients() {
        return createClients(CommandClient::new);
    }

    private final class CommandClient extends Client {
        private final ClientNode<ConfigCommand, ConfigResult> client;
        private final ScriptedPeer duplicateSender;

        CommandClient(int number) {
            super(number);
            client = ClientNode.ofConfigServers(simulation, address, group.servers());
            duplicateSender = simulation.addScriptedPeer(new Address("echo" + number));
        }

        @Override
        protected void executeNext(Runnable onComplete) {
            if (simulation.nowMicros() >= schedule.workload(KvRun.SILENT_FROM, Long.MAX_VALUE)) {
                onComplete.run();
                return;
            }
            if (schedule.workload(Schedule.CLIENT_RESTARTS, 0) != 0 && random.chancePermille(100)) {
                client.restart();
            }
            if (random.chancePermille(120)) {
                sendCopies(commands.randomChange(random));
            }
            execute(nextCommand(), result -> onComplete.run());
        }

        void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
            ConfigHistoryChecker.Operation operation = history.recordCall(command);
            client.execute(command, result -> {
                operation.recordReturn(result);
                onResult.accept(result);
            });
        }

        /**
         * Sends several copies of one request, at different times. The command must take effect only once, and all its
         * results must be equal.
         */
        private void sendCopies(ConfigCommand command) {
            ConfigHistoryChecker.Operation operation = history.recordCall(command);
            ConfigRequest request = ConfigRequest.newBuilder()
                    .setClientId(random.nextLong())
                    .setSequence(1)
                    .setCommand(command)
                    .build();
            List<ScriptedPeer.Call> calls = new ArrayList<>();
            long maxDelay = random.chancePermille(500) ? 400_000 : 2_500_000;
            for (int copy = 0; copy < 3; copy++) {
                simulation.after(
                        random.nextLong(maxDelay),
                        () -> calls.add(duplicateSender.send(
                                group.monitor()
                                        .leader()
                                        .orElse(group.servers()
                                                .get(random.nextInt(
                                                        group.servers().size()))),
                                ConfigServiceGrpc.getDoCommandMethod(),
                                request)));
            }
            simulation.after(
                    COPY_REPLIES_TIMEOUT_MICROS,
                    () -> commonResult(command, calls).ifPresent(operation::recordReturn));
        }

        /** The result of the command, which must be the same in all replies that contain one; empty if none does. The reasons of refusals may differ. */
        private Optional<ConfigResult> commonResult(ConfigCommand command, List<ScriptedPeer.Call> calls) {
            List<ConfigResult> results = calls.stream()
                    .flatMap(call -> call.reply(ConfigReply.parser()).stream())
                    .flatMap(reply -> toResult(reply).stream())
                    .distinct()
                    .toList();
            Text described = Text.list(results.stream().map(ResultText::of).toList());
            require(
                    results.size() <= 1 || results.stream().allMatch(ConfigResult.Refused.class::isInstance),
                    Property.EXACTLY_ONCE,
                    () -> Text.of("config.copies-differ", described, CommandRules.describe(command)));
            return results.stream().findFirst();
        }

        private Optional<ConfigResult> toResult(ConfigReply reply) {
            return switch (reply.getError()) {
                case OK -> Optional.of(new ConfigResult.Changed(reply.getVersion()));
                case REFUSED -> Optional.of(new ConfigResult.Refused(reply.getMessage()));
                default -> Optional.empty();
            };
        }

        private ConfigCommand nextCommand() {
            return switch (random.nextInt(8)) {
                case 0, 1, 2, 3 -> commands.randomChange(random);
                case 4 ->
                    ConfigCommands.query(
                            keepsHistory ? random.nextLong(history.latestKnownVersion() + 2) : ConfigCommands.LATEST);
                default -> ConfigCommands.query(ConfigCommands.LATEST);
            };
        }
    }

    @Override
    protected void awaitProgressDespite(LastingFaults faults) {
        awaitClients();
        executeAndWait(commands.randomChange(clients().get(0).random));
        checkQuerySucceeds(ConfigCommands.LATEST);
    }

    @Override
    protected void checkFinalState() {
        simulation.runUntil(
                simulation.nowMicros() + COPY_REPLIES_TIMEOUT_MICROS + schedule.workload(KvRun.IDLE_TIME, 0));
        // while there are faults, a client may give up; this must not hide commands that the servers cannot execute
        executeAndWait(commands.randomChange(clients().get(0).random));
        bringAboutSnapshot(group, () -> {
            executeAndWait(commands.randomChange(clients().get(0).random));
            executeAndWait(ConfigCommandGenerator.refusedCommandOf((int) schedule.workload(COMPACT_BYTES)));
        });
        checkQuerySucceeds(ConfigCommands.LATEST);
        if (keepsHistory) {
            LongStream.rangeClosed(0, history.latestKnownVersion()).forEach(this::checkQuerySucceeds);
        }
        awaitAllApplied();
        history.checkHistory();
    }

    private ConfigResult executeAndWait(ConfigCommand command) {
        List<ConfigResult> results = new ArrayList<>();
        ((CommandClient) clients().getLast()).execute(command, results::add);
        simulation.runUntil(simulation.nowMicros() + PROGRESS_TIMEOUT_MICROS + 1_000_000, () -> !results.isEmpty());
        if (results.isEmpty() || results.get(0) instanceof ConfigResult.GaveUp) {
            Text problem =
                    command.hasQuery() ? Text.of("config.query-still-fails") : Text.of("config.change-still-fails");
            throw stallViolation(Text.sentences(
                    despiteRecovery(problem), Text.of("config.command-is", CommandRules.describe(command))));
        }
        return results.get(0);
    }

    private void checkQuerySucceeds(long version) {
        ConfigResult result = executeAndWait(ConfigCommands.query(version));
        require(
                result instanceof ConfigResult.Found,
                Property.CONFIG_HISTORY,
                () -> history.rules()
                        .ofQuery(
                                version,
                                Text.of(
                                        "config.final-query-failed",
                                        CommandRules.describeVersion(version),
                                        ResultText.of(result))));
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        coverage.put("answered", history.completedCount());
        coverage.put("versions", history.latestKnownVersion());
        return coverage;
    }
}

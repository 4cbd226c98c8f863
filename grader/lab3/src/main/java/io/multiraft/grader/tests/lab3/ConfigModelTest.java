// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.check.config.ConfigReplies;
import io.multiraft.grader.check.config.TransitionChecker;
import io.multiraft.grader.check.config.VersionRules;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab3.campaign.ConfigCommandGenerator;
import io.multiraft.grader.lab3.campaign.ConfigDimensions;
import io.multiraft.grader.lab3.harness.MeasuredState;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A run of a model-based test: a random sequence of commands, queries, restarts and snapshots. Two config servers,
 * {@code n1} and {@code n2}, execute the same log, but n2 lags. Each new version is compared with {@link CommandRules}.
 * In step 3C, all versions are queried on both servers at the end.
 */
final class ConfigModelTest extends ModelBasedTest<ConfigStep> {
    private static final List<PlainValues<?>> PLAIN_VALUES = List.of(
            PlainValues.lowest(ConfigDimensions.GROUPS),
            PlainValues.lowest(ConfigDimensions.BUCKETS),
            PlainValues.lowest(ConfigDimensions.GID_BASE).called(PlainValues.SMALL_NUMBERS),
            PlainValues.of(ConfigDimensions.ADDRESSES, ConfigDimensions.Addresses.PLAIN)
                    .called("spec.plain-addresses"));

    private static final int RUNS_FOR_ALL_CASES = 16;

    /** A command of the log, and the reply of the first server that has executed it. */
    private record ExecutedCommand(ConfigCommand command, ConfigReply reply) {}

    private final class Server {
        private final String name;
        private Application<ConfigCommand> application = trial.application(nBuckets);
        private MeasuredState state = new MeasuredState();
        private int executedCount;

        Server(String name) {
            this.name = name;
            application.stateReplaced(state);
        }

        ExecutionResult execute(ConfigCommand command) {
            return application.execute(command, state);
        }

        /** Starts again with {@code newState}. */
        void restart(MeasuredState newState) {
            application = trial.application(nBuckets);
            install(newState);
        }

        void install(MeasuredState newState) {
            hasReloaded = true;
            state = newState;
            application.stateReplaced(state);
        }

        /** Queries a version with {@code read} and {@code execute}, which must return the same reply. */
        ConfigReply query(long version) {
            ConfigCommand query = withBucketCount(ConfigCommands.query(version), nBuckets);
            ConfigReply executedReply = parse(execute(query).reply());
            ConfigReply read = parse(application.read(query, state));
            require(
                    read.equals(executedReply),
                    Property.PROTOCOL,
                    () -> Text.of(
                            "config.read-and-execute-differ",
                            name,
                            CommandRules.describe(query),
                            describe(read),
                            describe(executedReply)));
            return read;
        }
    }

    private final ConfigTrial trial;
    private final ConfigStage stage;
    private final boolean queriesAllVersions;
    private final int nBuckets;
    private final ConfigCommandGenerator generator;
    private final List<ExecutedCommand> log = new ArrayList<>();
    private final List<Config> versions = new ArrayList<>();
    private Optional<Integer> fixedBucketCount = Optional.empty();
    private boolean hasReloaded;
    private Server n1;
    private Server n2;

    private ConfigModelTest(ConfigTrial trial, ConfigTestProfile profile, ConfigStage stage, Situation situation) {
        this.stage = stage;
        this.trial = trial;
        this.queriesAllVersions = profile != ConfigTestProfile.COMMANDS;
        this.nBuckets = situation.get(ConfigDimensions.BUCKETS);
        this.generator = new ConfigCommandGenerator(
                nBuckets,
                situation.get(ConfigDimensions.GID_BASE),
                situation.get(ConfigDimensions.GROUPS),
                situation.get(ConfigDimensions.ADDRESSES));
    }

    /** Executes random steps of {@code profile}, generated from the seed of {@code trial}, and a share of its cases. */
    static void run(ConfigTrial trial, ConfigTestProfile profile) {
        run(trial, profile, ConfigStage.RESTARTS);
    }

    /** The same, restricted to what a server can handle at {@code stage}. */
    static void run(ConfigTrial trial, ConfigStage stage) {
        run(trial, stage.profile(), stage);
    }

    private static void run(ConfigTrial trial, ConfigTestProfile profile, ConfigStage stage) {
        trial.runRandomEvents(random(trial, profile, stage));
        runCases(trial, profile, stage, RUNS_FOR_ALL_CASES);
    }

    static RandomSteps<ConfigStep> random(ConfigTrial trial, ConfigTestProfile profile, ConfigStage stage) {
        Situation situation = ConfigDimensions.OF_APPLICATION.draw(trial.seed());
        return new RandomSteps<>(
                profile.drawSteps(situation, trial.seed()),
                situation,
                PLAIN_VALUES,
                plainer -> new ConfigModelTest(trial, profile, stage, plainer));
    }

    /** Executes only the cases of {@code profile}, which so many {@code runs} share. */
    static void runCases(ConfigTrial trial, ConfigTestProfile profile, int runs) {
        runCases(trial, profile, ConfigStage.RESTARTS, runs);
    }

    private static void runCases(ConfigTrial trial, ConfigTestProfile profile, ConfigStage stage, int runs) {
        Situation situation =
                ConfigDimensions.OF_APPLICATION.draw(trial.seed()).with(ConfigDimensions.BUCKETS, ConfigCases.BUCKETS);
        Cases.ofRun(ConfigCases.of(profile), runs, trial.seed())
                .map(steps -> new RandomSteps<>(steps, () -> new ConfigModelTest(trial, profile, stage, situation)))
                .forEach(trial::runRandomEvents);
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.empty();
    }

    @Override
    public void execute(List<ConfigStep> steps) {
        n1 = new Server("n1");
        n2 = new Server("n2");
        versions.add(Config.initial(nBuckets));
        try {
            steps.forEach(this::execute);
            checkAllVersions();
        } catch (WrongNumberOfBucketsException e) {
            throw new Violation(
                    Property.CONFIG_HISTORY, Text.of("config.stopped-without-cause", nBuckets, e.getMessage()));
        }
    }

    private void execute(ConfigStep step) {
        if (!stage.permits(step)) {
            return;
        }
        long latest = versions.size() - 1L;
        Config config = versions.get((int) latest);
        switch (step) {
            case ConfigStep.Change change -> {
                ConfigCommand command = generator.randomChange(change.random().get());
                // whether an empty command can fix the number of buckets does not matter
                boolean isEmpty = command.getCommandCase() == ConfigCommand.CommandCase.COMMAND_NOT_SET;
                change(command, change.hasOtherBucketCount() && !isEmpty ? otherBucketCount() : nBuckets);
            }
            case ConfigStep.Given given ->
                change(given.command(), given.hasOtherBucketCount() ? otherBucketCount() : nBuckets);
            case ConfigStep.JoinOrLeave change -> {
                Config earlier = versions.get((int) Math.max(0, latest - change.back()));
                change(generator.joinOrLeave(config, earlier, change.random().get()), nBuckets);
            }
            case ConfigStep.Moves moves -> {
                for (int i = 0; i < moves.buckets() && !config.groups().isEmpty(); i++) {
                    int bucket = moves.first().plus(i).below(nBuckets);
                    change(ConfigCommands.move(bucket, moves.owner().from(latestGids())), nBuckets);
                }
            }
            case ConfigStep.JoinAll _ -> change(generator.joinOfAllOthers(config, trial.random()), nBuckets);
            case ConfigStep.LeaveMost leave ->
                change(
                        ConfigCommands.leave(
                                latestGids().stream().skip(leave.remaining()).toList()),
                        nBuckets);
            case ConfigStep.MoveUntil moves -> moveUntil(moves.version());
            case ConfigStep.Repeat repeat -> {
                if (!log.isEmpty()) {
                    change(repeat.command().from(log.reversed()).command(), nBuckets);
                }
            }
            case ConfigStep.QueryExisting query ->
                query(n1, queriesAllVersions ? query.version().below(versions.size()) : latest);
            case ConfigStep.QueryAfterLatest query -> query(n1, latest + query.distance());
            case ConfigStep.QueryNumber query -> query(n1, query.version());
            case ConfigStep.QueryWithOtherBucketCount _ -> {
                record(Text.of("config.executes-query", n1.name, nBuckets + 1));
                ConfigCommand query = withBucketCount(ConfigCommands.query(ConfigCommands.LATEST), nBuckets + 1);
                ConfigReply reply = parse(n1.execute(query).reply());
                require(
                        reply.hasConfig(),
                        Property.CONFIG_HISTORY,
                        () -> Text.of("config.query-refused", describe(reply)));
            }
            case ConfigStep.CatchUp catchUp -> catchUp(catchUp.commands());
            case ConfigStep.Restart restart -> {
                Server server = restart.server().from(List.of(n1, n2));
                announce("restart", config);
                record(Text.of("config.restarts", server.name));
                server.restart(server.state.snapshot());
                expectLatest(server, Text.of("config.wrong-after-restart", server.name));
            }
            case ConfigStep.InstallSnapshot _ -> {
                announce("snapshot", config);
                record(Text.of("config.installs-snapshot"));
                n2.install(n1.state.snapshot());
                n2.executedCount = n1.executedCount;
                expectLatest(n2, Text.of("config.wrong-after-snapshot", n2.name));
            }
        }
    }

    // ==== Changes ====================================================================================================

    /** The command as it is in the log: the receiving server adds its number of buckets. */
    private static ConfigCommand withBucketCount(ConfigCommand command, int bucketsOfReceiver) {
        return command.toBuilder().setNBuckets(bucketsOfReceiver).build();
    }

    private void change(ConfigCommand command, int bucketsOfReceiver) {
        if (!stage.handles(command, versions.getLast())) {
            return;
        }
        announce(command, versions.getLast());
        ConfigCommand logged = withBucketCount(command, bucketsOfReceiver);
        Text description = bucketsOfReceiver == nBuckets
                ? CommandRules.describe(command)
                : Text.of("config.received-with", CommandRules.describe(command), bucketsOfReceiver);
        boolean isCommand = command.getCommandCase() != ConfigCommand.CommandCase.COMMAND_NOT_SET;
        if (isCommand && fixedBucketCount.orElse(bucketsOfReceiver) != nBuckets) {
            expectStop(logged, description);
            return;
        }
        fixedBucketCount = isCommand ? Optional.of(nBuckets) : fixedBucketCount;
        ExecutionResult result = n1.execute(logged);
        ConfigReply reply = parse(result.reply());
        boolean isRefused = reply.getError() != ErrorCode.OK && bucketsOfReceiver == nBuckets;
        record(Text.of(
                "config.executes",
                n1.name,
                isRefused ? CommandRules.describeRefused(command) : description,
                describe(reply)));
        log.add(new ExecutedCommand(logged, reply));
        n1.executedCount++;
        require(
                result.isRecorded() || CommandRules.isAlwaysInvalid(nBuckets, command),
                Property.EXACTLY_ONCE,
                () -> Text.of("config.reply-not-recorded", description)
                        .breaking(reply.getError() == ErrorCode.OK ? "3B.2" : "3B.12"));
        Config before = versions.getLast();
        Optional<Text> whyInvalid = isCommand && bucketsOfReceiver != nBuckets
                ? Optional.of(Text.of("config.count-is-fixed", nBuckets))
                : CommandRules.whyInvalid(before, command);
        if (whyInvalid.isPresent()) {
            expectRefused(description, whyInvalid.get(), reply, isCommand ? bucketsOfReceiver : nBuckets);
        } else {
            expectNewVersion(command, description, reply);
        }
        expectLatest(n1, Text.of("config.wrong-after-command", n1.name, description));
    }

    /** A wrong number of buckets: the smallest possible one in some runs, and a larger one in the others. */
    private int otherBucketCount() {
        return nBuckets > 1 && nBuckets % 2 == 1 ? 1 : nBuckets + 1;
    }

    private List<Long> latestGids() {
        return List.copyOf(versions.getLast().groups().keySet());
    }

    /** The transcript leaves out the Moves that have succeeded. */
    private void moveUntil(int version) {
        List<Long> gids = latestGids();
        if (gids.isEmpty()) {
            return;
        }
        Consumer<Text> summary = recordPreliminary(Text.of("config.executes-moves", n1.name));
        while (versions.size() <= version) {
            Pick next = new Pick(versions.size());
            change(ConfigCommands.move(next.below(nBuckets), next.from(gids)), nBuckets);
            sentences().removeLast();
        }
        summary.accept(Text.of("config.executed-moves", n1.name, version));
    }

    /** Rules 3C.4 and 3C.5: a server must stop if the first command has a different number of buckets. */
    private void expectStop(ConfigCommand command, Text description) {
        Server server = new Server("n3");
        try {
            server.execute(command);
        } catch (WrongNumberOfBucketsException e) {
            record(Text.of("config.stops", nBuckets, description));
            return;
        }
        throw new Violation(
                Property.CONFIG_HISTORY, Text.of("config.continued-after-first-command", nBuckets, description));
    }

    private void expectRefused(Text description, Text why, ConfigReply reply, int bucketsOfReceiver) {
        String key = bucketsOfReceiver == nBuckets ? "config.not-refused" : "config.not-refused-for-count";
        require(
                reply.getError() == ErrorCode.REFUSED && !reply.getMessage().isBlank(),
                Property.PROTOCOL,
                Property.CONFIG_HISTORY,
                () -> Text.of(key, description, why, describe(reply)));
        require(
                bucketsOfReceiver == nBuckets
                        || (reply.getMessage().contains(Integer.toString(nBuckets))
                                && reply.getMessage().contains(Integer.toString(bucketsOfReceiver))),
                Property.PROTOCOL,
                Property.CONFIG_HISTORY,
                () -> Text.of("config.reason-without-counts", nBuckets, bucketsOfReceiver, reply.getMessage()));
    }

    private void expectNewVersion(ConfigCommand command, Text description, ConfigReply reply) {
        long version = versions.size();
        require(
                reply.getError() == ErrorCode.OK,
                Property.PROTOCOL,
                () -> Text.of("config.no-new-version", description, version, describe(reply))
                        .breaking(rulesOfRefusal(command)));
        require(
                reply.getVersion() == version,
                Property.CONFIG_HISTORY,
                () -> VersionRules.of(hasReloaded)
                        .ofNumber(Text.of("config.wrong-new-version", description, version, describe(reply))));
        Config after = ConfigReplies.configIn(n1.query(ConfigCommands.LATEST));
        require(
                after.version() == version,
                Property.CONFIG_HISTORY,
                () -> Text.of("config.reply-and-latest-differ", description, version, after.version()));
        TransitionChecker.check(versions, command, after);
        versions.add(after);
    }

    /** The rules that the refusal of a valid command breaks. The server may have judged it by an earlier version. */
    private String[] rulesOfRefusal(ConfigCommand command) {
        if (hasReloaded) {
            return new String[] {"3B.10", "3C.2"};
        }
        boolean joinsAgain = command.hasJoin()
                && versions.stream()
                        .anyMatch(earlier ->
                                CommandRules.whyInvalid(earlier, command).isPresent());
        return joinsAgain ? new String[] {"3B.9", "3B.10"} : new String[] {"3B.10"};
    }

    /**
     * n2 executes the next {@code count} commands of the log. Its replies must be those of n1, because replies become
     * part of the replicated state.
     */
    private void catchUp(int count) {
        for (int i = 0; i < count && n2.executedCount < n1.executedCount; i++) {
            ExecutedCommand next = log.get(n2.executedCount);
            ConfigReply reply = parse(n2.execute(next.command()).reply());
            n2.executedCount++;
            record(Text.of("config.executes-too", n2.name, CommandRules.describe(next.command())));
            require(
                    reply.equals(next.reply()),
                    Property.DETERMINISM,
                    () -> Text.of(
                                    "config.replies-differ",
                                    describe(reply),
                                    CommandRules.describe(next.command()),
                                    describe(next.reply()))
                            .breaking(hasReloaded ? "3C.2" : "3B.1"));
        }
        if (n2.executedCount == n1.executedCount) {
            expectLatest(n2, Text.of("config.wrong-after-catch-up", n2.name));
        }
    }

    // ==== Queries ====================================================================================================

    /** Checks the latest configuration of a server, unless the server lags. */
    private void expectLatest(Server server, Text cause) {
        if (server.executedCount < n1.executedCount) {
            return;
        }
        Config latest = versions.getLast();
        ConfigReply reply = server.query(ConfigCommands.LATEST);
        require(
                reply.hasConfig() && ConfigReplies.configIn(reply).equals(latest),
                server == n1 ? Property.CONFIG_HISTORY : Property.DETERMINISM,
                server == n1 ? Property.DETERMINISM : Property.CONFIG_HISTORY,
                () -> Text.sentences(cause, Text.of("config.wrong-latest", ConfigJson.write(latest), describe(reply))));
    }

    /** Queries a version and checks the reply. */
    private void query(Server server, long version) {
        ConfigReply reply = server.query(version);
        boolean exists = version >= -1 && version < versions.size();
        if (exists) {
            Config expected = versions.get(version == -1 ? versions.size() - 1 : (int) version);
            require(
                    reply.hasConfig() && ConfigReplies.configIn(reply).equals(expected),
                    Property.CONFIG_HISTORY,
                    () -> VersionRules.of(queriesAllVersions)
                            .ofQuery(
                                    version,
                                    Text.of(
                                            "config.wrong-version-content",
                                            expected.version(),
                                            ConfigJson.write(expected),
                                            server.name,
                                            describe(reply))));
        } else {
            require(
                    reply.getError() == ErrorCode.NO_SUCH_VERSION
                            || (version < -1 && reply.getError() == ErrorCode.REFUSED),
                    Property.CONFIG_HISTORY,
                    () -> Text.of("config.missing-version-returned", version, server.name, describe(reply)));
        }
    }

    private void checkAllVersions() {
        catchUp(log.size());
        if (queriesAllVersions) {
            for (int version = 0; version <= versions.size(); version++) {
                query(n1, version);
                query(n2, version);
            }
            execute(new ConfigStep.Restart(Pick.FIRST));
        }
    }

    static Text describe(ConfigReply reply) {
        if (reply.hasConfig()) {
            return Text.verbatim(ConfigJson.write(ConfigReplies.configIn(reply)));
        }
        return reply.getError() == ErrorCode.OK
                ? Text.of("config.version", reply.getVersion())
                : Text.verbatim(
                        reply.getError() + (reply.getMessage().isEmpty() ? "" : " (" + reply.getMessage() + ")"));
    }

    private static ConfigReply parse(ByteString reply) {
        try {
            return ConfigReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(Property.PROTOCOL, Text.of("config.undecodable-reply", FieldText.describe(reply)));
        }
    }
}

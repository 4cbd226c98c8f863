// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.campaign.ConfigCommandGenerator;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.check.config.ConfigHistoryChecker;
import io.multiraft.grader.check.config.ConfigReplies;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A run of a model-based test: a random sequence of commands, queries, restarts and snapshots. Two config servers,
 * {@code n1} and {@code n2}, execute the same log, but n2 lags. Each new version is compared with {@link CommandRules}.
 * In step 3C, all versions are queried on both servers at the end.
 */
final class ConfigModelTest extends ModelBasedTest<ConfigStep> {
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
            state = newState;
            application.stateReplaced(state);
        }

        /** Queries a version with {@code read} and {@code execute}, which must return the same reply. */
        ConfigReply query(long version) {
            ConfigCommand query = withBucketCount(ConfigCommands.query(version), nBuckets);
            ConfigReply executedReply = parse(execute(query).reply());
            ConfigReply read = parse(application.read(query, state));
            Violation.unless(
                    read.equals(executedReply),
                    Property.PROTOCOL,
                    () -> "The methods read and execute of " + name + " must return the same reply to "
                            + CommandRules.describe(query) + ", but read returned " + describe(read)
                            + " and execute returned " + describe(executedReply));
            return read;
        }
    }

    private final ConfigTrial trial;
    private final boolean queriesAllVersions;
    private final int nBuckets;
    private final ConfigCommandGenerator generator;
    private final List<ExecutedCommand> log = new ArrayList<>();
    private final List<Config> versions = new ArrayList<>();
    private Optional<Integer> fixedBucketCount = Optional.empty();
    private Server n1;
    private Server n2;

    private ConfigModelTest(ConfigTrial trial, ConfigTestProfile profile) {
        this.trial = trial;
        this.queriesAllVersions = profile != ConfigTestProfile.COMMANDS;
        SimRandom random = trial.random();
        this.nBuckets = 1 + random.nextInt(12);
        this.generator = new ConfigCommandGenerator(nBuckets, random.nextBoolean() ? 0 : 5_000_000_000L, 6);
    }

    /** Random steps of {@code profile}, generated from the seed of {@code trial}. */
    static RandomSteps<ConfigStep> random(ConfigTrial trial, ConfigTestProfile profile) {
        return new RandomSteps<>(profile.drawSteps(trial.seed()), () -> new ConfigModelTest(trial, profile));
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
                    Property.CONFIG_HISTORY,
                    "A server with " + nBuckets + " buckets has stopped (" + e.getMessage()
                            + "), although the first Join, Leave or Move does not contain another number of buckets");
        }
    }

    private void execute(ConfigStep step) {
        long latest = versions.size() - 1L;
        if (step instanceof ConfigStep.Change change) {
            change(generator.randomChange(change.random().get()), nBuckets + (change.hasOtherBucketCount() ? 1 : 0));
        } else if (step instanceof ConfigStep.Repeat repeat) {
            if (!log.isEmpty()) {
                change(repeat.command().from(log).command(), nBuckets);
            }
        } else if (step instanceof ConfigStep.QueryExisting query) {
            query(n1, queriesAllVersions ? query.version().below(versions.size()) : latest);
        } else if (step instanceof ConfigStep.QueryAfterLatest query) {
            query(n1, latest + query.distance());
        } else if (step instanceof ConfigStep.QueryNumber query) {
            query(n1, query.version());
        } else if (step instanceof ConfigStep.QueryWithOtherBucketCount) {
            record("n1 executes a Query, received by a server with " + (nBuckets + 1) + " buckets.");
            n1.execute(withBucketCount(ConfigCommands.query(ConfigCommands.LATEST), nBuckets + 1));
        } else if (step instanceof ConfigStep.CatchUp catchUp) {
            catchUp(catchUp.commands());
        } else if (step instanceof ConfigStep.Restart restart) {
            Server server = restart.server().from(List.of(n1, n2));
            record(server.name + " restarts.");
            server.restart(server.state.snapshot());
            expectLatest(server, "has restarted");
        } else if (step instanceof ConfigStep.InstallSnapshot) {
            record("n2 installs a snapshot of n1.");
            n2.install(n1.state.snapshot());
            n2.executedCount = n1.executedCount;
            expectLatest(n2, "has installed a snapshot");
        } else {
            throw new IllegalArgumentException("unknown step: " + step);
        }
    }

    // ==== Changes ====================================================================================================

    /** The command as it is in the log: the receiving server adds its number of buckets. */
    private static ConfigCommand withBucketCount(ConfigCommand command, int bucketsOfReceiver) {
        return command.toBuilder().setNBuckets(bucketsOfReceiver).build();
    }

    private void change(ConfigCommand command, int bucketsOfReceiver) {
        ConfigCommand logged = withBucketCount(command, bucketsOfReceiver);
        String description = CommandRules.describe(command)
                + (bucketsOfReceiver == nBuckets
                        ? ""
                        : " (received by a server with " + bucketsOfReceiver + " buckets)");
        boolean isCommand = command.getCommandCase() != ConfigCommand.CommandCase.COMMAND_NOT_SET;
        if (isCommand && fixedBucketCount.orElse(bucketsOfReceiver) != nBuckets) {
            expectStop(logged, description);
            return;
        }
        fixedBucketCount = isCommand ? Optional.of(nBuckets) : fixedBucketCount;
        ExecutionResult result = n1.execute(logged);
        ConfigReply reply = parse(result.reply());
        record("n1 executes " + description + " and replies " + describe(reply) + ".");
        log.add(new ExecutedCommand(logged, reply));
        n1.executedCount++;
        Violation.unless(
                result.isRecorded() || !isCommand,
                Property.EXACTLY_ONCE,
                () -> "The reply to " + description + " must be recorded in the client's session, but is not");
        Config before = versions.get(versions.size() - 1);
        Optional<String> whyInvalid = isCommand && bucketsOfReceiver != nBuckets
                ? Optional.of("the number of buckets has been fixed at " + nBuckets)
                : CommandRules.whyInvalid(before, command);
        if (whyInvalid.isPresent()) {
            expectRefused(description, whyInvalid.get(), reply, isCommand ? bucketsOfReceiver : nBuckets);
        } else {
            expectNewVersion(command, description, reply, before);
        }
        expectLatest(n1, "has executed " + description);
    }

    /** Rules 4 and 6 of step 3C: a server must stop if the first command has a different number of buckets. */
    private void expectStop(ConfigCommand command, String description) {
        Server server = new Server("another server");
        try {
            server.execute(command);
        } catch (WrongNumberOfBucketsException e) {
            record("A server with " + nBuckets + " buckets stops, because the first command is " + description + ".");
            return;
        }
        throw new Violation(
                Property.CONFIG_HISTORY,
                "A server with " + nBuckets + " buckets must stop with a WrongNumberOfBucketsException if the first"
                        + " command is " + description + ", but it continued");
    }

    private void expectRefused(String description, String why, ConfigReply reply, int bucketsOfReceiver) {
        Violation.unless(
                reply.getError() == ErrorCode.REFUSED && !reply.getMessage().isBlank(),
                Property.PROTOCOL,
                Property.CONFIG_HISTORY,
                () -> description + " is invalid, because " + why
                        + ". It must be refused with a reason, but the reply is " + describe(reply));
        Violation.unless(
                bucketsOfReceiver == nBuckets
                        || (reply.getMessage().contains(Integer.toString(nBuckets))
                                && reply.getMessage().contains(Integer.toString(bucketsOfReceiver))),
                Property.CONFIG_HISTORY,
                () -> "The reason must contain both numbers of buckets, " + nBuckets + " and " + bucketsOfReceiver
                        + ", but it is: " + reply.getMessage());
    }

    private void expectNewVersion(ConfigCommand command, String description, ConfigReply reply, Config before) {
        long version = versions.size();
        Violation.unless(
                reply.getError() == ErrorCode.OK && reply.getVersion() == version,
                reply.getError() == ErrorCode.OK ? Property.CONFIG_HISTORY : Property.PROTOCOL,
                () -> description + " is valid and must create version " + version + ", but the reply is "
                        + describe(reply));
        Config after = ConfigReplies.configIn(n1.query(ConfigCommands.LATEST));
        ConfigHistoryChecker.checkTransition(before, command, after);
        Violation.unless(
                after.version() == version,
                Property.CONFIG_HISTORY,
                () -> description + " has returned version " + version
                        + ", but the latest configuration has the version " + after.version());
        versions.add(after);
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
            record("n2 executes " + CommandRules.describe(next.command()) + ", too.");
            Violation.unless(
                    reply.equals(next.reply()),
                    Property.DETERMINISM,
                    () -> "n2 replies " + describe(reply) + " to " + CommandRules.describe(next.command())
                            + ", but the reply of n1 was " + describe(next.reply()));
        }
        if (n2.executedCount == n1.executedCount) {
            expectLatest(n2, "has executed the same commands as n1");
        }
    }

    // ==== Queries ====================================================================================================

    /** Checks the latest configuration of a server, unless the server lags. */
    private void expectLatest(Server server, String event) {
        if (server.executedCount < n1.executedCount) {
            return;
        }
        Config latest = versions.get(versions.size() - 1);
        ConfigReply reply = server.query(ConfigCommands.LATEST);
        Violation.unless(
                reply.hasConfig() && ConfigReplies.configIn(reply).equals(latest),
                server == n1 ? Property.CONFIG_HISTORY : Property.DETERMINISM,
                server == n1 ? Property.DETERMINISM : Property.CONFIG_HISTORY,
                () -> server.name + " " + event + ". Then the latest configuration must be " + ConfigJson.write(latest)
                        + ", but is " + describe(reply));
    }

    /** Queries a version and checks the reply (rule 6 of step 3B, and rule 1 of step 3C). */
    private void query(Server server, long version) {
        ConfigReply reply = server.query(version);
        boolean exists = version >= -1 && version < versions.size();
        if (exists) {
            Config expected = versions.get(version == -1 ? versions.size() - 1 : (int) version);
            Violation.unless(
                    reply.hasConfig() && ConfigReplies.configIn(reply).equals(expected),
                    Property.CONFIG_HISTORY,
                    () -> "Version " + expected.version() + " is " + ConfigJson.write(expected) + ", but " + server.name
                            + " returns " + describe(reply));
        } else {
            Violation.unless(
                    reply.getError() == ErrorCode.NO_SUCH_VERSION
                            || (version < -1 && reply.getError() == ErrorCode.REFUSED),
                    Property.CONFIG_HISTORY,
                    () -> "There is no version " + version + ", but " + server.name + " returns " + describe(reply));
        }
    }

    private void checkAllVersions() {
        catchUp(log.size());
        if (queriesAllVersions) {
            for (int version = 0; version <= versions.size(); version++) {
                query(n1, version);
                query(n2, version);
            }
        }
    }

    private static String describe(ConfigReply reply) {
        if (reply.hasConfig()) {
            return ConfigJson.write(ConfigReplies.configIn(reply));
        }
        return reply.getError() == ErrorCode.OK
                ? "version " + reply.getVersion()
                : reply.getError() + (reply.getMessage().isEmpty() ? "" : " (" + reply.getMessage() + ")");
    }

    private static ConfigReply parse(ByteString reply) {
        try {
            return ConfigReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(Property.PROTOCOL, "The reply is not an encoded ConfigReply: " + reply);
        }
    }
}

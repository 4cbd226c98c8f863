// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.check.config.ConfigReplies;
import io.multiraft.grader.check.config.VersionRules;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab3.harness.MeasuredState;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.service.Application;

/** The application of a config server. Tests call it directly, without a replicated service, a network or a log. */
final class ApplicationUnderTest {
    private final ConfigTrial trial;
    private final Application<ConfigCommand> application;
    private final int nBuckets;
    private MeasuredState state;

    /** How the server got its state, as the beginning of a message. */
    private Text situation = Text.EMPTY;

    private ApplicationUnderTest(ConfigTrial trial, int nBuckets, MeasuredState state) {
        this.trial = trial;
        this.application = trial.application(nBuckets);
        this.nBuckets = nBuckets;
        this.state = state;
        application.stateReplaced(state);
    }

    /** Creates the application of a new server. */
    static ApplicationUnderTest withEmptyState(ConfigTrial trial, int nBuckets) {
        return new ApplicationUnderTest(trial, nBuckets, new MeasuredState());
    }

    /** Creates the application of a server that starts with a copy of this state, as after a restart. */
    ApplicationUnderTest restartedWith(int buckets) {
        ApplicationUnderTest restarted = new ApplicationUnderTest(trial, buckets, state.snapshot());
        restarted.situation = Text.of("config.server-restarted");
        return restarted;
    }

    /** Replaces the state by a snapshot of {@code other}. */
    void installSnapshotOf(ApplicationUnderTest other) {
        state = other.state.snapshot();
        situation = Text.of("config.server-installed-snapshot");
        application.stateReplaced(state);
    }

    long bytesRead() {
        return state.bytesRead();
    }

    long bytesWritten() {
        return state.bytesWritten();
    }

    /** Executes a command that was received by a server with as many buckets as this one. */
    ConfigReply execute(ConfigCommand command) {
        return execute(command, nBuckets);
    }

    /** Executes a command that was received by a server with {@code bucketsOfReceiver} buckets. */
    ConfigReply execute(ConfigCommand command, int bucketsOfReceiver) {
        return execute(
                command.toBuilder().setNBuckets(bucketsOfReceiver).build().toByteString());
    }

    /** Executes an encoded command. The bytes need not be a {@link ConfigCommand}. */
    ConfigReply execute(ByteString command) {
        return parse(application.execute(application.decode(command), state).reply());
    }

    /** Executes a valid change of the configuration, and returns the version that it creates. */
    long change(ConfigCommand command) {
        ConfigReply reply = execute(command);
        require(
                reply.getError() == ErrorCode.OK,
                Property.PROTOCOL,
                () -> Text.of("config.valid-command-rejected", reply.getError(), reply.getMessage())
                        .breaking(situation.isEmpty() ? new String[] {"3B.10"} : new String[] {"3B.10", "3C.2"}));
        return reply.getVersion();
    }

    /** Queries a version that exists, both with {@code read} and with {@code execute}. */
    Config query(long version) {
        ConfigReply readReply = parse(application.read(ConfigCommands.query(version), state));
        ConfigReply executedReply = execute(ConfigCommands.query(version));
        require(
                readReply.equals(executedReply),
                Property.PROTOCOL,
                () -> Text.of("config.read-differs", version, FieldText.of(readReply), FieldText.of(executedReply)));
        require(
                readReply.getError() == ErrorCode.OK && readReply.hasConfig(),
                Property.CONFIG_HISTORY,
                () -> Text.sentences(
                        situation,
                        VersionRules.of(version != ConfigCommands.LATEST || !situation.isEmpty())
                                .ofQuery(
                                        version,
                                        Text.of(
                                                "config.version-not-returned",
                                                CommandRules.describeVersion(version),
                                                FieldText.of(readReply)))));
        return ConfigReplies.configIn(readReply);
    }

    /** Answers a query without the log. */
    ConfigReply read(ConfigCommand query) {
        return parse(application.read(query, state));
    }

    Config latest() {
        return query(ConfigCommands.LATEST);
    }

    private static ConfigReply parse(ByteString reply) {
        try {
            return ConfigReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(Property.PROTOCOL, Text.of("config.undecodable-result", FieldText.describe(reply)));
        }
    }
}

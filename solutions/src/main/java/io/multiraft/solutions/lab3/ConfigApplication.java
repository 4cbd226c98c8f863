// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigChange;
import io.multiraft.config.ConfigChange.NewVersion;
import io.multiraft.config.ConfigChange.Refused;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigReplies;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigCommand.CommandCase;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.Query;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;

/**
 * The application that the config server replicates. Join, Leave and Move create a new version of the configuration;
 * Query returns any version.
 */
final class ConfigApplication implements Application<ConfigCommand> {
    private final ConfigRules rules;
    private final ConfigHistory history;

    /** The latest version, cached so that it does not have to be decoded for each command. */
    private Config latest;

    ConfigApplication(int nBuckets, ConfigRules rules) {
        this.rules = rules;
        this.history = new ConfigHistory(nBuckets);
        this.latest = Config.initial(nBuckets);
    }

    /** Decodes a command. Invalid bytes become an empty command, which is refused. */
    @Override
    public ConfigCommand decode(ByteString command) {
        try {
            return ConfigCommand.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            return ConfigCommand.getDefaultInstance();
        }
    }

    @Override
    public ExecutionResult execute(ConfigCommand command, State state) {
        // region 3B: execute a query; pass others to executeChange
        if (command.hasQuery()) {
            // a query can be executed again, so its reply, which can be large, does not have to be in the session
            return ExecutionResult.notRecorded(query(command.getQuery(), state).toByteString());
        }
        // a refusal is recorded too: a delayed duplicate must not be executed after the client was told of the refusal
        return ExecutionResult.recorded(executeChange(command, state).toByteString());
        // endregion
    }

    @Override
    public ByteString read(ConfigCommand command, StateReader state) {
        // region 3B: execute the query and return the reply
        ConfigReply reply = command.hasQuery()
                ? query(command.getQuery(), state)
                : ConfigReplies.refused("only a query can be answered without the log");
        return reply.toByteString();
        // endregion
    }

    /** Reloads what this object caches, after a start or a snapshot. */
    @Override
    public void stateReplaced(StateReader state) {
        // region 3C (empty in the skeleton)
        latest = history.latest(state);
        // endregion
    }

    /** Finds the configuration with the number {@code version}, which can be {@link ConfigCommands#LATEST}. */
    Optional<Config> find(long version, StateReader state) {
        // region 3B: return this version of the configuration, if it exists
        return version == ConfigCommands.LATEST || version == latest.version()
                ? Optional.of(latest)
                : history.find(version, state);
        // endregion
    }

    // region 3B
    private static final String INVALID_COMMAND = "this is not a command of the config server";

    private ConfigReply query(Query query, StateReader state) {
        return find(query.getVersion(), state).map(ConfigReplies::found).orElseGet(ConfigReplies::noSuchVersion);
    }
    // endregion

    /** Executes any command other than a Query. */
    private ConfigReply executeChange(ConfigCommand command, State state) {
        // region 3B: create the next version, or refuse the command
        if (command.getCommandCase() == CommandCase.COMMAND_NOT_SET) {
            return ConfigReplies.refused(INVALID_COMMAND);
        }
        Optional<String> refusal = history.checkBucketCount(command.getNBuckets(), state);
        if (refusal.isPresent()) {
            return ConfigReplies.refused(refusal.get());
        }
        ConfigChange change = applyRules(command);
        if (change instanceof Refused refused) {
            return ConfigReplies.refused(refused.reason());
        }
        if (change instanceof NewVersion accepted) {
            latest = accepted.config();
            history.add(latest, state);
        }
        return ConfigReplies.changed(latest.version());
        // endregion
    }

    // region 3B
    private ConfigChange applyRules(ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN -> rules.join(latest, command.getJoin());
            case LEAVE -> rules.leave(latest, command.getLeave());
            case MOVE -> rules.move(latest, command.getMove());
            case QUERY, COMMAND_NOT_SET -> new Refused(INVALID_COMMAND);
        };
    }
    // endregion
}

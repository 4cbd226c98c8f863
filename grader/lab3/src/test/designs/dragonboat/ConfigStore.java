// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigChange;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigReplies;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;

/** Executes the commands of the config server. It caches nothing, and reads the state for each command. */
final class ConfigStore implements Application<ConfigCommand> {
    private final int nBuckets;
    private final Membership membership;
    private final ConfigHistory history;

    ConfigStore(int nBuckets, Rebalancer rebalancer) {
        this.nBuckets = nBuckets;
        this.membership = new Membership(rebalancer);
        this.history = new ConfigHistory(nBuckets);
    }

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
        return switch (command.getCommandCase()) {
            case QUERY -> ExecutionResult.notRecorded(read(command, state));
            case JOIN, LEAVE, MOVE ->
                ExecutionResult.recorded(update(command, state).toByteString());
            default ->
                ExecutionResult.recorded(
                        ConfigReplies.refused("the command is unknown").toByteString());
        };
    }

    @Override
    public ByteString read(ConfigCommand command, StateReader state) {
        if (!command.hasQuery()) {
            return ConfigReplies.refused("the command is not a Query").toByteString();
        }
        long version = command.getQuery().getVersion();
        Optional<Config> config =
                version == ConfigCommands.LATEST ? Optional.of(history.latest(state)) : history.find(state, version);
        return config.map(ConfigReplies::found)
                .orElseGet(ConfigReplies::noSuchVersion)
                .toByteString();
    }

    @Override
    public void stateReplaced(StateReader state) {
        checkBucketCount(state);
    }

    private ConfigReply update(ConfigCommand command, State state) {
        if (command.getNBuckets() != 0 && history.bucketCount(state).isEmpty()) {
            history.saveBucketCount(state, command.getNBuckets());
        }
        checkBucketCount(state);
        if (command.getNBuckets() != nBuckets) {
            return ConfigReplies.refused(
                    "the command is for " + command.getNBuckets() + " buckets, but the cluster has " + nBuckets);
        }
        ConfigChange change = membership.handleChange(history.latest(state), command);
        if (change instanceof ConfigChange.NewVersion accepted) {
            history.append(state, accepted.config());
            return ConfigReplies.changed(accepted.config().version());
        }
        return ConfigReplies.refused(((ConfigChange.Refused) change).reason());
    }

    private void checkBucketCount(StateReader state) {
        history.bucketCount(state).filter(stored -> stored != nBuckets).ifPresent(stored -> {
            throw new WrongNumberOfBucketsException(stored, nBuckets);
        });
    }
}

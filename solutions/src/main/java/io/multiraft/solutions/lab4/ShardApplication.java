// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.record.GroupCommand;

/**
 * The application that a group replicates. The log contains the commands of clients and all changes of the group's
 * buckets.
 */
final class ShardApplication implements Application<GroupCommand> {
    private static final ByteString WRONG_GROUP =
            KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();

    private final GroupState group;
    private final Application<KvCommand> store;

    ShardApplication(GroupState group, Application<KvCommand> store) {
        this.group = group;
        this.store = store;
    }

    @Override
    public GroupCommand decode(ByteString command) {
        return GroupCommands.decode(command);
    }

    @Override
    public ExecutionResult execute(GroupCommand command, State state) {
        // region 4A: execute a command from the group's log
        // Rule 4A.4: the log decides for all servers whether a client's command comes before the loss of its bucket.
        switch (command.getCommandCase()) {
            case CLIENT -> {
                return executeInBucket(command.getClient(), state);
            }
            case CONFIG -> adopt(ConfigEncoding.decode(command.getConfig()), state);
            case INSTALL -> group.install(command.getInstall(), state);
            case DELETE -> group.deleteFrozenCopy(GroupCommands.handoverOf(command.getDelete()), state);
            case CONFIRM_DELETION ->
                group.confirmDeletion(GroupCommands.handoverOf(command.getConfirmDeletion()), state);
            case NO_OP, COMMAND_NOT_SET -> {}
        }
        // only the commands of clients have sessions, so it does not matter whether the reply is recorded
        return ExecutionResult.recorded(ByteString.EMPTY);
        // endregion
    }

    @Override
    public ByteString read(GroupCommand command, StateReader state) {
        // region 4A: execute a Get if the group serves the bucket
        KvCommand get = command.getClient();
        int bucket = group.bucketOf(get.getKey());
        return group.serves(bucket) ? store.read(get, new BucketReader(state, bucket)) : WRONG_GROUP;
        // endregion
    }

    /** A client has one session for each bucket. The sessions are transferred with the bucket. */
    @Override
    public long sessionScope(GroupCommand command) {
        // region 4A: return the bucket of the command's key
        // Rule 4A.7: the new owner of a bucket must recognise the retries of exactly this bucket's commands.
        return group.bucketOf(command.getClient().getKey());
        // endregion
    }

    @Override
    public void stateReplaced(StateReader state) {
        group.load(state);
    }

    /** Ownership is checked when the command is applied, because an entry before it may have given the bucket away. */
    private ExecutionResult executeInBucket(KvCommand command, State state) {
        // region 4A: execute a client's command if the group serves the bucket
        int bucket = group.bucketOf(command.getKey());
        return group.serves(bucket)
                ? store.execute(command, new BucketView(state, bucket))
                : ExecutionResult.notRecorded(WRONG_GROUP); // rule 4A.6: the client will retry this command
        // endregion
    }

    // region 4A
    private void adopt(Config next, State state) {
        if (group.accepts(next)) {
            group.adopt(next, state);
        }
    }
    // endregion
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.record.HandoverRecord;
import io.multiraft.shard.record.NoOp;
import io.multiraft.shard.rpc.Chunk;

/** Encodes and decodes the commands in a group's log. */
public final class GroupCommands {
    private GroupCommands() {}

    /** A command of a client. Only these commands belong to a session. */
    public static ByteString clientCommand(KvCommand command) {
        return GroupCommand.newBuilder().setClient(command).build().toByteString();
    }

    /** A command that adopts {@code config} as the current configuration. */
    public static ByteString adoptConfig(Config config) {
        return GroupCommand.newBuilder()
                .setConfig(ConfigEncoding.encode(config))
                .build()
                .toByteString();
    }

    /** A command that installs a chunk, which was received from the previous owner of the bucket. */
    public static ByteString installChunk(Chunk chunk) {
        return GroupCommand.newBuilder().setInstall(chunk).build().toByteString();
    }

    /** A command that deletes the frozen copy that was kept for {@code handover}. */
    public static ByteString deleteFrozenCopy(Handover handover) {
        return GroupCommand.newBuilder().setDelete(recordOf(handover)).build().toByteString();
    }

    /** A command that records that the previous owner has deleted its frozen copy. */
    public static ByteString confirmDeletion(Handover handover) {
        return GroupCommand.newBuilder()
                .setConfirmDeletion(recordOf(handover))
                .build()
                .toByteString();
    }

    /** A command that changes nothing. When it is committed, all entries before it are committed too. */
    public static ByteString noOp() {
        return GroupCommand.newBuilder()
                .setNoOp(NoOp.getDefaultInstance())
                .build()
                .toByteString();
    }

    /**
     * Decodes a command.
     *
     * @throws IllegalStateException if {@code bytes} are not an encoded command
     */
    public static GroupCommand decode(ByteString bytes) {
        try {
            return GroupCommand.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "the log contains an invalid group command: " + TextFormat.escapeBytes(bytes), e);
        }
    }

    /** Decodes the handover that a command contains. */
    public static Handover handoverOf(HandoverRecord stored) {
        return new Handover(stored.getBucket(), stored.getVersion());
    }

    private static HandoverRecord recordOf(Handover handover) {
        return HandoverRecord.newBuilder()
                .setBucket(handover.bucket())
                .setVersion(handover.version())
                .build();
    }
}

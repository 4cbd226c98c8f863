// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.GroupRequests;
import io.multiraft.grader.sim.Message;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.Optional;

/** Reads the Pull, Push and Delete messages that groups exchange, and names the methods that clients call. */
public final class HandoverMessages {
    /** The full name of the method with which a client sends a command to a group. */
    public static final String COMMAND_METHOD =
            ShardKvServiceGrpc.getDoCommandMethod().getFullMethodName();

    /** The same for the config servers. */
    public static final String CONFIG_METHOD =
            ConfigServiceGrpc.getDoCommandMethod().getFullMethodName();

    private HandoverMessages() {}

    /** The handover that a Pull, Push or Delete request is about. */
    public static Handover handoverOf(Message request) {
        Awaited.Handover named = GroupRequests.handoverOf(request).orElseThrow();
        return new Handover(named.bucket(), named.version());
    }

    /** The handover that a chunk belongs to. */
    public static Handover handoverOf(Chunk chunk) {
        return new Handover(chunk.getBucket(), chunk.getVersion());
    }

    /** The chunk in a Push request, or in a Pull reply with any error code; empty for other messages. */
    public static Optional<Chunk> chunkIn(Message message) {
        if (message.methodName().equals("Pull") && message.isReply()) {
            return Optional.of(message.parse(PullReply.parser()).getChunk());
        } else if (message.methodName().equals("Push") && !message.isReply()) {
            return Optional.of(message.parse(PushRequest.parser()).getChunk());
        }
        return Optional.empty();
    }

    /** The chunk that a new owner may install: that of a Push request, or of a Pull reply with the error code OK. */
    public static Optional<Chunk> validChunkIn(Message message) {
        return chunkIn(message).filter(chunk -> !message.isReply() || errorOf(message) == TransferError.OK);
    }

    /** The error code in the reply to a Pull, Push or Delete request. */
    public static TransferError errorOf(Message reply) {
        return switch (reply.methodName()) {
            case "Pull" -> reply.parse(PullReply.parser()).getError();
            case "Push" -> reply.parse(PushReply.parser()).getError();
            default -> reply.parse(DeleteReply.parser()).getError();
        };
    }

    /** Whether {@code message} is a request with this {@code method}. */
    public static boolean isRequest(Message message, String method) {
        return !message.isReply() && message.methodName().equals(method);
    }

    /** Whether {@code message} is the reply OK to a request with this {@code method}. */
    public static boolean isOkReply(Message message, String method) {
        return message.isReply() && message.methodName().equals(method) && errorOf(message) == TransferError.OK;
    }
}

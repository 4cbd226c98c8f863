// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.shard.HandoverMessages;
import io.multiraft.grader.sim.Message;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;
import java.util.Optional;

/** A request of the sharded store, perhaps with its reply. */
record Rpc(Address caller, Address callee, MessageLite request, Optional<MessageLite> reply) {
    private static final List<MethodDescriptor<? extends MessageLite, ? extends MessageLite>> METHODS = List.of(
            ShardKvServiceGrpc.getDoCommandMethod(),
            ShardKvServiceGrpc.getPullMethod(),
            ShardKvServiceGrpc.getPushMethod(),
            ShardKvServiceGrpc.getDeleteMethod(),
            ConfigServiceGrpc.getDoCommandMethod());

    /** Empty for other methods, such as those of Raft, and for bytes that are no such message. */
    static Optional<Rpc> parse(
            Address caller, Address callee, String method, ByteString request, Optional<ByteString> reply) {
        try {
            return METHODS.stream()
                    .filter(known -> known.getFullMethodName().equals(method))
                    .findFirst()
                    .map(known -> new Rpc(
                            caller,
                            callee,
                            known.parseRequest(request.newInput()),
                            reply.map(bytes -> known.parseResponse(bytes.newInput()))));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    static Optional<Rpc> parse(Message request, Optional<ByteString> reply) {
        return parse(request.from(), request.to(), request.method(), request.payload(), reply);
    }

    /** Whether a server only passes the request on within its group. */
    boolean isForwarded() {
        return ConfigHistory.gidOf(caller) != 0 && ConfigHistory.gidOf(caller) == ConfigHistory.gidOf(callee);
    }

    /** Empty unless the method is Pull, Push or Delete. */
    Optional<Handover> handover() {
        if (request instanceof PullRequest pull) {
            return Optional.of(new Handover(pull.getBucket(), pull.getVersion()));
        } else if (request instanceof DeleteRequest delete) {
            return Optional.of(new Handover(delete.getBucket(), delete.getVersion()));
        }
        return chunk().map(HandoverMessages::handoverOf);
    }

    /** The name of the method of a handover. */
    String name() {
        return request.getClass().getSimpleName().replace("Request", "");
    }

    /** What a request of a handover is sent for. */
    Awaited.Handover purpose() {
        return new Awaited.Handover(
                name(),
                handover().orElseThrow().bucket(),
                handover().orElseThrow().version());
    }

    /** The reply to a request of a handover. */
    TransferError error() {
        MessageLite content = reply.orElseThrow();
        if (content instanceof PullReply pull) {
            return pull.getError();
        }
        return content instanceof PushReply push ? push.getError() : ((DeleteReply) content).getError();
    }

    Optional<Chunk> chunk() {
        if (reply.orElse(null) instanceof PullReply pull && pull.getError() == TransferError.OK) {
            return Optional.of(pull.getChunk());
        }
        return request instanceof PushRequest push ? Optional.of(push.getChunk()) : Optional.empty();
    }

    /** The chunk of a Push request or of a Pull reply; the reply to a Push carries none. */
    Optional<Chunk> carriedChunk() {
        return chunk().filter(chunk -> reply.isEmpty() || request instanceof PullRequest);
    }

    /** Sending the reply, if there is one, or else the request. */
    Action action() {
        return Action.sending(reply.orElse(request).toByteString());
    }
}

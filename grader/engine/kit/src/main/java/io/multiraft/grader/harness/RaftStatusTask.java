// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import java.util.function.Supplier;

/**
 * Lets the grader query the Raft status of a simulated server. It registers a task (see {@link Services#handleTask})
 * whose result is an encoded {@link StatusReply}, the format that real servers use too.
 */
public final class RaftStatusTask {

    /** Name of the task. */
    public static final String NAME = "raftStatus";

    private RaftStatusTask() {}

    /** Lets the task return what {@code status} supplies. */
    public static void register(Services services, Supplier<RaftStatus> status) {
        services.handleTask(
                NAME, (ignored, reply) -> reply.send(encode(status.get()).toByteString()));
    }

    /** Decodes the result of the task. */
    public static StatusReply decode(ByteString result) {
        try {
            return StatusReply.parseFrom(result);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not the result of the task " + NAME, e);
        }
    }

    private static StatusReply encode(RaftStatus status) {
        return StatusReply.newBuilder()
                .setRole(ServerRole.valueOf(status.role().name()))
                .setTerm(status.term())
                .setLeader(status.leader().map(Address::text).orElse(""))
                .setCommitIndex(status.commitIndex())
                .setLastApplied(status.lastApplied())
                .setFirstIndex(status.firstIndex())
                .setLastIndex(status.lastIndex())
                .build();
    }
}

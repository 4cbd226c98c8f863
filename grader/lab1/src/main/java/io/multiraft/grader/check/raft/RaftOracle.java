// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;

/**
 * Base class of the Raft oracles. The callbacks are those of an {@code Observer}, but with parsed messages. An oracle
 * overrides those that it needs, and throws a {@code Violation} if it finds one. For the frequent callbacks,
 * {@link RaftMonitor} must name the oracle.
 */
abstract class RaftOracle {
    record Candidacy(Address candidate, long term) {}

    void onBoot(SimNode node) {}

    void onCrash(SimNode node) {}

    void afterDurabilityBarrier(SimNode node) {}

    void onApplied(SimNode node, long index, ByteString command) {}

    void onReport(SimNode node, String kind, long number, Object detail) {}

    void onSent(Message message, RequestVoteRequest request) {}

    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {}

    /** An AppendEntries or InstallSnapshot request, unless the oracle overrides the callback for its type. */
    void onSentAsLeader(Message message, long term) {}

    void onSent(Message message, AppendEntriesRequest request) {
        onSentAsLeader(message, request.getTerm());
    }

    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {}

    void onSent(Message message, InstallSnapshotRequest request) {
        onSentAsLeader(message, request.getTerm());
    }

    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {}

    void onDelivered(Message message, InstallSnapshotRequest request) {}

    void onDelivered(Message message, RequestVoteRequest request, RequestVoteReply reply) {}

    void onDelivered(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {}

    void onDelivered(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {}

    /** Describes a log entry in messages. */
    static Text entry(long index, long term) {
        return Text.of("raft.entry", index, term);
    }

    /** A sentence that says that the sender of {@code reply} accepts {@code request}. */
    static Text accepted(Message reply, AppendEntriesRequest request) {
        return Text.of(
                "raft.accepts-request",
                reply.from(),
                request.getLeader(),
                request.getTerm(),
                request.getPrevLogIndex(),
                request.getPrevLogTerm());
    }
}

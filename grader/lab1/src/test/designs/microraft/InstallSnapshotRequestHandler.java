// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;

/** Collects a chunk, and installs the snapshot when it is complete. */
final class InstallSnapshotRequestHandler extends AbstractRequestHandler<InstallSnapshotRequest, InstallSnapshotReply> {

    InstallSnapshotRequestHandler(RaftNodeImpl node, InstallSnapshotRequest request) {
        super(node, request);
    }

    @Override
    InstallSnapshotReply handle() {
        if (request.getTerm() < state.term()) {
            return Replies.installSnapshot(state.term(), 0, false);
        }
        node.leaderHeartbeatReceived(request.getTerm(), new Address(request.getLeader()));
        SnapshotChunkCollector collector = node.chunkCollector();
        long index = request.getLastIncludedIndex();
        if (index <= state.commitIndex()) {
            collector.reset(0);
            return Replies.installSnapshot(state.term(), 0, true);
        }
        if (index != collector.snapshotIndex()) {
            collector.reset(index);
        }
        if (request.getOffset() == collector.nextOffset()) {
            collector.add(request.getRecordsList());
            if (request.getDone()) {
                node.installSnapshot(index, request.getLastIncludedTerm());
                return Replies.installSnapshot(state.term(), 0, true);
            }
        }
        return Replies.installSnapshot(state.term(), collector.nextOffset(), false);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;

/** Stores the entries of a leader, and follows its commit index. */
final class AppendEntriesRequestHandler extends AbstractRequestHandler<AppendEntriesRequest, AppendEntriesReply> {

    AppendEntriesRequestHandler(RaftNodeImpl node, AppendEntriesRequest request) {
        super(node, request);
    }

    @Override
    AppendEntriesReply handle() {
        if (request.getTerm() < state.term()) {
            return Replies.appendEntries(state.term(), false);
        }
        node.leaderHeartbeatReceived(request.getTerm(), new Address(request.getLeader()));
        long previousIndex = request.getPrevLogIndex();
        if (previousIndex > 0 && !state.log().contains(previousIndex, request.getPrevLogTerm())) {
            return reject(previousIndex);
        }
        appendMissingEntries();
        long commitIndex = Math.min(request.getLeaderCommit(), previousIndex + request.getEntriesCount());
        if (commitIndex > state.commitIndex()) {
            state.commitIndex(commitIndex);
            node.applyLogEntries();
        }
        return Replies.appendEntries(state.term(), true);
    }

    private AppendEntriesReply reject(long previousIndex) {
        RaftLog log = state.log();
        if (previousIndex > log.lastIndex()) {
            return Replies.appendEntriesConflict(state.term(), 0, log.lastIndex() + 1);
        }
        if (previousIndex < log.snapshotIndex()) {
            return Replies.appendEntriesConflict(state.term(), 0, log.snapshotIndex() + 1);
        }
        long conflictTerm = log.termAt(previousIndex);
        return Replies.appendEntriesConflict(state.term(), conflictTerm, log.lastIndexUpToTerm(conflictTerm - 1) + 1);
    }

    private void appendMissingEntries() {
        RaftLog log = state.log();
        List<LogEntry> entries = request.getEntriesList();
        for (int i = 0; i < entries.size(); i++) {
            long index = request.getPrevLogIndex() + 1 + i;
            if (index > log.snapshotIndex()
                    && !log.contains(index, entries.get(i).getTerm())) {
                if (index <= log.lastIndex()) {
                    log.truncateFrom(index);
                }
                log.append(entries.subList(i, entries.size()));
                return;
            }
        }
    }
}

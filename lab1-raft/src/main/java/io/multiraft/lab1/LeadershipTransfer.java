// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TodoException;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.TimeoutNowReply;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.util.Optional;

/**
 * Optional step 1F: the leader stops accepting commands, brings a follower up to date, and tells it to start an
 * election at once (Raft dissertation, §3.10).
 */
final class LeadershipTransfer {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    LeadershipTransfer(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    // ---- leader -----------------------------------------------------------------------------------------------------

    /** Begins a transfer to {@code target}, which must be another voter. */
    ChangeResult begin(Address target) {
        throw new TodoException("1F", "begin to hand the leadership over to the target");
    }

    /** The server to which this leader is handing over. During the transfer, the leader accepts no commands. */
    Optional<Address> target() {
        // TODO 1F
        return Optional.empty();
    }

    /**
     * Sends TimeoutNow if {@code follower} is the target and has the whole log. Called after each reply to
     * AppendEntries, so the heartbeats make the leader repeat a lost TimeoutNow.
     */
    void sendTimeoutNowIfReady(Address follower) {
        // TODO 1F
    }

    // ---- target -----------------------------------------------------------------------------------------------------

    /** Starts an election without a pre-vote, unless the request is stale. */
    TimeoutNowReply handleTimeoutNow(TimeoutNowRequest request) {
        throw new TodoException("1F", "reply to TimeoutNow: start an election at once");
    }

    /** Whether TimeoutNow has started the election of {@code term}. Voters then ignore that they have a leader. */
    boolean hasRequested(long term) {
        // TODO 1F
        return false;
    }
}

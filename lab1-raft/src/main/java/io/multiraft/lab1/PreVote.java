// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.NodeContext;
import io.multiraft.node.TodoException;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;

/**
 * Optional step 1E: before a server starts an election, it asks whether it could win (Raft dissertation, §9.6). A
 * server that cannot win keeps its term, so it does not depose the leader when it returns.
 */
final class PreVote {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    PreVote(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    // ---- receiver ---------------------------------------------------------------------------------------------------

    /** Answers whether this server would vote for the sender. Changes neither term nor vote nor timer. */
    RequestVoteReply handleRequest(RequestVoteRequest request) {
        throw new TodoException("1E", "reply to PreVote: say whether this server would vote");
    }

    /** Whether a RequestVote is rejected without a look at its term, because the leader is alive (§4.2.3). */
    boolean ignores(RequestVoteRequest request) {
        // TODO 1E
        return false;
    }

    /** Records a request from the leader of the current term. */
    void heardFromLeader() {
        // TODO 1E
    }

    // ---- sender -----------------------------------------------------------------------------------------------------

    /**
     * Begins a round: asks the other voters, and starts an election if a majority would vote for this server.
     *
     * @return false if the options do not ask for pre-vote, so that the caller must start the election
     */
    boolean begin() {
        // TODO 1E
        return false;
    }
}

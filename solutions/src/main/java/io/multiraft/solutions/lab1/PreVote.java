// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.solutions.lab1.RoleState.Leader;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Optional step 1E: before a server starts an election, it asks whether it could win (Raft dissertation, §9.6). A
 * server that cannot win keeps its term, so it does not depose the leader when it returns.
 */
final class PreVote {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    // region 1E
    /** The servers that would vote for this server. Each round has a new set; between rounds, it is empty. */
    private Optional<Set<Address>> round = Optional.empty();

    private long leaderHeardMicros;
    // endregion

    PreVote(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    // ---- receiver ---------------------------------------------------------------------------------------------------

    /** Answers whether this server would vote for the sender. Changes neither term nor vote nor timer. */
    RequestVoteReply handleRequest(RequestVoteRequest request) {
        // region 1E: reply to PreVote: say whether this server would vote
        long currentTerm = node.status().term();
        boolean wouldVote = request.getTerm() > currentTerm
                && !hasLiveLeader()
                && node.isUpToDate(request.getLastLogIndex(), request.getLastLogTerm());
        return Replies.requestVote(currentTerm, wouldVote);
        // endregion
    }

    /** Whether a RequestVote is rejected without a look at its term, because the leader is alive (§4.2.3). */
    boolean ignores(RequestVoteRequest request) {
        // region 1E (in the skeleton: return false;)
        // before 1F: return options.preVote() && hasLiveLeader();
        return options.preVote() && hasLiveLeader() && !request.getLeadershipTransfer();
        // endregion
    }

    /** Records a request from the leader of the current term. */
    void heardFromLeader() {
        // region 1E (empty in the skeleton)
        leaderHeardMicros = context.nowMicros();
        round = Optional.empty();
        // endregion
    }

    // region 1E
    private boolean hasLiveLeader() {
        Duration silence = Duration.ofNanos((context.nowMicros() - leaderHeardMicros) * 1_000);
        return node.role() instanceof Leader
                || (node.role().leader().isPresent() && silence.compareTo(options.electionTimeoutMin()) < 0);
    }
    // endregion

    // ---- sender -----------------------------------------------------------------------------------------------------

    /**
     * Begins a round: asks the other voters, and starts an election if a majority would vote for this server.
     *
     * @return false if the options do not ask for pre-vote, so that the caller must start the election
     */
    boolean begin() {
        // region 1E (in the skeleton: return false;)
        if (!options.preVote()) {
            return false;
        }
        Set<Address> supporters = new HashSet<>();
        round = Optional.of(supporters);
        node.resetElectionTimer();
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(node.status().term() + 1)
                .setCandidate(context.self().text())
                .setLastLogIndex(node.log().lastIndex())
                .setLastLogTerm(node.log().lastTerm())
                .build();
        for (Address peer : history.latest().votersExcept(context.self())) {
            context.call(peer, RaftServiceGrpc.getPreVoteMethod(), request, CallOptions.DEFAULT, reply -> {
                node.observeTerm(reply.getTerm());
                if (reply.getVoteGranted() && isCurrent(supporters, request)) {
                    count(supporters, peer);
                }
            });
        }
        count(supporters, context.self());
        return true;
        // endregion
    }

    // region 1E
    /** A round ends when the next round begins, when the term changes, or when this server hears from a leader. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(Set<Address> supporters, RequestVoteRequest request) {
        return round.filter(current -> current == supporters).isPresent()
                && request.getTerm() == node.status().term() + 1
                && !(node.role() instanceof Leader);
    }

    private void count(Set<Address> supporters, Address supporter) {
        supporters.add(supporter);
        if (history.latest().isMajority(supporters)) {
            node.startElection();
        }
    }
    // endregion
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Members;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.rpc.RaftServiceGrpc;

/**
 * The optional steps of one server: 1E (pre-vote and check-quorum), 1F (leadership transfer) and 1G (membership
 * changes). Wherever {@link RaftNode} calls them, a comment names the step. A step that is not written has no effect.
 */
final class OptionalSteps {
    final PreVote preVote;
    final CheckQuorum checkQuorum;
    final LeadershipTransfer transfer;
    final MembershipChanges membership;

    private final RaftNode node;
    private final NodeContext context;

    OptionalSteps(RaftNode node, NodeContext context, RaftConfig config, Services services) {
        this.node = node;
        this.context = context;
        MemberHistory history = new MemberHistory(context.storage(), Members.initial(config.members()));
        preVote = new PreVote(node, context, config.options(), history);
        checkQuorum = new CheckQuorum(node, context, config.options(), history);
        transfer = new LeadershipTransfer(node, context, config.options(), history);
        membership = new MembershipChanges(node, context, config.options(), history);
        membership.useLatest();
        services.handle(RaftServiceGrpc.getPreVoteMethod(), preVote::handleRequest);
        services.handle(RaftServiceGrpc.getTimeoutNowMethod(), transfer::handleTimeoutNow);
    }

    /** Called when the server has become the leader, before its first heartbeats. */
    void becameLeader() {
        checkQuorum.beginPeriod();
        membership.useLatest();
    }

    /** Called after the leader has handled a reply to an AppendEntries of its term. */
    void followerReplied(Address follower) {
        checkQuorum.heardFrom(follower);
        transfer.sendTimeoutNowIfReady(follower);
        membership.finishChange();
        // no rule demands this, but it saves disk space on real servers
        if (node.role() instanceof RoleState.Leader leader) {
            leader.endSnapshotsOfSilentFollowers(context.nowMicros());
        }
    }
}

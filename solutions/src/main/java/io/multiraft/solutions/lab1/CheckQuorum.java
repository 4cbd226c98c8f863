// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftOptions;
import io.multiraft.solutions.lab1.RoleState.Leader;
import java.util.HashSet;
import java.util.Set;

/** Optional step 1E: a leader that does not hear from a majority steps down (Raft dissertation, §6.2). */
final class CheckQuorum {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    // region 1E
    /** The leader, and the followers that have replied since the last check. */
    private final Set<Address> active = new HashSet<>();
    // endregion

    CheckQuorum(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    /** Begins a period in which a majority must reply. Called when this server becomes the leader. */
    void beginPeriod() {
        // region 1E (empty in the skeleton)
        // this leader cannot commit, and its heartbeats would keep the followers from electing a new leader
        if (options.preVote()) {
            active.clear();
            active.add(context.self());
            context.setTimer("check-quorum", options.electionTimeoutMax(), this::check);
        }
        // endregion
    }

    /** Records a reply to an AppendEntries of the current term, whether successful or not. */
    void heardFrom(Address follower) {
        // region 1E (empty in the skeleton)
        active.add(follower);
        // endregion
    }

    // region 1E
    private void check() {
        if (!(node.role() instanceof Leader)) {
            return;
        }
        if (history.latest().isMajority(active)) {
            beginPeriod();
        } else {
            node.becomeFollower("has not heard from a majority");
        }
    }
    // endregion
}

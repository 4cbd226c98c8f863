// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftOptions;

/** Optional step 1E: a leader that does not hear from a majority steps down (Raft dissertation, §6.2). */
final class CheckQuorum {
    private final RaftNode node;
    private final NodeContext context;
    private final RaftOptions options;
    private final MemberHistory history;

    CheckQuorum(RaftNode node, NodeContext context, RaftOptions options, MemberHistory history) {
        this.node = node;
        this.context = context;
        this.options = options;
        this.history = history;
    }

    /** Begins a period in which a majority must reply. Called when this server becomes the leader. */
    void beginPeriod() {
        // TODO 1E
    }

    /** Records a reply to an AppendEntries of the current term, whether successful or not. */
    void heardFrom(Address follower) {
        // TODO 1E
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** Starts an election when no leader was heard, or the previous election has had no result. */
final class LeaderElectionTimeoutTask implements Runnable {
    private final RaftNodeImpl node;

    LeaderElectionTimeoutTask(RaftNodeImpl node) {
        this.node = node;
    }

    @Override
    public void run() {
        if (node.state().role() != Role.LEADER) {
            node.toCandidate();
        }
    }
}

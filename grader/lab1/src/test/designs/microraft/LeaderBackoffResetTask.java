// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** Completes one backoff round of each waiting follower, and repeats the requests whose backoff has ended. */
final class LeaderBackoffResetTask implements Runnable {
    private final RaftNodeImpl node;

    LeaderBackoffResetTask(RaftNodeImpl node) {
        this.node = node;
    }

    @Override
    public void run() {
        if (node.state().role() != Role.LEADER) {
            return;
        }
        LeaderState leaderState = node.state().leaderState();
        leaderState.backoffTaskScheduled(false);
        for (FollowerState follower : leaderState.followers()) {
            if (!follower.isBackoffSet()) {
                continue;
            }
            if (follower.completeBackoffRound()) {
                node.sendAppendEntriesRequest(follower);
            } else {
                node.scheduleBackoffRound();
            }
        }
    }
}

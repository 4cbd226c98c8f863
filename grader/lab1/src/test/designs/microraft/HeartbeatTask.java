// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** Sends the periodic heartbeats, or gives up the leadership if the majority has been silent for a long time. */
final class HeartbeatTask implements Runnable {
    private final RaftNodeImpl node;

    HeartbeatTask(RaftNodeImpl node) {
        this.node = node;
    }

    @Override
    public void run() {
        RaftState state = node.state();
        if (state.role() != Role.LEADER) {
            return;
        }
        if (node.isQuorumLost()) {
            node.toFollower(state.term(), null);
            return;
        }
        for (FollowerState follower : state.leaderState().followers()) {
            node.sendHeartbeat(follower);
            if (node.isBehind(follower)) {
                node.sendAppendEntriesRequest(follower);
            }
        }
        node.scheduleHeartbeat();
    }
}

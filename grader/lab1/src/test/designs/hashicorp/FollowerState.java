// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** Waits for the leader, and stands for election after a silence. */
final class FollowerState implements RoleState {
    private static final String TIMER = "leader-silence";

    private final RaftServer raft;

    FollowerState(RaftServer raft) {
        this.raft = raft;
    }

    @Override
    public Role role() {
        return Role.FOLLOWER;
    }

    @Override
    public void enter() {
        restartTimeout();
    }

    @Override
    public void exit() {
        raft.context().cancelTimer(TIMER);
    }

    void restartTimeout() {
        raft.context().setTimer(TIMER, raft.randomElectionTimeout(), raft::becomeCandidate);
    }
}

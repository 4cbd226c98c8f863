// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** What a server does while it has one role. Each change of role creates a new object. */
sealed interface RoleState permits FollowerState, CandidateState, LeaderState {
    Role role();

    void enter();

    /** Cancels the timers of this role and releases its resources. */
    void exit();
}

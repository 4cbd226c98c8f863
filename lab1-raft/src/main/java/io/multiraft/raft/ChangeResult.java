// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

/** The result of {@link Raft#transferLeadership} and {@link Raft#changeMembers}. Only {@link #ACCEPTED} has an effect. */
public enum ChangeResult {
    /** The change has begun. It can still fail: {@link Raft#status} and {@link Raft#members} show how it ends. */
    ACCEPTED,

    /** This server is not the leader. */
    NOT_LEADER,

    /** The request does not fit the members, for example because the server to remove is not one of them. */
    INVALID,

    /** The leader must finish something else first. The caller may try again. */
    BUSY,

    /** The learner lags too much to become a voter. The caller may try again. */
    NOT_CAUGHT_UP
}

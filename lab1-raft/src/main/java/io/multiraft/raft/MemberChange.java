// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import io.multiraft.node.Address;

/** A change of the members of a group that concerns one server (Raft dissertation, chapter 4). */
public record MemberChange(Kind kind, Address server) {

    /** What happens to the server. */
    public enum Kind {
        /** A server that is not a member becomes a learner. */
        ADD_LEARNER,

        /** A learner becomes a voter. */
        PROMOTE,

        /** A learner or a voter leaves the group. */
        REMOVE
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import java.util.List;

/**
 * A fault that a {@link HandoverRun} injects at one moment.
 *
 * @param groupSize the number of servers in each of the two groups
 */
record HandoverFault(Kind kind, Party party, int groupSize) {
    /** What happens to the party. */
    enum Kind {
        /** The leader is cut off until it has a successor. It keeps its memory, and leads again later. */
        NEW_LEADER,
        /** All servers crash, lose what they have not synced, and start again. */
        RESTART,
        /** A minority with the leader is cut off from its group for good, but still answers everybody else. */
        LEADER_IN_MINORITY,
        /** The same for a minority of followers. */
        FOLLOWERS_IN_MINORITY,
        /** All servers are down until the party is needed. */
        DOWN,
        /** All servers answer, but have no leader until the party is needed. */
        NO_LEADER,
        /** The new owner leaves, so that the bucket is unassigned, and joins again. */
        LEAVE_AND_REJOIN,
        /** The previous owner joins again and replaces the new owner. Then they change places once more. */
        REJOIN_AND_LEAVE
    }

    /** Whom the fault hits. */
    enum Party {
        PREVIOUS_OWNER,
        NEW_OWNER,
        BOTH_OWNERS
    }

    /** Each run of a test takes one of these. */
    static final List<HandoverFault> ALL = List.of(
            new HandoverFault(Kind.NEW_LEADER, Party.PREVIOUS_OWNER, 3),
            new HandoverFault(Kind.NEW_LEADER, Party.NEW_OWNER, 3),
            new HandoverFault(Kind.RESTART, Party.PREVIOUS_OWNER, 3),
            new HandoverFault(Kind.RESTART, Party.NEW_OWNER, 3),
            new HandoverFault(Kind.RESTART, Party.BOTH_OWNERS, 3),
            new HandoverFault(Kind.LEADER_IN_MINORITY, Party.PREVIOUS_OWNER, 3),
            new HandoverFault(Kind.LEADER_IN_MINORITY, Party.PREVIOUS_OWNER, 5),
            new HandoverFault(Kind.LEADER_IN_MINORITY, Party.NEW_OWNER, 3),
            new HandoverFault(Kind.LEADER_IN_MINORITY, Party.NEW_OWNER, 5),
            new HandoverFault(Kind.FOLLOWERS_IN_MINORITY, Party.PREVIOUS_OWNER, 3),
            new HandoverFault(Kind.FOLLOWERS_IN_MINORITY, Party.NEW_OWNER, 3),
            new HandoverFault(Kind.FOLLOWERS_IN_MINORITY, Party.BOTH_OWNERS, 5),
            new HandoverFault(Kind.DOWN, Party.PREVIOUS_OWNER, 3),
            new HandoverFault(Kind.NO_LEADER, Party.PREVIOUS_OWNER, 3),
            new HandoverFault(Kind.LEAVE_AND_REJOIN, Party.NEW_OWNER, 3),
            new HandoverFault(Kind.REJOIN_AND_LEAVE, Party.PREVIOUS_OWNER, 3));

    /** The server that should lead each group at first, so that a minority has the servers that most callers ask first. */
    int firstLeader() {
        return kind == Kind.FOLLOWERS_IN_MINORITY ? groupSize : 1;
    }
}

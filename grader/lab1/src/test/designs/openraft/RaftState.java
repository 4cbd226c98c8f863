// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Role;

/** What the engine knows about its server. Storage follows when the queued commands have run. */
final class RaftState {
    final LogIdList logIds;
    Vote vote;
    Role role = Role.FOLLOWER;
    long committed;
    /** The log is to be purged up to here, as soon as no replication uses these entries. */
    long purgeUpTo;

    RaftState(Vote vote, LogIdList logIds, long applied) {
        this.vote = vote;
        this.logIds = logIds;
        this.committed = applied;
        this.purgeUpTo = logIds.purged().index();
    }
}

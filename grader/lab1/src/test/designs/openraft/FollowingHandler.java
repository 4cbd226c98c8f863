// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.LogEntry;
import java.util.List;
import java.util.Queue;

/** Handles the data from a leader whose vote has been accepted. */
record FollowingHandler(RaftState state, LogHandler log, Queue<Command> output) {
    boolean appendEntries(LogId prev, List<LogEntry> entries, long leaderCommit) {
        if (!has(prev)) {
            if (prev.index() > state.committed) {
                log.truncate(prev.index());
            }
            return false;
        }
        int known = 0;
        while (known < entries.size() && has(new LogId(entries.get(known).getTerm(), prev.index() + known + 1))) {
            known++;
        }
        if (known < entries.size()) {
            log.truncate(prev.index() + known + 1);
            log.append(entries.subList(known, entries.size()));
        }
        log.commit(Math.min(leaderCommit, prev.index() + entries.size()));
        return true;
    }

    void installFullSnapshot(LogId last) {
        if (!state.logIds.contains(last)) {
            log.truncate(state.committed + 1);
        }
        state.committed = last.index();
        log.purge(last);
        output.add(new Command.InstallFullSnapshot(last));
    }

    private boolean has(LogId id) {
        return id.index() == 0 || id.index() < state.logIds.purged().index() || state.logIds.contains(id);
    }
}

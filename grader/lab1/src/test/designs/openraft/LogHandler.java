// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.rpc.LogEntry;
import java.util.List;
import java.util.Queue;

/** Changes the log ids, and emits the commands that make storage follow. */
record LogHandler(RaftState state, Queue<Command> output) {
    void append(List<LogEntry> entries) {
        output.add(new Command.AppendLog(state.logIds.last().index() + 1, entries));
        entries.forEach(entry -> state.logIds.append(entry.getTerm()));
    }

    void truncate(long since) {
        if (since <= state.logIds.last().index()) {
            state.logIds.truncate(since);
            output.add(new Command.TruncateLog(since));
        }
    }

    void commit(long index) {
        if (index > state.committed) {
            state.committed = index;
            output.add(new Command.Apply(index));
        }
    }

    void purgeScheduled() {
        if (state.purgeUpTo > state.logIds.purged().index()) {
            purge(state.logIds.get(state.purgeUpTo));
        }
    }

    void purge(LogId upTo) {
        state.purgeUpTo = upTo.index();
        state.logIds.purge(upTo);
        output.add(new Command.PurgeLog(upTo));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.lab1.spec.LogModel;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;

/** One of the logs in Figure 7 of the Raft paper, given by the terms of its entries. */
record Figure7Log(char letter, LogModel log) {

    /** The log of the new leader, which is about to lead term 8. */
    static final Figure7Log LEADER = new Figure7Log('-', 1, 1, 1, 4, 4, 5, 5, 6, 6, 6);

    /** The possible logs (a) to (f) of its followers. */
    static final List<Figure7Log> FOLLOWERS = List.of(
            new Figure7Log('a', 1, 1, 1, 4, 4, 5, 5, 6, 6),
            new Figure7Log('b', 1, 1, 1, 4),
            new Figure7Log('c', 1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6),
            new Figure7Log('d', 1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7),
            new Figure7Log('e', 1, 1, 1, 4, 4, 4, 4),
            new Figure7Log('f', 1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3));

    private Figure7Log(char letter, long... terms) {
        this(letter, LogModel.of(RaftNodeUnderTest.logWithTerms(terms)));
    }

    /** The name of the log in the figure. */
    Text label() {
        return Text.of("raft-tests.figure7-log", letter);
    }

    /** All entries, from index 1 on. */
    LogEntry[] entries() {
        return log.entries().toArray(LogEntry[]::new);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.lab1.LeaderChecks.commit;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.stream.LongStream;

/**
 * Takes a server across the indices that no run reaches entry by entry. A snapshot ends just before such an index.
 * Then the server appends, removes, compacts and sends the entries around it, and restarts in between.
 */
final class LargeIndices {
    private static final Text RULE = Text.of("raft-tests.must-handle-large-indices");

    private final RaftNodeUnderTest n1;
    private final long start;
    private long term;

    private LargeIndices(RaftNodeUnderTest n1, long boundary) {
        this.n1 = n1;
        this.start = boundary - 3;
        this.term = boundary - 2;
    }

    static void check(RaftTrial trial) {
        for (long boundary : RaftDimensions.BOUNDARIES) {
            new LargeIndices(trial.nodeWithScriptedPeers(3), boundary).run();
        }
    }

    private void run() {
        n1.setEntriesPerCompaction(1);
        n1.restart();
        long first = term;
        expect(
                n1.receive(peer(N2).inTerm(first)
                                .snapshot(ScriptedSnapshot.at(start, first).whole()))
                        .getDone(),
                start);
        append(start, first, 6);
        restartAndExpectLastEntry(start + 6, first);
        long second = term;
        append(start + 1, first, 3);
        restartAndExpectLastEntry(start + 4, second);
        for (long index = start + 1; index <= start + 4; index++) {
            expect(
                    n1.receive(peer(N2).inTerm(term)
                                    .heartbeat()
                                    .after(start + 4, second)
                                    .leaderCommit(index))
                            .getSuccess(),
                    start + 4);
            n1.awaitApplied(index);
            expect(n1.lastApplied() == index, index);
            restartAndExpectLastEntry(start + 4, second);
        }
        n1.becomeLeader(N3);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        n3.enableConflictHints();
        n3.startAfterSnapshot(start, first);
        commit(n1, "next", n3);
    }

    /** The leader of {@link #term} sends new entries. */
    private void append(long prevIndex, long prevTerm, int count) {
        LogEntry[] entries = LongStream.rangeClosed(prevIndex + 1, prevIndex + count)
                .mapToObj(index -> entry(term, index + "@" + term))
                .toArray(LogEntry[]::new);
        expect(
                n1.receive(peer(N2).inTerm(term)
                                .entries(entries)
                                .after(prevIndex, prevTerm)
                                .leaderCommit(start))
                        .getSuccess(),
                prevIndex);
    }

    private void restartAndExpectLastEntry(long index, long entryTerm) {
        n1.restart();
        RequestVoteRequest vote = n1.awaitElection().request();
        term = vote.getTerm() + 1;
        Text facts =
                Text.of("raft-tests.wrong-last-entry", index, entryTerm, vote.getLastLogIndex(), vote.getLastLogTerm());
        n1.require(
                vote.getLastLogIndex() == index && vote.getLastLogTerm() == entryTerm,
                Property.DURABILITY,
                RULE,
                facts);
    }

    private void expect(boolean holds, long index) {
        n1.require(holds, RULE, Text.of("raft-tests.large-index-fails", start, index));
    }
}

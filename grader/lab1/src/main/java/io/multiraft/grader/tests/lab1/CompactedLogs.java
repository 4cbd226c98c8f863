// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.RaftNodeUnderTest.logWithTerms;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectAccepted;
import static io.multiraft.grader.tests.lab1.FollowerChecks.expectLastApplied;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.LogEntry;
import java.util.Arrays;

/** Gives {@code n1} a log that it has compacted. */
final class CompactedLogs {
    /** An entry of this size shows in the size of the storage whether it is still there. */
    static final int LARGE_ENTRY_BYTES = 10_000;

    private CompactedLogs() {}

    /** A node that compacts its log every 4 entries. */
    static RaftNodeUnderTest nodeWithCompaction(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.setEntriesPerCompaction(4);
        n1.restart();
        return n1;
    }

    static LogEntry[] logOfTerm(long term, int length) {
        long[] terms = new long[length];
        Arrays.fill(terms, term);
        return logWithTerms(terms);
    }

    /** n2 sends {@code log} and commits a part of it. Nothing is compacted before, so the rules of step 1B apply. */
    static void fillAndCommit(RaftNodeUnderTest n1, LogEntry[] log, long commitIndex) {
        long term = log[log.length - 1].getTerm();
        n1.fillLog(N2, log);
        expectAccepted(
                n1, peer(N2).inTerm(term).heartbeat().after(log.length, term).leaderCommit(commitIndex));
        expectLastApplied(n1, commitIndex);
    }

    /** Checks that a follower removes a large first entry from its storage. */
    static void checkFollowerCompacts(RaftNodeUnderTest n1) {
        LogEntry[] log = logOfTerm(1, RaftDimensions.TRAILING_ENTRIES + 8);
        log[0] = entry(1, "1@1 " + SimRandom.of(1).nextLetters(LARGE_ENTRY_BYTES));
        fillAndCommit(n1, log, log.length);
        n1.require(
                n1.raftStateBytes() < LARGE_ENTRY_BYTES / 2,
                Property.SIZE_BUDGET,
                Text.of("raft-tests.must-compact"),
                Text.of("raft-tests.large-entry-kept", log.length, n1.raftStateBytes()));
    }
}

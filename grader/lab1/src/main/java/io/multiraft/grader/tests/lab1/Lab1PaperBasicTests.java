// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;
import static io.multiraft.grader.tests.lab1.CompactedLogs.checkFollowerCompacts;
import static io.multiraft.grader.tests.lab1.CompactedLogs.nodeWithCompaction;
import static io.multiraft.grader.tests.lab1.LeaderChecks.CATCH_UP_TIME;
import static io.multiraft.grader.tests.lab1.LeaderChecks.commit;
import static io.multiraft.grader.tests.lab1.LeaderChecks.propose;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;

/**
 * The simplest cases of replication and compaction. Each is the check of a task, and needs no code of a later task.
 * They have no points, because other tests demand the same and more.
 */
@Order(6)
final class Lab1PaperBasicTests {

    @Graded(step = "1B", points = 0, rules = "1B.8 1B.9")
    void aSingleServerCommitsItsCommandsAlone(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(1);
        n1.run(Duration.ofSeconds(1));
        commit(n1, "first");
        commit(n1, "second");
    }

    @Graded(step = "1B", points = 0, rules = "1B.8")
    void equalCommandsGetEntriesOfTheirOwn(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.becomeLeader();
        Lab1PaperLeaderTests.proposeEqualCommands(n1);
    }

    @Graded(step = "1B", points = 0, rules = "1B.leader-sends")
    void aLeaderSendsANewEntryToEachFollower(RaftTrial trial) {
        checkEntryIsSent(trial.nodeWithScriptedPeers(3), "x");
    }

    /** A leader that begins with a no-op may wait for its acknowledgement, which it handles only in the next task. */
    static void checkEntryIsSent(RaftNodeUnderTest n1, String command) {
        n1.becomeLeader();
        ProposedEntry entry = propose(n1, command);
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        ScriptedFollower n3 = new ScriptedFollower(n1, N3);
        for (ScriptedFollower follower : List.of(n2, n3)) {
            boolean hasEntry = ScriptedFollower.respondUntil(
                    n1, CATCH_UP_TIME, () -> follower.has(/* index= */ 1, entry.term()), n2, n3);
            Text facts = Text.of(
                    "raft-tests.new-entry-not-sent", entry.index(), "n" + follower.number(), CATCH_UP_TIME.toSeconds());
            n1.require(hasEntry, Property.LIVENESS, Text.of("raft-tests.must-send-new-entries"), facts);
        }
    }

    @Graded(step = "1B", points = 0, rules = "1B.9 1B.10 1B.11")
    void aLeaderCommitsTheEntriesThatAFollowerAcknowledges(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        long term = n1.becomeLeader();
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        commit(n1, "first", n2);
        propose(n1, "second");
        commit(n1, "third", n2);
        // n2 stores one more entry, but its replies are lost; a later term commits this entry with its own
        n2.holdReplies(request -> request.getTerm() == term && request.getEntriesCount() > 0);
        long index = propose(n1, "fourth").index();
        ScriptedFollower.respondUntil(n1, CATCH_UP_TIME, () -> n2.has(index, term), n2);
        n1.receive(peer(N3).inTerm(term + 1).heartbeat());
        n1.becomeLeader();
        commit(n1, "fifth", n2);
        Lab1PaperLeaderTests.checkRepeatedRepliesConfirmNothingNew(trial.nodeWithScriptedPeers(5));
    }

    @Graded(step = "1D", points = 0, rules = "1D.1")
    void aFollowerRemovesCompactedEntriesFromItsDisk(RaftTrial trial) {
        checkFollowerCompacts(nodeWithCompaction(trial));
    }

    @Graded(step = "1D", points = 0, rules = "1D.8 1D.9 1D.13")
    void aLeaderSendsTheFirstChunkUntilItGetsAReply(RaftTrial trial) {
        SnapshotTransfer transfer = SnapshotTransfer.ofLargeState(trial);
        for (int attempt = 0; attempt < 2; attempt++) {
            transfer.awaitFirstChunk();
        }
    }
}

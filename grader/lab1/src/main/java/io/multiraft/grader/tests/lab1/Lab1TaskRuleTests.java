// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.tests.lab1.CompactedLogs.LARGE_ENTRY_BYTES;
import static io.multiraft.grader.tests.lab1.CompactedLogs.nodeWithCompaction;
import static io.multiraft.grader.tests.lab1.LeaderChecks.commit;
import static io.multiraft.grader.tests.lab1.LeaderChecks.propose;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.spec.RaftStage;
import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;

/** Tests that need only what a task knows, mostly model-based. They run only in its check, and have no points. */
final class Lab1TaskRuleTests {
    /** How long a leader may postpone a compaction for a follower that does not reply. */
    private static final Limit POSTPONEMENT = new Limit("1D.1", 10, Limit.Unit.SECONDS);

    private static final int MORE_THAN_PAYLOAD_BYTES = RaftOptions.DEFAULT.maxPayloadBytes() + 1;

    @Order(101)
    @Graded(step = "1A", points = 0, rules = "1A.1 1A.2 1A.3 1A.role-listener", runs = 32)
    void eachTimeoutStartsAnElection(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.TIMEOUTS);
    }

    @Order(102)
    @Graded(step = "1A", points = 0, rules = "1A.1")
    void eachElectionHasANewRandomTimeout(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        List<Duration> timeouts = new ArrayList<>();
        for (int election = 0; election < 25; election++) {
            Duration before = n1.now();
            n1.awaitElection();
            timeouts.add(n1.now().minus(before));
        }
        Lab1PaperElectionTests.expectDifferentTimeouts(n1, timeouts);
    }

    @Order(103)
    @Graded(step = "1A", points = 0, rules = "1A.9")
    void aVoteLastsForTheWholeTerm(RaftTrial trial) {
        Lab1PaperElectionTests.checkOneVoteAsFollowerAndCandidate(trial.nodeWithScriptedPeers(5));
    }

    @Order(104)
    @Graded(step = "1A", points = 0, rules = "1A.6 1A.7 1A.8 1A.9 1A.11", runs = 128)
    void aServerHandlesVoteRequestsInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.VOTES);
    }

    @Order(105)
    @Graded(step = "1A", points = 0, rules = "1A.10 1A.11", runs = 128)
    void aServerHandlesHeartbeatsInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.FOLLOWING);
    }

    @Order(106)
    @Graded(step = "1A", points = 0, rules = "1A.4 1A.5 1A.6", runs = 128)
    void aCandidateHandlesRepliesInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.VOTE_REPLIES);
    }

    @Order(107)
    @Graded(step = "1A", points = 0, rules = "1A.12 1A.13 1A.14 1A.leader-election", runs = 256)
    void aLeaderKeepsTheRulesOfElections(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.ELECTION);
    }

    @Order(108)
    @Graded(step = "1B", points = 0, rules = "1B.1 1B.8 1B.12", runs = 128)
    void eachProposalGetsTheRightResult(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.PROPOSALS);
    }

    @Order(109)
    @Graded(step = "1B", points = 0, rules = "1B.16 1B.leader-sends", runs = 128)
    void eachRequestOfALeaderAgreesWithItsLog(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.SENDING);
    }

    @Order(110)
    @Graded(step = "1B", points = 0, rules = "1B.leader-sends")
    void anEntryAboveThePayloadLimitIsSent(RaftTrial trial) {
        Lab1PaperBasicTests.checkEntryIsSent(trial.nodeWithScriptedPeers(3), "x".repeat(MORE_THAN_PAYLOAD_BYTES));
    }

    @Order(111)
    @Graded(step = "1B", points = 0, rules = "1B.16")
    void aSilentFollowerGetsFewEntries(RaftTrial trial) {
        RaftNodeUnderTest n1 = trial.nodeWithScriptedPeers(3);
        n1.becomeLeader();
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        for (int i = 0; i < SlowFollowerLimits.commands(); i++) {
            propose(n1, i + "x".repeat(SlowFollowerLimits.commandBytes()));
            ScriptedFollower.respondFor(n1, Duration.ofMillis(2), n2);
        }
        ScriptedFollower.respondFor(n1, SlowFollowerLimits.silence(), n2);
        IntSummaryStatistics sizes = Stream.generate(() -> n1.pollAppendEntries(N3, any -> true))
                .takeWhile(Optional::isPresent)
                .mapToInt(sent -> sent.orElseThrow().request().getSerializedSize())
                .summaryStatistics();
        SlowFollowerLimits.checkEntriesToSilentFollower("n3", sizes.getCount(), sizes.getSum());
    }

    @Order(112)
    @Graded(step = "1B", points = 0, rules = "1B.7 1B.9 1B.10 1B.11 1B.16", runs = 256)
    void aLeaderHandlesAcknowledgementsInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.ACKNOWLEDGEMENTS);
    }

    @Order(113)
    @Graded(step = "1B", points = 0, rules = "1B.2 1B.4 1B.6 1B.7", runs = 64)
    void aFollowerAppliesWhatItsLeaderCommits(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.ENTRIES);
    }

    @Order(114)
    @Graded(step = "1B", points = 0, rules = "1B.3 1B.5", runs = 128)
    void aFollowerHandlesEntriesOfSeveralLeaders(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.CONFLICTS);
    }

    @Order(115)
    @Graded(step = "1B", points = 0, rules = "1B.13 1B.14 1B.15 1B.16", runs = 128)
    void aLeaderBringsEachFollowerUpToDate(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.REPLICATION);
    }

    @Order(116)
    @Graded(step = "1C", points = 0, rules = "1C.1 1C.2", runs = 128)
    void theTermAndTheVoteSurviveAnyRestart(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.SAVED_VOTES);
    }

    @Order(117)
    @Graded(step = "1C", points = 0, rules = "1C.3 1C.4 1C.5 1C.6 1C.7", runs = 128)
    void theLogSurvivesAnyRestart(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.PERSISTENCE);
    }

    @Order(118)
    @Graded(step = "1D", points = 0, rules = "1D.1", runs = 32)
    void aSingleServerCompactsItsLog(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.COMPACTING);
    }

    @Order(119)
    @Graded(step = "1D", points = 0, rules = "1D.1 1D.2", runs = 128)
    void aFollowerContinuesAfterAnyCompaction(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.COMPACTED_LOG);
    }

    @Order(120)
    @Graded(step = "1D", points = 0, rules = "1D.1")
    void aLeaderCompactsItsLogWhileAFollowerIsSilent(RaftTrial trial) {
        RaftNodeUnderTest n1 = nodeWithCompaction(trial);
        n1.becomeLeader();
        ScriptedFollower n2 = new ScriptedFollower(n1, N2);
        commit(n1, SimRandom.of(1).nextLetters(LARGE_ENTRY_BYTES), n2);
        // the commands take twice as long as the leader may wait for n3
        for (int i = 0; i < 100; i++) {
            commit(n1, "short " + i, n2);
            ScriptedFollower.respondFor(n1, timeOf(POSTPONEMENT).dividedBy(50), n2);
        }
        n1.require(
                n1.raftStateBytes() < LARGE_ENTRY_BYTES / 2,
                Property.SIZE_BUDGET,
                Text.of("raft-tests.must-compact"),
                Text.of("raft-tests.leader-keeps-large-entry", n1.now().toSeconds(), n1.raftStateBytes()));
    }

    @Order(121)
    @Graded(step = "1D", points = 0, rules = "1D.3 1D.4 1D.5 1D.6", runs = 128)
    void aFollowerCollectsChunksInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.CHUNKS);
    }

    @Order(122)
    @Graded(step = "1D", points = 0, rules = "1D.6 1D.7", runs = 128)
    void aFollowerInstallsAnySnapshot(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.INSTALLING);
    }

    @Order(123)
    @Graded(step = "1D", points = 0, rules = "1D.8 1D.11 1D.12 1D.13", runs = 64)
    void aLeaderOpensAndClosesItsSnapshots(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.FIRST_CHUNK);
    }

    @Order(124)
    @Graded(step = "1D", points = 0, rules = "1D.8 1D.9 1D.13")
    void aLargeRecordIsSentAgainAfterASilence(RaftTrial trial) {
        SnapshotTransfer transfer = SnapshotTransfer.ofLargeState(trial, "x".repeat(MORE_THAN_PAYLOAD_BYTES));
        transfer.awaitFirstChunk();
        ScriptedFollower.respondFor(transfer.n1(), Duration.ofSeconds(1), transfer.n2());
        transfer.n1().discardRequests();
        transfer.takeChunks(0);
        transfer.awaitFirstChunk();
    }

    @Order(125)
    @Graded(step = "1D", points = 0, rules = "1D.13")
    void repliesToHeartbeatsRepeatNoChunk(RaftTrial trial) {
        SnapshotTransfer.ofLargeState(trial).checkRepliesToHeartbeatsRepeatNoChunk();
    }

    @Order(126)
    @Graded(step = "1D", points = 0, rules = "1D.8 1D.9 1D.10 1D.11 1D.12 1D.13", runs = 128)
    void aLeaderFinishesEachTransferOfASnapshot(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.TRANSFER);
    }

    @Order(127)
    @Graded(step = "1D", points = 0, rules = "1D.9 1D.10", runs = 64)
    void aReplyConfirmsOnlyItsOwnSnapshot(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.REPEATED_TRANSFERS);
    }
}

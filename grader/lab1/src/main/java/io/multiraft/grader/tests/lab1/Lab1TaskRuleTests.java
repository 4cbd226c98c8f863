// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.spec.RaftStage;
import io.multiraft.grader.spec.RaftTestProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftTrial;
import org.junit.jupiter.api.Order;

/** The model-based tests, restricted to what a task knows. They run only in the checks of the tasks, and have no points. */
final class Lab1TaskRuleTests {
    @Order(101)
    @Graded(step = "1A", points = 0, rules = "1A.1 1A.2 1A.3 1A.role-listener", runs = 32)
    void eachTimeoutStartsAnElection(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.TIMEOUTS);
    }

    @Order(102)
    @Graded(step = "1A", points = 0, rules = "1A.4 1A.5 1A.6", runs = 128)
    void aCandidateHandlesRepliesInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.VOTE_REPLIES);
    }

    @Order(103)
    @Graded(step = "1A", points = 0, rules = "1A.7 1A.8 1A.9 1A.11", runs = 128)
    void aServerHandlesVoteRequestsInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.VOTES);
    }

    @Order(104)
    @Graded(step = "1A", points = 0, rules = "1A.10 1A.11", runs = 128)
    void aServerHandlesHeartbeatsInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.FOLLOWING);
    }

    @Order(105)
    @Graded(step = "1A", points = 0, rules = "1A.12 1A.13 1A.14 1A.leader-election", runs = 128)
    void aLeaderKeepsTheRulesOfElections(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.ELECTION);
    }

    @Order(106)
    @Graded(step = "1B", points = 0, rules = "1B.2 1B.4 1B.6 1B.7", runs = 128)
    void aFollowerAppliesWhatItsLeaderCommits(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.ONE_LEADER);
    }

    @Order(107)
    @Graded(step = "1B", points = 0, rules = "1B.3 1B.5", runs = 128)
    void aFollowerHandlesEntriesOfSeveralLeaders(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.CONFLICTS);
    }

    @Order(108)
    @Graded(step = "1B", points = 0, rules = "1B.7 1B.8 1B.9", runs = 128)
    void eachProposalGetsTheRightResult(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.PROPOSALS);
    }

    @Order(109)
    @Graded(step = "1B", points = 0, rules = "1B.9 1B.10 1B.11 1B.12 1B.16 1B.leader-sends", runs = 128)
    void aLeaderHandlesAcknowledgementsInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.ACKNOWLEDGEMENTS);
    }

    @Order(110)
    @Graded(step = "1B", points = 0, rules = "1B.13 1B.14 1B.15 1B.16", runs = 128)
    void aLeaderBringsEachFollowerUpToDate(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.REPLICATION);
    }

    @Order(111)
    @Graded(step = "1C", points = 0, rules = "1C.1 1C.2", runs = 128)
    void theTermAndTheVoteSurviveAnyRestart(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.SAVED_VOTES);
    }

    @Order(112)
    @Graded(step = "1C", points = 0, rules = "1C.3 1C.4 1C.5 1C.6 1C.7", runs = 128)
    void theLogSurvivesAnyRestart(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.PERSISTENCE);
    }

    @Order(113)
    @Graded(step = "1D", points = 0, rules = "1D.1", runs = 64)
    void aSingleServerCompactsItsLog(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.COMPACTING);
    }

    @Order(114)
    @Graded(step = "1D", points = 0, rules = "1D.1 1D.2", runs = 128)
    void aFollowerContinuesAfterAnyCompaction(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.COMPACTED_LOG);
    }

    @Order(115)
    @Graded(step = "1D", points = 0, rules = "1D.3 1D.4 1D.5 1D.6", runs = 128)
    void aFollowerCollectsChunksInAnyOrder(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.CHUNKS);
    }

    @Order(116)
    @Graded(step = "1D", points = 0, rules = "1D.6 1D.7", runs = 128)
    void aFollowerInstallsAnySnapshot(RaftTrial trial) {
        trial.runRandomEvents(RaftStage.INSTALLING);
    }

    @Order(117)
    @Graded(step = "1D", points = 0, rules = "1D.8 1D.9 1D.10 1D.11 1D.12 1D.13", runs = 128)
    void aLeaderFinishesEachTransferOfASnapshot(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.COMPACTION);
    }
}

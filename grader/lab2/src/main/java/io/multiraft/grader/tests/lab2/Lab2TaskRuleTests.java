// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.lab2.spec.ClientStage;
import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.RaftTrial;
import org.junit.jupiter.api.Order;

/** The model-based tests, restricted to what a task knows. They run only in the checks of the tasks, and have no points. */
final class Lab2TaskRuleTests {
    @Order(101)
    @Graded(step = "2A", points = 0, rules = "2A.operations 2A.11")
    void aStoreDependsOnlyOnTheReplicatedState(KvTrial trial) {
        trial.runStoreStateInputs();
    }

    @Order(102)
    @Graded(step = "2A", points = 0, rules = "2A.3 2A.4 2A.6")
    void anAcceptedCommandHasNoOutcomeYet(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.PROPOSALS);
    }

    @Order(103)
    @Graded(step = "2A", points = 0, rules = "2A.1 2A.6")
    void requestsTimeOutHoweverManyArePending(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.PENDING);
    }

    @Order(104)
    @Graded(step = "2A", points = 0, rules = "2A.7 2A.8")
    void allServersReachTheSameStateUnderAnyLeader(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.EXECUTION);
    }

    @Order(105)
    @Graded(step = "2A", points = 0, rules = "2A.2 2A.3 2A.5 2A.6")
    void eachRequestGetsTheOutcomeOfItsOwnCommand(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.OUTCOMES);
    }

    @Order(106)
    @Graded(step = "2B", points = 0, rules = "2B.1 2B.2 2B.3 2B.4 2B.6 2B.7 2B.11")
    void duplicatesAreRecognisedInAnyOrder(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.DUPLICATES);
    }

    @Order(107)
    @Graded(step = "2B", points = 0, rules = "2B.12 2B.14 2B.16 2B.18 2B.19")
    void aClientReportsTheResultOfEachCommandOnce(KvTrial trial) {
        trial.runClientSteps(ClientStage.RESULTS);
    }

    @Order(108)
    @Graded(step = "2B", points = 0, rules = "2B.13 2B.15 2B.16 2B.17 2B.client")
    void aClientRetriesAfterEachError(KvTrial trial) {
        trial.runClientSteps(ClientStage.RETRIES);
    }

    @Order(109)
    @Graded(step = "2B", points = 0, rules = "2B.15 2B.16 2B.17 2B.18 2B.19")
    void aClientRetriesAfterEachTimeout(KvTrial trial) {
        trial.runClientSteps(ClientStage.COMPLETE);
    }

    @Order(110)
    @Graded(step = "2B", points = 0, rules = "2B.8 2B.9 2B.10")
    void sessionsAreCopiedAndDroppedInAnyOrder(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.SCOPES);
    }

    @Order(111)
    @Graded(step = "2C", points = 0, rules = "2C.1 2C.2")
    void theStateSurvivesAnyRestart(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.RESTARTS);
    }

    @Order(112)
    @Graded(step = "2C", points = 0, rules = "2C.3 2C.4")
    void theServiceOfASingleServerCompactsItsLog(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.COMPACTION);
    }

    @Order(113)
    @Graded(step = "2C", points = 0, rules = "2C.5 2C.6 2C.7")
    void aSnapshotCanBeInstalledAtAnyMoment(KvTrial trial) {
        trial.runRandomEvents(ServiceStage.SNAPSHOTS);
    }

    @Order(114)
    @Graded(step = "2D", points = 0, rules = "2D.1 2D.4")
    void readsWaitOnTheLeaderAndCauseOneNoOp(RaftTrial trial) {
        Lab2ReadTests.checkWaitingReads(trial);
    }

    @Order(115)
    @Graded(step = "2D", points = 0, rules = "2D.1 2D.2 2D.3 2D.4", runs = 128)
    void aLeaderConfirmsEachRead(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.READS);
    }

    @Order(116)
    @Graded(step = "2D", points = 0, rules = "2D.4 2D.5 2D.6 2D.store-read")
    void theServiceExecutesEachConfirmedRead(KvTrial trial) {
        trial.runSmallStoreReads(/* runs= */ 1);
        trial.runRandomEvents(ServiceStage.READS);
    }
}

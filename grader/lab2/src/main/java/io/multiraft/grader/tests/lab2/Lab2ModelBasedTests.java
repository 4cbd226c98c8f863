// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.lab2.spec.ServiceTestProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.RaftTrial;

/**
 * Model-based tests of the replicated service, its client, and reads in Raft: requests, replies, timeouts, elections,
 * restarts and snapshots in random order. After each event, the code under test is compared with {@link
 * io.multiraft.grader.spec the specification}.
 */
final class Lab2ModelBasedTests {

    @Graded(
            step = "2A",
            points = 2,
            rules = "2A.1 2A.2 2A.3 2A.4 2A.5 2A.6 2A.7 2A.8 2A.9 2A.10 2A.operations",
            runs = 600,
            hasRandomRuns = true)
    void eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.OPERATIONS);
    }

    @Graded(
            step = "2B",
            points = 1,
            rules = "2B.1 2B.2 2B.3 2B.4 2B.6 2B.7 2B.8 2B.9 2B.10 2B.11",
            runs = 1_000,
            hasRandomRuns = true)
    void eachCommandTakesEffectOnceInEveryOrderOfDuplicates(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.SESSIONS);
    }

    @Graded(
            step = "2B",
            points = 2,
            rules = "2B.12 2B.13 2B.14 2B.15 2B.16 2B.17 2B.18 2B.19 2B.client",
            runs = 1_000,
            hasRandomRuns = true)
    void aClientFindsTheResultOfEachCommandInEveryOrderOfReplies(KvTrial trial) {
        trial.runRandomClientSteps();
    }

    @Graded(step = "2C", points = 2, rules = "2C.1 2C.3 2C.4 2C.5 2C.6", runs = 500, hasRandomRuns = true)
    void aServerHasTheRightStateAfterEveryOrderOfRestartsAndSnapshots(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.SNAPSHOTS);
    }

    @Graded(step = "2D", points = 1, rules = "2D.4 2D.5 2D.6 2D.store-read", runs = 500, hasRandomRuns = true)
    void eachReadReturnsTheLatestValueInEveryOrderOfCommandsAndLeaders(KvTrial trial) {
        trial.runSmallStoreReads(/* runs= */ 100);
        trial.runRandomEvents(ServiceTestProfile.READS);
    }

    @Graded(step = "2D", points = 1, rules = "2D.1 2D.2 2D.3 2D.4", runs = 300, hasRandomRuns = true)
    void aReadIndexIsRightInEveryOrderOfReadsRepliesAndElections(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.READS);
    }
}

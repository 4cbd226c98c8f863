// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import io.multiraft.grader.spec.RaftTestProfile;
import io.multiraft.grader.spec.ServiceTestProfile;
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
            title = "in every order of commands and leaders, each request has the right outcome",
            runs = 600,
            hasRandomRuns = true)
    void eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.OPERATIONS);
    }

    @Graded(
            step = "2B",
            points = 1,
            title = "in every order of duplicates and changes of sessions, each command takes effect once",
            runs = 1_000,
            hasRandomRuns = true)
    void eachCommandTakesEffectOnceInEveryOrderOfDuplicates(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.SESSIONS);
    }

    @Graded(
            step = "2B",
            points = 2,
            title = "in every order of replies and timeouts, a client finds the result of each command",
            runs = 1_000,
            hasRandomRuns = true)
    void aClientFindsTheResultOfEachCommandInEveryOrderOfReplies(KvTrial trial) {
        trial.runRandomClientSteps();
    }

    @Graded(
            step = "2C",
            points = 2,
            title = "a server has the right state after every order of restarts and snapshots",
            runs = 500,
            hasRandomRuns = true)
    void aServerHasTheRightStateAfterEveryOrderOfRestartsAndSnapshots(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.SNAPSHOTS);
    }

    @Graded(
            step = "2D",
            points = 1,
            title = "in every order of reads, commands and leaders, each read returns the latest value",
            runs = 500,
            hasRandomRuns = true)
    void eachReadReturnsTheLatestValueInEveryOrderOfCommandsAndLeaders(KvTrial trial) {
        trial.runRandomEvents(ServiceTestProfile.READS);
    }

    @Graded(
            step = "2D",
            points = 1,
            title = "in every order of reads, replies and elections, each read index is right",
            runs = 300,
            hasRandomRuns = true)
    void aReadIndexIsRightInEveryOrderOfReadsRepliesAndElections(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.READS);
    }
}

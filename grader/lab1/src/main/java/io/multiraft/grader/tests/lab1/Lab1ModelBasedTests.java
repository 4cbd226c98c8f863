// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftTrial;

/**
 * Model-based tests of a single server: requests, replies, timeouts and restarts in random order. After each event, the
 * server is compared with {@link io.multiraft.grader.spec the specification}.
 */
final class Lab1ModelBasedTests {

    @Graded(
            step = "1A",
            points = 2,
            rules =
                    "1A.1 1A.2 1A.3 1A.4 1A.5 1A.6 1A.7 1A.8 1A.9 1A.10 1A.11 1A.12 1A.13 1A.role-listener 1A.leader-election",
            runs = 512,
            hasRandomRuns = true)
    void aServerFollowsFigure2InEveryElection(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.ELECTION);
    }

    @Graded(
            step = "1B",
            points = 3,
            rules = "1B.1 1B.2 1B.3 1B.4 1B.5 1B.6 1B.7 1B.8 1B.9 1B.10 1B.11 1B.12 1B.15 1B.16 1B.leader-sends",
            runs = 1_024,
            hasRandomRuns = true)
    void aServerFollowsFigure2WhenItReplicatesEntries(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.REPLICATION);
    }

    @Graded(step = "1C", points = 3, rules = "1C.1 1C.2 1C.3 1C.4 1C.5 1C.6 1C.7", runs = 1_024, hasRandomRuns = true)
    void aServerFollowsFigure2AfterRestarts(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.PERSISTENCE);
    }

    @Graded(
            step = "1D",
            points = 3,
            rules = "1D.1 1D.2 1D.3 1D.4 1D.5 1D.6 1D.7 1D.8 1D.9 1D.11 1D.12 1D.13",
            runs = 3_072,
            hasRandomRuns = true)
    void aServerFollowsFigure13WhenLogsAreCompacted(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.COMPACTION);
    }
}

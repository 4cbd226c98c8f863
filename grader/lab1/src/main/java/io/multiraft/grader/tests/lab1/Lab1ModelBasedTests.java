// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.spec.RaftTestProfile;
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
            title = "a server follows Figure 2 when votes, heartbeats and timeouts occur in random order",
            runs = 800,
            hasRandomRuns = true)
    void aServerFollowsFigure2InEveryElection(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.ELECTION);
    }

    @Graded(
            step = "1B",
            points = 3,
            title = "a server follows Figure 2 when entries, replies and commands occur in random order",
            runs = 1_000,
            hasRandomRuns = true)
    void aServerFollowsFigure2WhenItReplicatesEntries(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.REPLICATION);
    }

    @Graded(
            step = "1C",
            points = 3,
            title = "a server follows Figure 2 even if it restarts at random times",
            runs = 1_000,
            hasRandomRuns = true)
    void aServerFollowsFigure2AfterRestarts(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.PERSISTENCE);
    }

    @Graded(
            step = "1D",
            points = 3,
            title = "a server follows Figure 13 when chunks, entries and compactions occur in random order",
            runs = 4_000,
            hasRandomRuns = true)
    void aServerFollowsFigure13WhenLogsAreCompacted(RaftTrial trial) {
        trial.runRandomEvents(RaftTestProfile.COMPACTION);
    }
}

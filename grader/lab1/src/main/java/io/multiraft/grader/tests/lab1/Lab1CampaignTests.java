// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.lab1.campaign.RaftProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftTrial;

/**
 * Random fault schedules, checked by all Raft oracles; see {@link io.multiraft.grader.lab1.campaign.RaftSchedules}. Each
 * test also finds the bugs of the steps before it, so the last one has the most runs.
 */
final class Lab1CampaignTests {

    @Graded(
            step = "1A",
            points = 4,
            runs = 128,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1", "faults>=1.5"})
    void electionsUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(RaftProfile.ELECTION);
    }

    @Graded(
            step = "1B",
            points = 7,
            runs = 256,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.5", "faults>=2", "committed>=15", "commitsDuringOutages>=0.25"})
    void replicationUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(RaftProfile.REPLICATION);
    }

    /** In a recovery check, the grader starts a copy of a server from its disk, to check what the server has saved. */
    @Graded(
            step = "1C",
            points = 7,
            runs = 256,
            hasRandomRuns = true,
            requiredCoverage = {
                "leaders>=1.5",
                "faults>=2",
                "committed>=15",
                "commitsDuringOutages>=0.25",
                "recoveryChecks>=2"
            })
    void persistenceUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(RaftProfile.PERSISTENCE);
    }

    @Graded(
            step = "1D",
            points = 7,
            rules = "1D.1",
            runs = 384,
            hasRandomRuns = true,
            requiredCoverage = {
                "leaders>=1.5",
                "faults>=2",
                "committed>=15",
                "commitsDuringOutages>=0.25",
                "snapshots>=0.25"
            })
    void compactionUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(RaftProfile.COMPACTION);
    }
}

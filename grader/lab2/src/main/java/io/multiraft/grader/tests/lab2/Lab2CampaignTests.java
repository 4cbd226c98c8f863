// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import io.multiraft.grader.lab2.campaign.KvProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;

/**
 * Runs with random fault schedules. All oracles check the store; see {@link io.multiraft.grader.lab2.campaign.KvSchedules}.
 */
final class Lab2CampaignTests {

    @Graded(
            step = "2A",
            points = 5,
            runs = 256,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.2", "faults>=2", "answered>=30"})
    void resultsAreLinearizableUnderRandomFaults(KvTrial trial) {
        trial.runRandomSchedule(KvProfile.SINGLE_ATTEMPT);
    }

    @Graded(
            step = "2B",
            points = 7,
            runs = 256,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.2", "faults>=2", "answered>=30", "completedByYourClient>=7"})
    void commandsTakeEffectOnceUnderRandomFaults(KvTrial trial) {
        trial.runRandomSchedule(KvProfile.RETRIES);
    }

    @Graded(
            step = "2C",
            points = 8,
            runs = 256,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.2", "faults>=2", "answered>=30", "snapshots>=0.2"})
    void noCommandIsLostOrRepeatedUnderCrashesAndCompaction(KvTrial trial) {
        trial.runRandomSchedule(KvProfile.SNAPSHOTS);
    }

    @Graded(
            step = "2D",
            points = 6,
            runs = 256,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.2", "faults>=2", "answered>=30", "readIndices>=10"})
    void readsAreLinearizableUnderRandomFaults(KvTrial trial) {
        trial.runRandomSchedule(KvProfile.READS);
    }
}

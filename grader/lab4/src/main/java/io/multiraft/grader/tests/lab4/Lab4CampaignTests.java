// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.lab4.campaign.ShardProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.TxnTrial;

/**
 * Runs with random fault schedules. All oracles check the sharded store; see {@link
 * io.multiraft.grader.lab4.campaign.ShardSchedules}.
 */
final class Lab4CampaignTests {

    @Graded(
            step = "4A",
            points = 2,
            runs = 32,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=3", "faults>=2", "answered>=60", "completedByYourClient>=15"})
    void commandsTakeEffectOnceInTheOwningGroupUnderRandomFaults(ShardTrial trial) {
        trial.runRandomSchedule(ShardProfile.FIXED_CONFIG);
    }

    @Graded(
            step = "4B",
            points = 4,
            runs = 32,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=3", "faults>=2", "answered>=30", "versions>=5", "handoversDuringFaults>=0.5"})
    void noWriteIsLostWhileBucketsMoveUnderRandomFaults(ShardTrial trial) {
        trial.runRandomSchedule(ShardProfile.MIGRATION);
    }

    @Graded(
            step = "4D",
            points = 2,
            rules = "4D.6 4D.8",
            runs = 32,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=3", "faults>=2", "answered>=30", "versions>=5", "handoversDuringFaults>=0.5"})
    void previousOwnersDeleteTheirCopiesUnderRandomFaults(ShardTrial trial) {
        trial.runRandomSchedule(ShardProfile.GARBAGE_COLLECTION);
    }

    @Graded(
            step = "4E",
            points = 2,
            runs = 20,
            hasRandomRuns = true,
            requiredCoverage = {"faults>=1", "commits>=5"})
    void transactionsInOneBucketSurviveRandomFaults(TxnTrial trial) {
        trial.runRandomSchedule();
    }

    @Graded(
            step = "4F",
            points = 2,
            runs = 20,
            hasRandomRuns = true,
            requiredCoverage = {"faults>=1", "commits>=2"})
    void transactionsOverBucketsSurviveRandomFaults(TxnTrial trial) {
        trial.runRandomSchedule();
    }

    @Graded(
            step = "4G",
            points = 3,
            runs = 40,
            hasRandomRuns = true,
            requiredCoverage = {"faults>=1", "commits>=1", "clientCrashes>=0.5"})
    void abandonedTransactionsEndWhileBucketsMoveUnderRandomFaults(TxnTrial trial) {
        trial.runRandomSchedule();
    }
}

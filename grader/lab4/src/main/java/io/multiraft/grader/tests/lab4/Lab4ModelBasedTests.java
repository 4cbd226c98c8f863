// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.lab4.spec.ShardTestProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.TxnTrial;

/**
 * Model-based tests of a single group and of its clients: configurations, commands, chunks, deletions, restarts and new
 * leaders in random order. After each event, the code under test is compared with {@link io.multiraft.grader.spec the
 * specification}.
 */
final class Lab4ModelBasedTests {

    @Graded(step = "4A", points = 1, rules = "4A.4")
    void theOwnerIsCheckedWhenACommandIsExecuted(ShardTrial trial) {
        trial.checkCommandAfterLossOfItsBucket();
    }

    @Graded(
            step = "4A",
            points = 1,
            rules = "4A.2 4A.3 4A.4 4A.5 4A.6 4A.7 4A.8 4A.9 4A.one-query 4A.18 4A.19",
            runs = 128,
            hasRandomRuns = true)
    void aGroupExecutesExactlyTheCommandsOnItsBuckets(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.ROUTING);
    }

    @Graded(
            step = "4A",
            points = 1,
            rules = "4A.10 4A.11 4A.12 4A.13 4A.14 4A.15 4A.16 4A.17 4A.config-client 4A.shard-client",
            runs = 256,
            hasRandomRuns = true)
    void aClientFindsTheRightGroupInEveryOrderOfEvents(ShardTrial trial) {
        trial.runRandomClientSteps();
    }

    @Graded(
            step = "4B",
            points = 3,
            rules =
                    "4A.2 4A.8 4A.19 4B.1 4B.2 4B.3 4B.4 4B.5 4B.6 4B.7 4B.8 4B.9 4B.10 4B.11 4B.12 4B.13 4B.14 4B.15 4B.16 4B.17 4B.18 4B.status 4B.push 4B.19 4B.20",
            runs = 256,
            hasRandomRuns = true)
    void bucketsMoveCompletelyInEveryOrderOfEvents(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.MIGRATION);
    }

    @Graded(step = "4C", points = 2, rules = "4C.1 4C.2 4C.5", runs = 64, hasRandomRuns = true)
    void aGroupServesEachBucketThatItHas(ShardTrial trial) {
        trial.checkHandoverWithoutConfigServers();
        trial.runRandomEvents(ShardTestProfile.AVAILABILITY);
    }

    @Graded(step = "4D", points = 3, rules = "4D.1 4D.2 4D.3 4D.4 4D.5 4D.6 4D.8", runs = 128, hasRandomRuns = true)
    void frozenCopiesAreDeletedWhenTheNextOwnerHasThem(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.GARBAGE);
    }

    @Graded(step = "4E", points = 3, runs = 200, hasRandomRuns = true)
    void randomTransactionsInOneBucketAreSerializable(TxnTrial trial) {
        trial.runRandomSteps();
    }

    @Graded(step = "4F", points = 3, runs = 400, hasRandomRuns = true)
    void randomTransactionsOverBucketsAreSerializable(TxnTrial trial) {
        trial.runRandomSteps();
    }

    @Graded(step = "4G", points = 4, runs = 800, hasRandomRuns = true)
    void randomTransactionsAreSerializableDespiteFailures(TxnTrial trial) {
        trial.runRandomSteps();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.spec.ShardTestProfile;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;

/**
 * Model-based tests of a single group and of its clients: configurations, commands, chunks, deletions, restarts and new
 * leaders in random order. After each event, the code under test is compared with {@link io.multiraft.grader.spec the
 * specification}.
 */
final class Lab4ModelBasedTests {

    @Graded(step = "4A", points = 1, title = "the owner of a bucket is checked when a command is executed")
    void theOwnerIsCheckedWhenACommandIsExecuted(ShardTrial trial) {
        trial.checkCommandAfterLossOfItsBucket();
    }

    @Graded(
            step = "4A",
            points = 1,
            title = "in every order of events, a group executes exactly the commands on its own buckets",
            runs = 200,
            hasRandomRuns = true)
    void aGroupExecutesExactlyTheCommandsOnItsBuckets(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.ROUTING);
    }

    @Graded(
            step = "4A",
            points = 1,
            title = "in every order of replies, timeouts and configurations, a client finds the right group",
            runs = 600,
            hasRandomRuns = true)
    void aClientFindsTheRightGroupInEveryOrderOfEvents(ShardTrial trial) {
        trial.runRandomClientSteps();
    }

    @Graded(
            step = "4B",
            points = 3,
            title = "in every order of configurations, chunks and restarts, buckets move completely",
            runs = 300,
            hasRandomRuns = true)
    void bucketsMoveCompletelyInEveryOrderOfEvents(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.MIGRATION);
    }

    @Graded(
            step = "4C",
            points = 2,
            title = "in every order of events, a group serves each bucket that it has",
            runs = 100,
            hasRandomRuns = true)
    void aGroupServesEachBucketThatItHas(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.AVAILABILITY);
    }

    @Graded(
            step = "4D",
            points = 3,
            title = "in every order of events, frozen copies are deleted when the new owner has the buckets",
            runs = 200,
            hasRandomRuns = true)
    void frozenCopiesAreDeletedWhenTheNextOwnerHasThem(ShardTrial trial) {
        trial.runRandomEvents(ShardTestProfile.GARBAGE);
    }
}

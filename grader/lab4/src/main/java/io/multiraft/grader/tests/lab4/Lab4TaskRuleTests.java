// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.lab2.spec.ClientStage;
import io.multiraft.grader.lab4.spec.ShardStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;
import org.junit.jupiter.api.Order;

/** The model-based tests, restricted to what a task knows. They run only in the checks of the tasks, and have no points. */
final class Lab4TaskRuleTests {
    @Order(101)
    @Graded(step = "4A", points = 0, rules = "4A.one-query 4A.18")
    void aLeaderKeepsPollingAfterEachFailure(ShardTrial trial) {
        trial.checkRules(ShardStage.POLLING);
    }

    @Order(102)
    @Graded(step = "4A", points = 0, rules = "4A.9")
    void theBucketsOfTheFirstConfigurationSurviveRestarts(ShardTrial trial) {
        trial.checkRules(ShardStage.FIRST_CONFIG);
    }

    @Order(103)
    @Graded(step = "4A", points = 0, rules = "4A.3 4A.4 4A.5 4A.6 4A.7")
    void theKeyOfACommandDecidesItsBucketAndSession(ShardTrial trial) {
        trial.checkRules(ShardStage.OWNERSHIP);
        trial.checkLossOfBucketWithoutKeys();
    }

    @Order(104)
    @Graded(step = "4A", points = 0, rules = "4A.1 4A.2 4A.8 4A.19")
    void theRangeOfABucketHasExactlyItsKeys(ShardTrial trial) {
        trial.checkRules(ShardStage.KEYS);
    }

    @Order(105)
    @Graded(step = "4A", points = 0, rules = "4A.11 4A.12 4A.14 4A.15")
    void aRoutingClientKeepsQueryingUntilTheDeadline(ShardTrial trial) {
        trial.checkRules(ClientStage.ROUTING_QUEUE);
        trial.checkThatClientBecomesIdle();
    }

    @Order(106)
    @Graded(step = "4A", points = 0, rules = "4A.10 4A.12 4A.14 4A.16")
    void aRoutingClientNumbersAndRoutesEachCommand(ShardTrial trial) {
        trial.checkRules(ClientStage.ROUTING_REQUESTS);
    }

    @Order(107)
    @Graded(step = "4A", points = 0, rules = "4A.13 4A.14 4A.17 4A.shard-client")
    void aRoutingClientHandlesEachError(ShardTrial trial) {
        trial.checkRules(ClientStage.ROUTING_ERRORS);
    }

    @Order(108)
    @Graded(step = "4A", points = 0, rules = "4A.13 4A.14 4A.shard-client")
    void aRoutingClientFindsTheLeaderDespiteOutdatedHints(ShardTrial trial) {
        trial.checkRules(ClientStage.COMPLETE);
        trial.checkClientInEachPartition();
    }

    @Order(109)
    @Graded(step = "4B", points = 0, rules = "4B.1 4B.2 4B.3 4B.4 4B.status")
    void eachVersionGivesEachBucketTheRightStatus(ShardTrial trial) {
        trial.checkRules(ShardStage.VERSIONS);
    }

    @Order(110)
    @Graded(step = "4B", points = 0, rules = "4B.5 4B.6 4B.7 4B.8 4B.14 4B.19")
    void anyFrozenCopyIsSentCompletelyAndNotTooEarly(ShardTrial trial) {
        trial.checkRules(ShardStage.SENDING);
    }

    @Order(111)
    @Graded(step = "4B", points = 0, rules = "4B.13 4B.20 4B.push")
    void aNewOwnerAsksEachServerAndProposesTheChunk(ShardTrial trial) {
        trial.checkRules(ShardStage.REQUESTING);
    }

    @Order(112)
    @Graded(step = "4B", points = 0, rules = "4B.9 4B.10 4B.12 4B.13 4B.14 4B.20")
    void onlyTheNextChunkIsInstalled(ShardTrial trial) {
        trial.checkRules(ShardStage.INSTALLING);
    }

    @Order(113)
    @Graded(step = "4B", points = 0, rules = "4B.8 4B.11 4B.12")
    void aReceivedBucketHasExactlyTheDataOfItsChunks(ShardTrial trial) {
        trial.checkRules(ShardStage.STORING);
    }

    @Order(114)
    @Graded(step = "4B", points = 0, rules = "4B.15 4B.16 4B.17")
    void anUnassignedBucketComesFromItsLastOwner(ShardTrial trial) {
        trial.checkRules(ShardStage.UNASSIGNED);
    }

    @Order(115)
    @Graded(step = "4B", points = 0, rules = "4B.18 4B.20")
    void aLeaderProposesOneNoOpInEachTerm(ShardTrial trial) {
        trial.checkRules(ShardStage.NO_OP);
    }

    @Order(116)
    @Graded(step = "4C", points = 0, rules = "4C.1 4C.2")
    void exactlyTheCompleteBucketsAreServed(ShardTrial trial) {
        trial.checkRules(ShardStage.SERVING);
    }

    @Order(117)
    @Graded(step = "4C", points = 0, rules = "4C.3 4C.5")
    void aHandoverNeedsOnlyItsTwoGroups(ShardTrial trial) {
        trial.checkRules(ShardStage.INDEPENDENT_HANDOVERS);
    }

    @Order(118)
    @Graded(step = "4D", points = 0, rules = "4D.1 4D.2 4D.7 4D.8")
    void aNewOwnerAsksForEachDeletionUntilItGetsOk(ShardTrial trial) {
        trial.checkRules(ShardStage.ASKING_TO_DELETE);
    }
}

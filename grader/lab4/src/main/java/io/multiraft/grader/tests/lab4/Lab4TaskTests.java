// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.lab4.spec.ShardStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;
import org.junit.jupiter.api.Order;

/** One test for each of the first tasks of a step, in the order of the handout. None needs a later task. */
final class Lab4TaskTests {

    @Order(1)
    @Graded(step = "4A", points = 1, rules = "4A.one-query 4A.18")
    void aLeaderProposesTheFirstConfiguration(ShardTrial trial) {
        trial.checkTask(ShardStage.POLLING);
    }

    @Order(2)
    @Graded(step = "4A", points = 1, rules = "4A.9")
    void aGroupAdoptsAndStoresTheFirstConfiguration(ShardTrial trial) {
        trial.checkTask(ShardStage.FIRST_CONFIG);
    }

    @Order(3)
    @Graded(step = "4A", points = 1, rules = "4A.5 4A.6")
    void aGroupWithoutBucketsRejectsCommands(ShardTrial trial) {
        trial.checkTask(ShardStage.OWNERSHIP);
    }

    @Order(4)
    @Graded(step = "4B", points = 1, rules = "4B.1 4B.2 4B.4")
    void aGroupAdoptsTheVersionsOneByOne(ShardTrial trial) {
        trial.checkTask(ShardStage.VERSIONS);
    }

    @Order(5)
    @Graded(step = "4B", points = 1, rules = "4B.3 4B.5 4B.7 4B.8 4B.19")
    void aPreviousOwnerSendsItsFrozenCopy(ShardTrial trial) {
        trial.checkTask(ShardStage.SENDING);
    }

    @Order(6)
    @Graded(step = "4B", points = 1, rules = "4B.13")
    void aNewOwnerRequestsItsBucket(ShardTrial trial) {
        trial.checkTask(ShardStage.REQUESTING);
    }

    @Order(7)
    @Graded(step = "4B", points = 1, rules = "4B.9 4B.12")
    void aNewOwnerServesItsBucketAfterTheLastChunk(ShardTrial trial) {
        trial.checkTask(ShardStage.INSTALLING);
    }

    @Order(8)
    @Graded(step = "4D", points = 1, rules = "4D.5 4D.6")
    void aPreviousOwnerDeletesItsFrozenCopyOnRequest(ShardTrial trial) {
        trial.checkTask(ShardStage.DELETING);
    }

    @Order(9)
    @Graded(step = "4D", points = 0, rules = "4D.3 4D.4 4D.5 4D.6")
    void eachDeleteRemovesOnlyItsCopyAndGetsTheRightReply(ShardTrial trial) {
        trial.checkRules(ShardStage.DELETING);
    }
}

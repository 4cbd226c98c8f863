// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.lab4.spec.RoutingTask;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;
import org.junit.jupiter.api.Order;

/** The checks of the tasks in which the client is built. They have no points, and demand less than the graded tests. */
final class Lab4ClientCheckTests {

    @Order(1)
    @Graded(step = "4A", points = 0, rules = "4A.config-client 4A.12")
    void aRoutingClientQueriesTheConfiguration(ShardTrial trial) {
        trial.checkClientTask(RoutingTask.QUERY);
    }

    @Order(2)
    @Graded(step = "4A", points = 0, rules = "4A.10 4A.12")
    void aRoutingClientSendsItsCommandToTheOwner(ShardTrial trial) {
        trial.checkClientTask(RoutingTask.SEND);
    }

    @Order(4)
    @Graded(step = "4A", points = 0, rules = "4A.shard-client")
    void aRoutingClientReturnsTheResultOfEachCommand(ShardTrial trial) {
        trial.checkClientTask(RoutingTask.RETURN_RESULTS);
    }

    @Order(6)
    @Graded(step = "4A", points = 0, rules = "4A.14 4A.shard-client")
    void aRoutingClientFollowsAHintToTheLeader(ShardTrial trial) {
        trial.checkClientTask(RoutingTask.FOLLOW_HINT);
    }

    @Order(5)
    @Graded(step = "4A", points = 0, rules = "4A.12 4A.shard-client")
    void aRoutingClientFindsTheNewOwnerOfABucket(ShardTrial trial) {
        trial.checkClientTask(RoutingTask.FIND_NEW_OWNER);
    }

    @Order(3)
    @Graded(step = "4A", points = 0, rules = "4A.15 4A.shard-client")
    void aRoutingClientWithoutRepliesRetriesAndGivesUp(ShardTrial trial) {
        trial.checkClientTask(RoutingTask.GIVE_UP);
    }
}

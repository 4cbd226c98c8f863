// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.text.Text;
import org.junit.jupiter.api.Order;

/** The tests of a step, restricted to what a task knows. They run only in the checks of the tasks, and have no points. */
final class Lab3TaskRuleTests {
    @Order(101)
    @Graded(step = "3B", points = 0, rules = "3B.6 3B.7", runs = 64)
    void eachQueryOfANewServerHasTheRightReply(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.QUERIES);
    }

    @Order(102)
    @Graded(step = "3B", points = 0, rules = "3B.1 3B.2 3B.3 3B.4 3B.5", runs = 256)
    void eachValidJoinAndMoveHasTheRightEffect(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.JOIN_AND_MOVE);
    }

    @Order(103)
    @Graded(step = "3B", points = 0, rules = "3B.10")
    void aConfigurationNeverExceedsTheSizeLimit(ConfigTrial trial) {
        Lab3ServiceTests.checkInvalidBytesAndOversizedConfigsAreRefused(
                trial.cluster(1, 10), ApplicationUnderTest.withEmptyState(trial, 10));
    }

    @Order(104)
    @Graded(step = "3B", points = 0, rules = "3B.8 3B.9", runs = 256)
    void eachValidLeaveHasTheRightEffect(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.LEAVE);
    }

    @Order(105)
    @Graded(step = "3B", points = 0, rules = "3B.10 3B.11 3B.12", runs = 256)
    void exactlyTheInvalidLeavesAndMovesAreRefused(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.INVALID_LEAVE_AND_MOVE);
    }

    @Order(106)
    @Graded(step = "3B", points = 0, rules = "3B.10 3B.11 3B.12", runs = 256)
    void exactlyTheInvalidJoinsAreRefused(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.INVALID_JOIN);
    }

    @Order(107)
    @Graded(step = "3C", points = 0, rules = "3C.1", runs = 64)
    void noCommandChangesAnOlderVersion(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.OLDER_VERSIONS);
    }

    @Order(108)
    @Graded(step = "3C", points = 0, rules = "3C.1 3C.3")
    void manyVersionsAreStoredOneByOne(ConfigTrial trial) {
        Lab3HistoryTests.checkThousandVersions(trial, ApplicationUnderTest.withEmptyState(trial, 30));
        Lab3HistoryTests.checkHighVersionNumbers(trial, server -> server, Text.of("config.original-server"));
    }

    @Order(109)
    @Graded(step = "3C", points = 0, rules = "3C.1 3C.2", runs = 64)
    void aServerReloadsItsStateAfterEachRestartAndSnapshot(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigStage.RESTARTS);
    }
}

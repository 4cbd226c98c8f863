// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.Graded;

/**
 * Model-based tests of the config server: commands, queries, restarts and snapshots in random order. Its application is
 * called directly, without a network.
 */
final class Lab3ModelBasedTests {

    @Graded(
            step = "3B",
            points = 2,
            title = "in every order, each command has the right effect and reply",
            runs = 400,
            hasRandomRuns = true)
    void eachCommandHasTheRightEffectAndReplyInEveryOrder(ConfigTrial trial) {
        trial.runRandomEvents(ConfigModelTest.random(trial, ConfigTestProfile.COMMANDS));
    }

    @Graded(
            step = "3C",
            points = 2,
            title = "all versions are right after every order of commands, restarts and snapshots",
            runs = 400,
            hasRandomRuns = true)
    void allVersionsAreRightAfterEveryOrderOfCommandsRestartsAndSnapshots(ConfigTrial trial) {
        trial.runRandomEvents(ConfigModelTest.random(trial, ConfigTestProfile.HISTORY));
    }
}

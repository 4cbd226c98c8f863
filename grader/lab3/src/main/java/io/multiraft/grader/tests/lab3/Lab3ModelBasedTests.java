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
            rules = "3B.2 3B.3 3B.4 3B.5 3B.6 3B.7 3B.8 3B.9 3B.10 3B.11 3B.12",
            runs = 300,
            hasRandomRuns = true)
    void eachCommandHasTheRightEffectAndReplyInEveryOrder(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigTestProfile.COMMANDS);
    }

    @Graded(step = "3C", points = 2, rules = "3C.1 3C.2", runs = 300, hasRandomRuns = true)
    void allVersionsAreRightAfterEveryOrderOfCommandsRestartsAndSnapshots(ConfigTrial trial) {
        ConfigModelTest.run(trial, ConfigTestProfile.HISTORY);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.hidden;

import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftTrial;

/**
 * An example of a hidden test, for the grader's own tests. It is not graded, because the name of its class does not end
 * with "Tests".
 */
public final class HiddenExample {
    @Graded(step = "1A", points = 1, title = "nine servers elect a leader")
    void nineServersElectALeader(RaftTrial trial) {
        trial.cluster(9).awaitLeader();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.hidden;

import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftTrial;

/** A hidden test for the tests of the grader. It is not graded, because the name of its class does not end with "Tests". */
public final class HiddenExample {
    @Graded(step = "1A", points = 1, title = "nine servers elect a leader")
    void nineServersElectALeader(RaftTrial trial) {
        trial.cluster(9).awaitLeader();
    }
}

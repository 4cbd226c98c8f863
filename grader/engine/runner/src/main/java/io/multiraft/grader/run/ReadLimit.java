// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.RunMetrics;
import io.multiraft.grader.text.Text;

/**
 * Limits the stored data and the messages that the servers get in one run. An isolated grading keeps all of it in memory.
 * Other gradings apply the same limit, so that they give the same verdict.
 */
final class ReadLimit {
    private static final long MAX_MEGABYTES = 100;

    private ReadLimit() {}

    /** Returns {@code passed}, or a failure if one of its runs has exceeded the limit. */
    static RunOutcome check(RunOutcome.Passed passed, RunMetrics metrics) {
        return metrics.mostReadBytes() > MAX_MEGABYTES * 1_000_000 ? exceeded(passed.totals()) : passed;
    }

    static RunOutcome exceeded(RunTotals totals) {
        return new RunOutcome.FailedOutsideRun(
                totals, Property.SIZE_BUDGET, Text.of("run.reads-too-much", MAX_MEGABYTES));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.GradeReport.Test;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the failure that is described in detail and should be fixed first. One bug usually makes many tests fail, so
 * this class looks for the failure closest to the cause: in the first failed step, it chooses the first {@link
 * TestKind} with a failure, and prefers a violation by a single server over the violations that follow from it.
 */
public final class PrimaryFailure {
    private PrimaryFailure() {}

    /** All tests with a failure or an error in the steps that were started, in the order of the report. */
    static List<Test> failedTests(GradeReport report) {
        return report.allSteps()
                .filter(step -> step.status() != Status.NOT_STARTED)
                .flatMap(step -> step.tests().stream())
                .filter(test -> test.status() == Status.FAILED || test.status() == Status.ERROR)
                .toList();
    }

    /** The test whose failure should be fixed first; empty if no test failed. */
    public static Optional<Test> of(GradeReport report) {
        List<Test> failed = failedTests(report);
        return failed.stream()
                .filter(test -> test.step().equals(failed.get(0).step()))
                .min(Comparator.comparing((Test test) -> test.failure().wasSkipped())
                        .thenComparing(Test::kind)
                        .thenComparing(test -> distanceFromCause(test.failure().property())));
    }

    /** Rank of a property: lower for rules that a single server breaks, higher for the consequences of such a bug. */
    public static int distanceFromCause(Property property) {
        if (property == null) {
            return 0;
        }
        return switch (property) {
            case CRASH, FORBIDDEN_API, PROTOCOL, VOTE_ONCE, LOG_MATCHING, DURABILITY, MONOTONICITY -> 0;
            case ELECTION_SAFETY -> 1;
            case LEADER_COMPLETENESS, STATE_MACHINE_SAFETY, APPLY_ORDER, SINGLE_OWNER, HANDOVER -> 2;
            case CONFIG_BALANCE, CONFIG_MINIMAL_MOVES, CONFIG_HISTORY, EXACTLY_ONCE -> 3;
            case LINEARIZABILITY -> 4;
            case DETERMINISM -> 5;
            case SIZE_BUDGET, RPC_BUDGET, AVAILABILITY, LIVENESS -> 6;
        };
    }
}

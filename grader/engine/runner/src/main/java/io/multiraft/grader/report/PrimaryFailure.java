// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.google.common.collect.Iterables;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.LaterGap;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.GradeReport.Test;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the failure that is described in detail and should be fixed first. One bug usually makes many tests fail, so
 * this class looks for the clearest one of the earliest task. Of those with a {@linkplain StorySize#isShort short}
 * explanation, it prefers the first {@link TestKind}, then the violation that is closest to the cause, then the fewest words.
 * If none is short, the fewest words decide. A randomized test comes after these: its faults are few, but do not tell
 * what the servers did. A call of an unwritten method tells even less, so it comes last.
 */
public final class PrimaryFailure {
    private static final int NO_TASK = Integer.MAX_VALUE;
    private static final Comparator<Test> CLEAREST_FIRST = Comparator.comparing(
                    (Test test) -> test.failure().wasSkipped())
            .thenComparing(PrimaryFailure::reachedGap)
            .thenComparing(test -> test.kind() == TestKind.RANDOMIZED)
            .thenComparing(test -> size(test).isShort() ? 0 : size(test).words())
            .thenComparing(Test::kind, Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(test -> distanceFromCause(test.failure().property()))
            // the tests of single rules are in the order of the handout
            .thenComparing(
                    test -> test.kind() == TestKind.SINGLE_RULE ? 0 : size(test).words());

    private PrimaryFailure() {}

    /**
     * All tests with a failure or an error in the steps that were started, in the order of the report. While a step has
     * gaps, the tests that need later tasks are left out.
     */
    static List<Test> failedTests(GradeReport report) {
        return report.allSteps()
                .filter(step -> step.status() != Status.NOT_STARTED)
                .flatMap(step -> failedTests(step).stream())
                .toList();
    }

    private static List<Test> failedTests(GradeReport.Step step) {
        List<Test> failed = step.tests().stream()
                .filter(test -> test.status() == Status.FAILED || test.status() == Status.ERROR)
                .toList();
        return step.hasGaps() ? TaskProgress.of(step.step(), step.tests()).urgent(failed) : failed;
    }

    /** The test whose failure should be fixed first; empty if no test failed. */
    public static Optional<Test> of(GradeReport report) {
        List<Test> failed = failedTests(report);
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        // a step that costs points comes first
        Test first = Iterables.find(failed, test -> costsPoints(report, test.step()), failed.get(0));
        return among(
                failed.stream().filter(test -> test.step().equals(first.step())).toList());
    }

    /** Whether a test of {@code step} that has points has not passed. */
    public static boolean costsPoints(GradeReport report, String step) {
        return report.allTests()
                .anyMatch(test -> step.equals(test.step()) && test.points() > 0 && test.status() != Status.PASSED);
    }

    /** Chooses among the failed tests of one step, which are in the order of a report. */
    public static Optional<Test> among(List<Test> failed) {
        int firstTask = failed.stream().mapToInt(PrimaryFailure::taskOf).min().orElse(NO_TASK);
        List<Test> ofTask =
                failed.stream().filter(test -> taskOf(test) == firstTask).toList();
        return ofTask.stream()
                .filter(test -> test.kind() == TestKind.TASK && !test.failure().wasSkipped() && !reachedGap(test))
                .findFirst()
                .or(() -> ofTask.stream().min(CLEAREST_FIRST));
    }

    private static int taskOf(Test test) {
        return test.failure().wasSkipped() ? NO_TASK : taskOf(test.name());
    }

    /** The number of the task that {@code test} checks; higher than all of these if it checks none. */
    public static int taskOf(String test) {
        return LabTask.checkedBy(test).map(LabTask::number).orElse(NO_TASK);
    }

    /** Whether a later {@code test} of this {@code kind} can be chosen instead of {@code chosen}, if it fails. */
    public static boolean canReplace(String test, TestKind kind, Test chosen) {
        if (taskOf(test) != taskOf(chosen)) {
            return taskOf(test) < taskOf(chosen);
        }
        if (reachedGap(chosen)) {
            return true;
        }
        if (chosen.kind() == TestKind.TASK) {
            return false;
        }
        if (!size(chosen).isShort()) {
            return kind != TestKind.RANDOMIZED || kind == chosen.kind();
        }
        return kind == chosen.kind()
                && (kind != TestKind.SINGLE_RULE
                        || distanceFromCause(chosen.failure().property()) > 0);
    }

    /** A call of an unwritten method shows that something went wrong before, but not what. */
    private static boolean reachedGap(Test test) {
        return LaterGap.isKindOfGap(test.failure().kind());
    }

    private static StorySize size(Test test) {
        return StorySize.of(test.failure());
    }

    /** Rank of a property: lower for rules that a single server breaks, higher for the consequences of such a bug. */
    private static int distanceFromCause(Property property) {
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

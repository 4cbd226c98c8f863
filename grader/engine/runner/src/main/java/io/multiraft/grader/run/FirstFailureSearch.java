// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Runs the tests of one step in the order in which the {@link PrimaryFailure} becomes certain soonest. */
final class FirstFailureSearch {
    private final List<TestCase> orderOfReport;
    private final List<TestCase> orderOfRuns;
    private final Scheduler.Batch batch;

    /** The {@code tests} are in the order of a report. Nothing runs yet. */
    FirstFailureSearch(List<PlannedTest> tests, Scheduler scheduler, RunSeeds seeds, Workers workers) {
        List<PlannedTest> byTask = tests.stream()
                .sorted(Comparator.comparingInt(
                        planned -> PrimaryFailure.taskOf(planned.test().name())))
                .toList();
        orderOfReport = tests.stream().map(PlannedTest::test).toList();
        orderOfRuns = byTask.stream().map(PlannedTest::test).toList();
        batch = scheduler.new Batch(byTask, seeds, workers);
    }

    /**
     * Runs tests until no other one can take the place of the failure to fix first, and returns that. Empty if only the
     * whole step can tell, because in code with gaps, a later result can show that a failure only has to wait.
     *
     * @param report the report on some tests of the step
     */
    Optional<GradeReport.Test> run(Function<List<Tally>, GradeReport> report) {
        Predicate<TestCase> wanted = any -> true;
        while (true) {
            batch.runUntilFailure(wanted);
            GradeReport soFar = report.apply(known());
            Optional<GradeReport.Test> first = PrimaryFailure.of(soFar);
            if (first.isEmpty() || soFar.allSteps().anyMatch(GradeReport.Step::hasGaps)) {
                return Optional.empty();
            }
            wanted = test -> canReplace(test, first.get());
            if (batch.unfinished().stream().map(Tally::test).noneMatch(wanted)) {
                return first;
            }
        }
    }

    private boolean canReplace(TestCase test, GradeReport.Test failed) {
        boolean isEarlier = orderOfRuns.stream()
                .takeWhile(each -> !each.name().equals(failed.name()))
                .filter(each -> PrimaryFailure.taskOf(each.name()) <= PrimaryFailure.taskOf(failed.name()))
                .anyMatch(test::equals);
        return isEarlier || PrimaryFailure.canReplace(test.name(), test.kind(), failed);
    }

    /** The tests that have a result, in the order of a report. */
    List<Tally> known() {
        return inOrderOfReport(batch.finished());
    }

    /** Runs the other tests, and returns all in the order of a report. */
    List<Tally> finish() {
        return inOrderOfReport(batch.finish());
    }

    private List<Tally> inOrderOfReport(List<Tally> tallies) {
        return tallies.stream()
                .sorted(Comparator.comparingInt(tally -> orderOfReport.indexOf(tally.test())))
                .toList();
    }
}

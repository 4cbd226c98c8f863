// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** The third stage of a {@link Grading}: turns the tallies into a report, in as much detail as was requested. */
record Reporter(GradingRequest request, LayerCompiler compiler, Workers workers) {
    /**
     * Builds the report. Unless it has only verdicts, this runs failed tests again.
     *
     * @param changedCode what repeats each test whose result is not that of the requested code
     */
    GradeReport report(Collection<Tally> tallies, List<Text> notes, Map<TestCase, ImplementationChoice> changedCode) {
        FailureReporter failures = new FailureReporter(
                request, changedCode, new FaultyLayerFinder(compiler, workers, request.seeds()), workers);
        GradeReport verdicts = builder(failures::describeBriefly).build(tallies, notes);
        return switch (request.detail()) {
            case VERDICT -> verdicts;
            case FIRST_MISTAKE -> withFirstMistake(verdicts, tallies, notes, failures);
            case FULL -> {
                tallies.forEach(tally -> request.pages().delete(tally.test().name()));
                int jobs = request.isolation().isPresent() ? 1 : request.jobs();
                yield builder(FailureAnalyses.of(tallies, verdicts, failures, jobs))
                        .build(tallies, notes);
            }
        };
    }

    private GradeReport withFirstMistake(
            GradeReport verdicts, Collection<Tally> tallies, List<Text> notes, FailureReporter failures) {
        Optional<String> primary = PrimaryFailure.of(verdicts).map(GradeReport.Test::name);
        if (primary.isEmpty()) {
            return verdicts;
        }
        for (Tally tally : tallies) {
            if (tally.test().name().equals(primary.get())) {
                tally.replaceLast(failures.findMistake(tally.planned(), tally.lastOutcome()));
            }
        }
        return builder(failures::describeBriefly).build(tallies, notes);
    }

    private GradeReportBuilder builder(BiFunction<PlannedTest, RunOutcome, GradeReport.Failure> explain) {
        return new GradeReportBuilder(
                request.seeds().base(), request.selection().wholeSteps(), explain, compiler);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The third stage of a {@link Grading}: turns the tallies into a report, in as much detail as was requested. */
final class Reporter {
    private final GradingRequest request;
    private final LayerCompiler compiler;
    private final FailureReporter failures;
    private final Map<TestCase, GradeReport.Failure> analyses = new HashMap<>();

    /** {@code changedCode} says what repeats each test whose result is not that of the requested code. It may grow. */
    Reporter(
            GradingRequest request,
            LayerCompiler compiler,
            Workers workers,
            Map<TestCase, ImplementationChoice> changedCode) {
        this.request = request;
        this.compiler = compiler;
        this.failures = new FailureReporter(
                request, changedCode, new FaultyLayerFinder(compiler, workers, request.seeds()), workers);
    }

    /** The report with the analyses that have been made. It runs nothing. */
    GradeReport report(Collection<Tally> tallies, List<Text> notes) {
        return new GradeReportBuilder(
                        request.seeds().base(), request.selection().wholeSteps(), this::describe, compiler)
                .build(tallies, notes);
    }

    private GradeReport.Failure describe(PlannedTest planned, RunOutcome outcome) {
        GradeReport.Failure analysis = analyses.get(planned.test());
        return analysis != null ? analysis : failures.describeBriefly(planned, outcome);
    }

    /** Analyses the failure that should be fixed first. This runs its test again. */
    void analyseFirst(Tally failed) {
        PlannedTest planned = failed.planned();
        request.pagesIfWritten().ifPresent(pages -> pages.delete(failed.test().name()));
        analyses.put(
                failed.test(),
                request.detail().writesPages()
                        ? failures.analyse(planned, failed.lastOutcome())
                        : failures.describeBriefly(planned, failures.findMistake(planned, failed.lastOutcome())));
    }

    /** Replaces the files of all tests but the one that was {@linkplain #analyseFirst analysed first}. */
    void analyseOthers(Collection<Tally> tallies) {
        List<Tally> others = tallies.stream()
                .filter(tally -> !analyses.containsKey(tally.test()))
                .toList();
        request.pagesIfWritten()
                .ifPresent(pages ->
                        others.forEach(tally -> pages.delete(tally.test().name())));
        List<Tally> failed = others.stream()
                .filter(tally -> tally.hasFailed() || tally.status() == GradeReport.Status.ERROR)
                .toList();
        if (request.detail() == GradingRequest.Detail.FULL) {
            analyses.putAll(
                    FailureAnalyses.of(failed, failures, request.isolation().isPresent() ? 1 : request.jobs()));
        } else if (request.detail() == GradingRequest.Detail.FIRST_FAILURE) {
            failed.forEach(tally -> PostponedPage.of(tally.test(), request).store(request.pages()));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.FutureResults;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Failure;
import io.multiraft.grader.report.PrimaryFailure;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/** Analyses all failures of a grading, several at a time. The one that the report describes gets most of the work. */
final class FailureAnalyses {
    /** Each recording takes memory in the same worker process. */
    private static final int MAX_THREADS = 3;

    /** Otherwise, the longest analysis would often run alone at the end. */
    private static final Comparator<Tally> LONGEST_RUN_FIRST = Comparator.comparingLong(
            tally -> -tally.lastOutcome().lastRun().orElseThrow().events());

    private FailureAnalyses() {}

    /** Returns the analysis of each test that has failed in {@code brief}, the report without analyses. */
    static BiFunction<PlannedTest, RunOutcome, Failure> of(
            Collection<Tally> tallies, GradeReport brief, FailureReporter reporter, int jobs) {
        List<Tally> failed = tallies.stream()
                .filter(tally -> tally.lastOutcome() instanceof RunOutcome.FailedInRun)
                .sorted(LONGEST_RUN_FIRST)
                .toList();
        String primary = PrimaryFailure.of(brief).map(GradeReport.Test::name).orElse("");
        Map<TestCase, Future<Failure>> analyses = new HashMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(jobs, MAX_THREADS));
        try {
            for (Tally tally : failed) {
                ReportBudget budget = tally.test().name().equals(primary)
                        ? ReportBudget.PRIMARY
                        : ReportBudget.sharedBy(failed.size());
                RunOutcome.FailedInRun outcome = (RunOutcome.FailedInRun) tally.lastOutcome();
                analyses.put(tally.test(), threads.submit(() -> reporter.analyse(tally.planned(), outcome, budget)));
            }
            Map<TestCase, Failure> results = Map.copyOf(Maps.transformValues(analyses, FutureResults::await));
            return (planned, outcome) -> results.containsKey(planned.test())
                    ? results.get(planned.test())
                    : reporter.analyse(planned, outcome);
        } finally {
            threads.shutdownNow();
        }
    }
}

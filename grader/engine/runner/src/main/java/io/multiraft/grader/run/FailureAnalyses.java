// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Maps;
import com.google.common.collect.Ordering;
import io.multiraft.grader.campaign.FutureResults;
import io.multiraft.grader.report.GradeReport.Failure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Analyses the further failures of a grading, several at a time. They share one budget. */
final class FailureAnalyses {
    /** Each recording takes memory in the same worker process. */
    private static final int MAX_THREADS = 3;

    /** Otherwise, the longest analysis would often run alone at the end. */
    private static final Comparator<Tally> LONGEST_RUN_FIRST = Comparator.comparingLong(tally ->
            -tally.lastOutcome().lastRun().map(RunOutcome.LastRun::events).orElse(0L));

    private FailureAnalyses() {}

    /** Returns the analysis of each of the {@code failed} tests. */
    static Map<TestCase, Failure> of(List<Tally> failed, FailureReporter reporter, int jobs) {
        Map<TestCase, Future<Failure>> analyses = new HashMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(jobs, MAX_THREADS));
        try {
            for (Tally tally : Ordering.from(LONGEST_RUN_FIRST).sortedCopy(failed)) {
                if (tally.lastOutcome() instanceof RunOutcome.FailedInRun outcome) {
                    ReportBudget budget = ReportBudget.sharedBy(failed.size());
                    analyses.put(
                            tally.test(), threads.submit(() -> reporter.analyse(tally.planned(), outcome, budget)));
                }
            }
            Map<TestCase, Failure> results = new HashMap<>(Maps.transformValues(analyses, FutureResults::await));
            // these may end the worker process, so they run alone
            failed.forEach(tally -> results.computeIfAbsent(
                    tally.test(), any -> reporter.analyse(tally.planned(), tally.lastOutcome())));
            return results;
        } finally {
            threads.shutdownNow();
        }
    }
}

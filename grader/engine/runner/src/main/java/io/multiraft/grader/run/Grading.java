// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Executes a {@link GradingRequest} in three stages. The {@link TestPlanner} decides on which classes each test runs, the
 * {@link Scheduler} runs the tests, and the {@link Reporter} describes their outcomes. After a failure, more tests may be
 * planned and run: the checks of tasks, and repetitions on the reference's lower layers. The steps are graded one after
 * the other, and the failure to fix first is reported as soon as no test can take its place.
 */
public final class Grading {
    /**
     * What a grading has found.
     *
     * @param changedCode by the name of a test, what a later command must request to repeat it, if this differs from the request
     * @param referenceLayers by the name of a test, the layers for which the reference has stood in from the start
     * @param brokenLabs why labs were {@linkplain GradingRequest#skipsBrokenLabs skipped}
     */
    public record Result(
            GradeReport report,
            Map<String, ImplementationChoice> changedCode,
            Map<String, List<Layer>> referenceLayers,
            List<ImplementationException> brokenLabs) {

        /** The same result with an extended report. */
        public Result with(GradeReport other) {
            return new Result(other, changedCode, referenceLayers, brokenLabs);
        }
    }

    private final GradingRequest request;
    private final GradingProgress progress;
    private final TestPlanner planner;
    private final Scheduler scheduler;
    private final Workers workers;
    private final ReferenceFallback fallback;
    private final Reporter reporter;
    private final List<Tally> tallies = new ArrayList<>();
    private final Map<TestCase, Tally> addedChecks = new HashMap<>();
    private final List<ReferenceFallback.Result> replaced = new ArrayList<>();
    private final Map<TestCase, ImplementationChoice> changedCode = new HashMap<>();
    private boolean awaitsFirstFailure;

    private Grading(GradingRequest request, GradingProgress progress, Workers workers) {
        this.request = request;
        this.progress = progress;
        this.planner = new TestPlanner(request, progress);
        this.scheduler = new Scheduler(request, progress);
        this.workers = workers;
        this.fallback = new ReferenceFallback(
                planner, request.seeds(), (tests, seeds) -> scheduler.runAgain(tests, seeds, workers));
        this.reporter = new Reporter(request, planner.compiler(), workers, changedCode);
        this.awaitsFirstFailure = request.detail() != GradingRequest.Detail.VERDICT;
    }

    /**
     * Grades the code.
     *
     * @throws ImplementationException if it is missing or does not compile
     * @throws CancellationException if the sandbox of the request was stopped
     */
    public static Result execute(GradingRequest request, GradingProgress progress) {
        try (Workers workers = Workers.start(request)) {
            return new Grading(request, progress, workers).grade();
        }
    }

    private Result grade() {
        List<PlannedTest> plan = planner.plan(request.selection().tests());
        List<List<PlannedTest>> steps = List.copyOf(
                Multimaps.asMap(Multimaps.index(plan, planned -> planned.test().step()))
                        .values());
        for (int i = 0; i < steps.size(); i++) {
            gradeStep(steps.get(i), /* isLast= */ i == steps.size() - 1);
        }
        reporter.analyseOthers(tallies);
        List<Text> notes = new ArrayList<>(fallback.notes(replaced, request.codeOfReader()));
        notes.addAll(planner.notes());
        return new Result(
                reporter.report(tallies, notes),
                changedCode.entrySet().stream()
                        .collect(Collectors.toMap(each -> each.getKey().name(), Map.Entry::getValue)),
                plan.stream()
                        .collect(Collectors.toMap(
                                each -> each.test().name(), PlannedTest::referenceLayers, (first, same) -> first)),
                planner.brokenLabs());
    }

    private void gradeStep(List<PlannedTest> tests, boolean isLast) {
        FirstFailureSearch search = new FirstFailureSearch(tests, scheduler, request.seeds(), workers);
        if (awaitsFirstFailure) {
            search.run(known -> reporter.report(classified(known), List.of()))
                    .filter(test -> isLast || test.points() > 0)
                    .ifPresent(test -> reportUnlessReplaced(test, classified(search.known())));
        }
        List<Tally> ofStep = classified(search.finish());
        if (request.purpose().fallsBackOnReference()) {
            fallback.prepare(ofStep);
        }
        List<Tally> counting =
                ofStep.stream().map(tally -> counting(tally, ofStep)).toList();
        tallies.addAll(counting);
        if (awaitsFirstFailure) {
            GradeReport soFar = reporter.report(tallies, List.of());
            PrimaryFailure.of(soFar)
                    .filter(test -> isLast || PrimaryFailure.costsPoints(soFar, test.step()))
                    .ifPresent(test -> reportFirst(test, tallies));
        }
        if (planner.brokenLabs().isEmpty()) { // otherwise, there may be an error instead of a report
            progress.finishedStep(reporter.report(counting, planner.notes()));
        }
    }

    /** Copies of the tallies of one step, with the checks that a failure requires, and with their final statuses. */
    private List<Tally> classified(List<Tally> ofStep) {
        List<Tally> all = new ArrayList<>(ofStep);
        if (request.purpose().runsChecks()
                && request.selection()
                        .wholeSteps()
                        .contains(ofStep.getFirst().test().step())
                && !ofStep.stream().allMatch(tally -> tally.lastOutcome().hasPassed())) {
            all.addAll(TaskChecks.complete(ofStep, planner.catalogue(), this::runCheck));
        }
        all.replaceAll(Tally::copy);
        TaskChecks.classifySteps(all, planner.namedTasks(), planner.compiler());
        return all;
    }

    private Tally runCheck(TestCase test) {
        return addedChecks.computeIfAbsent(
                test,
                any -> scheduler
                        .run(List.of(planner.plan(test)), request.seeds(), workers)
                        .getFirst());
    }

    private void reportUnlessReplaced(GradeReport.Test first, List<Tally> ofStep) {
        if (replacementOf(tallyOf(first, ofStep), ofStep).isEmpty()) {
            reportFirst(first, ofStep);
        }
    }

    private void reportFirst(GradeReport.Test first, List<Tally> among) {
        Tally failed = tallyOf(first, among);
        awaitsFirstFailure = false;
        reporter.analyseFirst(failed);
        progress.foundFirstFailure(
                reporter.report(List.of(failed), planner.notes()),
                changedCode.getOrDefault(failed.test(), request.code()));
    }

    private static Tally tallyOf(GradeReport.Test result, List<Tally> among) {
        return Iterables.find(among, tally -> tally.test().name().equals(result.name()));
    }

    private Optional<ReferenceFallback.Result> replacementOf(Tally tally, List<Tally> ofStep) {
        return request.purpose().fallsBackOnReference() ? fallback.applyTo(tally, ofStep) : Optional.empty();
    }

    /** The result that counts: {@code own}, or that of a repetition on the reference's lower layers. */
    private Tally counting(Tally own, List<Tally> ofStep) {
        Optional<ReferenceFallback.Result> result = replacementOf(own, ofStep);
        if (result.isEmpty()) {
            return own;
        }
        List<Layer> layers = new ArrayList<>(planner.replaceableLayers(own.planned()));
        layers.removeAll(planner.replaceableLayers(result.get().counting().planned()));
        changedCode.put(own.test(), request.code().withReferenceFor(layers));
        replaced.add(result.get());
        return result.get().counting();
    }
}

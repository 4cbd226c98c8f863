// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Builds the {@link GradeReport} from the outcomes of all tests. */
final class GradeReportBuilder {
    private final long seed;
    private final List<Text> notes;
    private final BiFunction<PlannedTest, RunOutcome, GradeReport.Failure> explain;
    private final Function<PlannedTest, List<UnwrittenMethod>> unwrittenMethods;

    /**
     * Creates a builder.
     *
     * @param seed seed of the whole grading; 0 if it is secret
     * @param explain describes a failure
     * @param unwrittenMethods finds the methods that are still to be written in the step of a test
     */
    GradeReportBuilder(
            long seed,
            List<Text> notes,
            BiFunction<PlannedTest, RunOutcome, GradeReport.Failure> explain,
            Function<PlannedTest, List<UnwrittenMethod>> unwrittenMethods) {
        this.seed = seed;
        this.notes = notes;
        this.explain = explain;
        this.unwrittenMethods = unwrittenMethods;
    }

    GradeReport build(Collection<Grading.Tally> tallies) {
        Map<String, Map<String, List<GradeReport.Test>>> testsByLab = new LinkedHashMap<>();
        Map<String, Map<String, String>> layersOf = new LinkedHashMap<>();
        Map<String, PlannedTest> firstTestByStep = new HashMap<>();
        for (Grading.Tally tally : tallies) {
            String labName = tally.test().lab();
            firstTestByStep.putIfAbsent(tally.test().step(), tally.planned());
            layersOf.computeIfAbsent(
                    labName,
                    lab -> tally.planned()
                            .choice()
                            .byLabel(LabDescription.named(lab).layers()));
            testsByLab
                    .computeIfAbsent(tally.test().lab(), lab -> new LinkedHashMap<>())
                    .computeIfAbsent(tally.test().step(), step -> new ArrayList<>())
                    .add(test(tally));
        }
        List<GradeReport.Lab> labs = new ArrayList<>();
        testsByLab.forEach((lab, steps) -> labs.add(lab(lab, layersOf.get(lab), steps, firstTestByStep)));
        Map<String, String> layers = new LinkedHashMap<>();
        layersOf.values().forEach(layers::putAll);
        return new GradeReport(
                labs.stream().mapToLong(GradeReport.Lab::score).sum(),
                labs.stream().mapToLong(GradeReport.Lab::max).sum(),
                seed,
                layers,
                notes.stream().map(Text::toString).toList(),
                labs);
    }

    private GradeReport.Lab lab(
            String name,
            Map<String, String> layers,
            Map<String, List<GradeReport.Test>> byStep,
            Map<String, PlannedTest> firstTestByStep) {
        List<GradeReport.Step> steps = new ArrayList<>();
        byStep.forEach((step, tests) -> steps.add(step(step, tests, firstTestByStep.get(step))));
        return new GradeReport.Lab(
                name,
                steps.stream().mapToLong(GradeReport.Step::score).sum(),
                steps.stream().mapToLong(GradeReport.Step::max).sum(),
                layers,
                steps);
    }

    private GradeReport.Step step(String name, List<GradeReport.Test> tests, PlannedTest firstTest) {
        Status status =
                Status.worst(tests.stream().map(GradeReport.Test::status).toList());
        List<UnwrittenMethod> open = status == Status.PASSED ? List.of() : unwrittenMethods.apply(firstTest);
        return new GradeReport.Step(
                name,
                tests.stream().mapToLong(GradeReport.Test::earned).sum(),
                tests.stream().mapToLong(GradeReport.Test::points).sum(),
                !open.isEmpty() && isNotStarted(tests) ? Status.NOT_STARTED : status,
                tests,
                open);
    }

    /**
     * Whether a step with unwritten methods counts as not started. It does if no test passed, none ended with a grader
     * error, and at least one reached a {@code TodoException}. Failed tests are allowed, because some unwritten methods do
     * nothing instead of throwing that exception.
     */
    private static boolean isNotStarted(List<GradeReport.Test> tests) {
        return tests.stream().noneMatch(test -> test.status() == Status.PASSED || test.status() == Status.ERROR)
                && tests.stream().anyMatch(test -> test.status() == Status.NOT_STARTED);
    }

    private GradeReport.Test test(Grading.Tally tally) {
        List<RunOutcome> outcomes = tally.outcomes();
        Map<String, Long> coverage = new TreeMap<>();
        long runs = 0;
        long events = 0;
        long virtualMicros = 0;
        long traceHash = 0;
        for (RunOutcome outcome : outcomes) {
            RunTotals totals = outcome.totals();
            runs += totals.runs();
            events += totals.events();
            virtualMicros += totals.virtualMicros();
            traceHash = SimRandom.mix(traceHash, totals.traceHash());
            totals.coverage().forEach((counter, times) -> coverage.merge(counter, times, Long::sum));
        }
        TestCase test = tally.test();
        RunOutcome last = outcomes.get(outcomes.size() - 1);
        Status status = last.status();
        GradeReport.Failure failure = null;
        Optional<Text> shortfall = test.missingCoverage(coverage, runs);
        if (status == Status.PASSED && shortfall.isPresent()) {
            status = Status.INCONCLUSIVE;
            failure = GradeReport.Failure.of(shortfall.get());
        } else if (status == Status.NOT_STARTED || last instanceof RunOutcome.NotRun) {
            failure = GradeReport.Failure.of(last.facts());
        } else if (status != Status.PASSED) {
            failure = explain.apply(tally.planned(), last);
        }
        return new GradeReport.Test(
                test.name(),
                test.title(),
                test.points(),
                status == Status.PASSED ? test.points() : 0,
                status,
                runs,
                events,
                virtualMicros / 1e6,
                last.lastRun().map(run -> run.input().seed()).orElse(seed),
                coverage,
                String.format("%016x", traceHash),
                failure,
                test.step(),
                test.kind());
    }
}

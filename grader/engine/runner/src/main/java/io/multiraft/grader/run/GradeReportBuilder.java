// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Multimaps;
import io.multiraft.grader.check.Cost;
import io.multiraft.grader.check.Costs;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.course.RuleKind;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the {@link GradeReport} from the outcomes of all tests.
 *
 * @param seed seed of the whole grading; 0 if it is secret
 * @param wholeSteps the steps whose tests have all been run
 * @param explain describes a failure
 * @param compiler finds the methods that are still to be written
 */
record GradeReportBuilder(
        long seed,
        Set<String> wholeSteps,
        BiFunction<PlannedTest, RunOutcome, GradeReport.Failure> explain,
        LayerCompiler compiler) {
    GradeReport build(Collection<Tally> tallies, List<Text> notesOnLayers) {
        List<GradeReport.Lab> labs =
                groups(tallies, TestCase::lab).map(this::lab).toList();
        List<Text> notes = new ArrayList<>(notesOnLayers);
        tallies.stream()
                .flatMap(tally -> Warning.in(tally.coverage()).stream())
                .distinct()
                .forEach(warning -> notes.add(warning.text()));
        Map<String, String> layers = new LinkedHashMap<>();
        labs.forEach(lab -> layers.putAll(lab.layers()));
        return new GradeReport(
                labs.stream().mapToLong(GradeReport.Lab::score).sum(),
                labs.stream().mapToLong(GradeReport.Lab::max).sum(),
                seed,
                layers,
                notes.stream().map(Text::toString).toList(),
                labs,
                StoredText.all(notes));
    }

    /** The tallies whose tests have the same {@code key}, in their order. */
    static Stream<List<Tally>> groups(Collection<Tally> tallies, Function<TestCase, String> key) {
        return Multimaps.asMap(Multimaps.index(tallies, tally -> key.apply(tally.test()))).values().stream();
    }

    private GradeReport.Lab lab(List<Tally> tallies) {
        PlannedTest first = tallies.get(0).planned();
        List<GradeReport.Step> steps =
                groups(tallies, TestCase::step).map(this::step).toList();
        return new GradeReport.Lab(
                first.test().lab(),
                steps.stream().mapToLong(GradeReport.Step::score).sum(),
                steps.stream().mapToLong(GradeReport.Step::max).sum(),
                first.choice().byLabel(first.test().layers()),
                steps);
    }

    private GradeReport.Step step(List<Tally> tallies) {
        PlannedTest first = tallies.get(0).planned();
        String name = first.test().step();
        List<GradeReport.Test> tests = tallies.stream().map(this::test).toList();
        List<Status> statuses = tests.stream().map(GradeReport.Test::status).toList();
        Status status = Status.worst(statuses);
        boolean wasRun = !(first.outcomeWithoutRun().orElse(null) instanceof RunOutcome.NotRun);
        List<UnwrittenMethod> open = wasRun && status != Status.PASSED
                ? compiler.unwrittenMethods(first.choice(), first.test().layers(), name, LabStep::isOptional)
                : List.of();
        return GradeReport.Step.of(
                        name,
                        !open.isEmpty() && TaskProgress.of(name, tests).isNotStarted(statuses)
                                ? Status.NOT_STARTED
                                : status,
                        tests,
                        open)
                .with(status == Status.PASSED && wholeSteps.contains(name) ? costs(name, tallies) : List.of());
    }

    /** What the tests have measured for the rules of cost of {@code step} itself. */
    private static List<Cost> costs(String step, List<Tally> tallies) {
        Costs costs = new Costs();
        tallies.stream()
                .flatMap(tally -> tally.outcomes().stream())
                .flatMap(outcome -> outcome.totals().costs().stream())
                .forEach(costs::add);
        List<String> rules = LabStep.named(step).rules();
        return costs.all().stream()
                .filter(cost -> rules.contains(cost.rule()) && new Rule(cost.rule()).kind() == RuleKind.COST)
                .toList();
    }

    GradeReport.Test test(Tally tally) {
        List<RunOutcome> outcomes = tally.outcomes();

        long events = 0;
        long virtualMicros = 0;
        long traceHash = 0;
        for (RunOutcome outcome : outcomes) {
            RunTotals totals = outcome.totals();
            events += totals.events();
            virtualMicros += totals.virtualMicros();
            traceHash = SimRandom.mix(traceHash, totals.traceHash());
        }
        TestCase test = tally.test();
        RunOutcome last = tally.lastOutcome();
        Status status = tally.status();
        GradeReport.Failure failure = null;
        Optional<Text> shortfall = tally.shortfall();
        if (shortfall.isPresent()) {
            failure = GradeReport.Failure.of(shortfall.get());
        } else if (status == Status.NOT_STARTED || last instanceof RunOutcome.NotRun) {
            failure = GradeReport.Failure.of(last.facts());
        } else if (status != Status.PASSED) {
            failure = explain.apply(tally.planned(), last);
            if (status == Status.FAILED) {
                failure = EarlierLabHint.forStep(test.step(), compiler)
                        .map(failure::withHintFollowedBy)
                        .orElse(failure);
            }
        }
        return new GradeReport.Test(
                test.name(),
                test.title(),
                test.points(),
                status == Status.PASSED ? test.points() : 0,
                status,
                tally.runs(),
                events,
                virtualMicros / 1e6,
                last.lastRun().map(run -> run.input().seed()).orElse(seed),
                tally.coverage(),
                String.format("%016x", traceHash),
                failure,
                test.step(),
                test.kind(),
                0);
    }
}

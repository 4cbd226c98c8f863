// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Lists;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Keeps code that has passed an earlier lab from costing points in a later one. A failed test earns its points on the
 * reference's lower layers only if the student's are shown to be the cause: an oracle has found the fault in one of
 * them, or the failure concerns progress or a budget, and the difference repeats with other seeds. Other layers lead to
 * other runs, so one run that passes proves nothing; see ADR 46.
 */
final class ReferenceFallback {
    /** A test must fail on the student's layers with so many seeds, including that of the grading. */
    private static final int FAILING_SEEDS = 3;

    /** At most so many seeds are tried. On the reference's layers, the test must pass with each one that is tried. */
    private static final int MAX_SEEDS = 5;

    /**
     * Another result for a test that has failed.
     *
     * @param own the failure on the student's layers
     * @param counting the result that counts: a pass, or a violation of safety that a repetition has found
     * @param causes the student's layers of which one causes the failure; empty unless {@code counting} has passed
     */
    record Result(Tally own, Tally counting, List<Layer> causes) {}

    private final TestPlanner planner;
    private final RunSeeds seeds;
    private final BiFunction<List<PlannedTest>, RunSeeds, List<Tally>> execution;

    /** For each test that has been repeated, the result that replaces its own one, if any does. */
    private final Map<TestCase, Optional<Result>> decisions = new HashMap<>();

    /**
     * Creates the fallback of a grading with these {@code seeds}.
     *
     * @param execution runs tests with the given seeds, independently of all earlier runs
     */
    ReferenceFallback(
            TestPlanner planner, RunSeeds seeds, BiFunction<List<PlannedTest>, RunSeeds, List<Tally>> execution) {
        this.planner = planner;
        this.seeds = seeds;
        this.execution = execution;
    }

    /** The result that replaces {@code tally}, which is one of {@code ofStep}. Unless it has failed, this runs nothing. */
    Optional<Result> applyTo(Tally tally, Collection<Tally> ofStep) {
        decide(List.of(tally), ofStep);
        return decisions.getOrDefault(tally.test(), Optional.empty());
    }

    /** Repeats the failed tests of a step at the same time, which is faster than one by one in {@link #applyTo}. */
    void prepare(Collection<Tally> ofStep) {
        decide(ofStep, ofStep);
    }

    private void decide(Collection<Tally> tallies, Collection<Tally> ofStep) {
        List<Tally> failed = tallies.stream()
                .filter(tally -> !decisions.containsKey(tally.test()) && hasFailed(tally, ofStep) && !isFinal(tally))
                .filter(tally -> !planner.replaceableLayers(tally.planned()).isEmpty())
                .toList();
        if (!failed.isEmpty()) {
            List<Tally> repeated =
                    execution.apply(failed.stream().map(this::onReference).toList(), seeds);
            for (int i = 0; i < failed.size(); i++) {
                decisions.put(failed.get(i).test(), decide(failed.get(i), repeated.get(i)));
            }
        }
    }

    /** In a step that is not started, tests fail because of the skeleton's stubs. */
    private static boolean hasFailed(Tally tally, Collection<Tally> ofStep) {
        List<Status> statuses = ofStep.stream().map(Tally::status).toList();
        return (tally.status() == Status.FAILED || tally.status() == Status.INCONCLUSIVE)
                && !Status.isNotStarted(statuses);
    }

    /** Whether this is a violation that no other run can cancel. */
    private boolean isFinal(Tally tally) {
        return FailureEvidence.violatesSafety(tally.lastOutcome())
                && faultyLowerLayers(tally).isEmpty();
    }

    /** The replaceable layers that an oracle accuses; none if the fault may also be in the test's own lab. */
    private List<Layer> faultyLowerLayers(Tally tally) {
        List<Layer> accused = FailureEvidence.faultyLayers(tally.lastOutcome());
        if (accused.stream().anyMatch(layer -> layer.belongsTo(tally.test().lab()))) {
            return List.of();
        }
        return accused.stream()
                .filter(planner.replaceableLayers(tally.planned())::contains)
                .toList();
    }

    private PlannedTest onReference(Tally tally) {
        return planner.withReferenceFor(planner.replaceableLayers(tally.planned()), tally.planned());
    }

    private Optional<Result> decide(Tally own, Tally onReference) {
        List<Tally> seen = new ArrayList<>(List.of(onReference));
        List<Layer> causes = onReference.status() == Status.PASSED ? findCauses(own, seen) : List.of();
        Optional<Tally> violation = seen.stream().filter(this::isFinal).findFirst();
        if (violation.isPresent()) {
            // without a run that shows the violation, the first failure tells the student more
            return violation
                    .filter(tally -> tally.lastOutcome().lastRun().isPresent())
                    .map(tally -> new Result(own, tally, List.of()));
        }
        return causes.isEmpty() ? Optional.empty() : Optional.of(new Result(own, onReference, causes));
    }

    /** Empty unless a lower layer is shown to cause the failure. Adds the result of each repetition to {@code seen}. */
    private List<Layer> findCauses(Tally own, List<Tally> seen) {
        List<Layer> accused = faultyLowerLayers(own);
        if (!accused.isEmpty()) {
            return accused;
        }
        List<RunSeeds> tried = new ArrayList<>(List.of(seeds));
        int failures = 1;
        while (failures < FAILING_SEEDS) {
            if (failures + MAX_SEEDS - tried.size() < FAILING_SEEDS) {
                return List.of();
            }
            RunSeeds next = furtherSeeds(tried.size());
            tried.add(next);
            failures += passes(own.planned(), List.of(next), seen) ? 0 : 1;
        }
        return passes(onReference(own), tried.subList(1, tried.size()), seen)
                ? List.of(decidingLayer(own.planned(), tried, seen))
                : List.of();
    }

    /** They follow from the seeds of the grading, so they are as secret as these, and the verdict can be repeated. */
    private RunSeeds furtherSeeds(int repetition) {
        return (test, number) -> seeds.of(test + "#" + repetition, number);
    }

    private boolean passes(PlannedTest planned, List<RunSeeds> allSeeds, List<Tally> seen) {
        for (RunSeeds each : allSeeds) {
            Tally tally = execution.apply(List.of(planned), each).get(0);
            seen.add(tally);
            if (tally.status() != Status.PASSED) {
                return false;
            }
        }
        return true;
    }

    /** Replaces one layer after the other, from the lowest on, because the reference may need more of a layer below it. */
    private Layer decidingLayer(PlannedTest planned, List<RunSeeds> tried, List<Tally> seen) {
        List<Layer> layers = planner.replaceableLayers(planned);
        for (int count = 1; count < layers.size(); count++) {
            if (passes(planner.withReferenceFor(layers.subList(0, count), planned), tried, seen)) {
                return layers.get(count - 1);
            }
        }
        return layers.getLast();
    }

    /**
     * Names each test that has earned its points in this way, and says how to see the failure of the first one. Students
     * read this, so it keeps hidden tests and secret seeds to itself.
     */
    List<Text> notes(List<Result> results, ImplementationChoice requested) {
        List<Text> notes = new ArrayList<>();
        boolean hasExample = false;
        for (Result result : results) {
            if (result.causes().isEmpty()) {
                continue;
            }
            Tally own = result.own();
            TestCase test = own.test();
            notes.add(Text.of(
                    faultyLowerLayers(own).isEmpty() ? "run.difference-repeats" : "run.fault-in-lower-layer",
                    test.hidden() ? Text.of("run.a-hidden-test") : Text.verbatim(test.name()),
                    Text.join("text.join.or", Lists.transform(result.causes(), Layer::label))));
            if (!hasExample && !test.hidden()) {
                hasExample = true;
                Text facts = own.shortfall().orElse(own.lastOutcome().facts());
                notes.add(Text.of(
                        "run.failure-on-own-layers",
                        GradeReport.Failure.of(facts).messageText()));
                notes.add(Text.of(
                        seeds.isSecret() ? "run.try-own-layers" : "run.see-own-layers", command(own, requested)));
            }
        }
        return notes;
    }

    private String command(Tally own, ImplementationChoice requested) {
        ImplementationChoice choice = requested;
        for (Layer layer : planner.replaceableLayers(own.planned())) {
            choice = choice.with(layer, requested.of(layer));
        }
        TestCase test = own.test();
        String command = "./lab grade " + test.name() + FailureReporter.optionsFor(choice);
        if (seeds.isSecret()) {
            return command;
        }
        return command + " --seed " + seeds.base() + (test.hasRandomRuns() ? " --schedules " + test.runs() : "");
    }
}

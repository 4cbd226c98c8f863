// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.run.Grading.Tally;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a design that has passed an earlier lab from costing points in a later one. If a test fails on the student's
 * own lower layers and passes on the reference's, the lab is graded on the reference's. That grading counts as a
 * whole, even if it is worse, so a rare bug gets no second chance.
 *
 * @param execution runs tests, independently of all earlier runs
 */
record ReferenceFallback(TestPlanner planner, Function<List<PlannedTest>, List<Tally>> execution) {
    /**
     * The grading of one lab on the reference's lower layers.
     *
     * @param tallies the results that count
     * @param differing the tests that have failed only on the student's layers, with these failures
     * @param ownLayers the student's layers that were replaced for the first of these tests
     * @param layer the one after whose replacement it passes
     */
    record Result(List<Tally> tallies, List<Tally> differing, List<Layer> ownLayers, Layer layer) {
        /** Says what the runs have shown, and how to see it. Students read this, so it keeps hidden tests and seeds secret. */
        List<Text> notes(ImplementationChoice requested, RunSeeds seeds) {
            Tally example = differing.get(0);
            TestCase test = example.test();
            Text name = test.hidden() ? Text.of("run.a-hidden-test") : Text.verbatim(test.name());
            Text summary =
                    Text.of("run.passes-on-reference", test.lab(), differing.size(), name, layer.label(), layer.lab());
            if (test.hidden()) {
                return List.of(summary);
            }
            Text failure = GradeReport.Failure.of(
                            example.shortfall().orElse(example.lastOutcome().facts()))
                    .messageText();
            String advice = seeds.isSecret() ? "run.try-own-layers" : "run.see-own-layers";
            return List.of(
                    summary,
                    Text.of("run.failure-on-own-layers", failure),
                    Text.of(advice, command(test, requested, seeds)));
        }

        private String command(TestCase test, ImplementationChoice requested, RunSeeds seeds) {
            ImplementationChoice choice = requested;
            for (Layer own : ownLayers) {
                choice = choice.with(own, requested.of(own));
            }
            String command = "./lab grade " + test.name() + FailureReporter.optionsFor(choice);
            if (seeds.isSecret()) {
                return command;
            }
            return command + " --seed " + seeds.base() + (test.hasRandomRuns() ? " --schedules " + test.runs() : "");
        }
    }

    /** Returns a result for each lab in which the lower layers make a difference. Without failures, it runs nothing. */
    List<Result> applyTo(Collection<Tally> tallies) {
        List<Result> results = new ArrayList<>();
        for (List<Tally> ofLab : Multimaps.asMap(
                        Multimaps.index(tallies, tally -> tally.test().lab()))
                .values()) {
            applyToLab(ofLab).ifPresent(results::add);
        }
        return results;
    }

    private Optional<Result> applyToLab(List<Tally> tallies) {
        if (tallies.stream().allMatch(tally -> tally.status() == Status.PASSED)) {
            return Optional.empty();
        }
        List<Tally> failed = new ArrayList<>();
        List<Tally> others = new ArrayList<>();
        for (Tally tally : tallies) {
            if (!planner.replaceableLayers(tally.planned()).isEmpty()) {
                (hasFailed(tally, tallies) ? failed : others).add(tally);
            }
        }

        List<Tally> onReference = new ArrayList<>(runOnReference(failed));
        List<Tally> differing = new ArrayList<>();
        for (int i = 0; i < failed.size(); i++) {
            if (onReference.get(i).status() == Status.PASSED) {
                differing.add(failed.get(i));
            }
        }
        if (differing.isEmpty()) {
            return Optional.empty();
        }

        onReference.addAll(runOnReference(others));
        differing.sort(Comparator.comparing(tally -> tally.test().hidden()));
        PlannedTest first = differing.get(0).planned();
        return Optional.of(new Result(onReference, differing, planner.replaceableLayers(first), decidingLayer(first)));
    }

    /** In a step that is not started, tests fail because of the skeleton's stubs. */
    private static boolean hasFailed(Tally tally, List<Tally> all) {
        List<Status> ofStep = all.stream()
                .filter(other -> other.test().step().equals(tally.test().step()))
                .map(Tally::status)
                .toList();
        return (tally.status() == Status.FAILED || tally.status() == Status.INCONCLUSIVE)
                && !Status.isNotStarted(ofStep);
    }

    private List<Tally> runOnReference(List<Tally> tallies) {
        List<PlannedTest> tests = tallies.stream()
                .map(Tally::planned)
                .map(planned -> planner.withReferenceFor(planner.replaceableLayers(planned), planned))
                .toList();
        return tests.isEmpty() ? List.of() : execution.apply(tests);
    }

    /** Replaces one layer after the other, from the lowest on, because the reference may need more of a layer below it. */
    private Layer decidingLayer(PlannedTest planned) {
        List<Layer> layers = planner.replaceableLayers(planned);
        for (int count = 1; count < layers.size(); count++) {
            PlannedTest partly = planner.withReferenceFor(layers.subList(0, count), planned);
            if (execution.apply(List.of(partly)).get(0).status() == Status.PASSED) {
                return layers.get(count - 1);
            }
        }
        return Iterables.getLast(layers);
    }
}

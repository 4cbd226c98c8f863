// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import java.util.List;
import java.util.Optional;

/**
 * Finds the layer that causes a failure. It reruns the test once per layer, with the student's code for that layer and
 * the reference solution for the rest; the lowest layer that still fails in the same way is the faulty one. The violated property alone
 * does not identify that layer: if Raft forgets a vote, for example, this may only become visible as a stale read of
 * the key-value store.
 */
record FaultyLayerFinder(LayerCompiler compiler, Workers workers, RunSeeds seeds) {
    private static final String REFERENCE = "reference";

    /** Maximum number of random runs to try if the original failure does not recur when one layer is tested alone. */
    private static final long RANDOM_RUNS = 50;

    /**
     * Returns the label of the faulty layer, or {@link GradeReport.Failure#UNKNOWN_LAYER} if no layer alone fails in the
     * same way. Returns null if the search needs a reference solution that this repository does not contain.
     *
     * @param run the failed run, whose schedule may have been shrunk; empty if no single run shows the failure
     */
    String find(PlannedTest planned, RunOutcome failed, Optional<RunInput> run) {
        List<String> suspects = planned.test().layers().stream()
                .filter(layer -> !planned.choice().of(layer).equals(REFERENCE))
                .map(Layer::label)
                .distinct()
                .toList();
        if (suspects.size() == 1) {
            return suspects.get(0);
        }
        TestCase test = planned.test();
        RunInput input = run.orElseGet(() -> new RunInput.Seed(seeds.of(test.name(), 0)));
        List<Long> others = seeds.of(test.method(), 0, Math.min(RANDOM_RUNS, test.runs()));
        try {
            // random runs with a correct layer take seconds, so the failed run is tried with all layers first
            return suspects.stream()
                    .filter(suspect -> failsLike(
                            failed, new RunRequest.SingleRun(test.method(), withOnly(suspect, planned), input)))
                    .findFirst()
                    .or(() -> suspects.stream()
                            .filter(suspect -> test.hasRandomRuns()
                                    && failsLike(
                                            failed,
                                            new RunRequest.Runs(test.method(), withOnly(suspect, planned), others)))
                            .findFirst())
                    .orElse(GradeReport.Failure.UNKNOWN_LAYER);
        } catch (ImplementationException e) {
            return null;
        }
    }

    /** The classes with {@code suspect} as the only layer under test. */
    private CompiledLayers withOnly(String suspect, PlannedTest planned) {
        ImplementationChoice isolated = ImplementationChoice.all(REFERENCE);
        TestCase test = planned.test();
        for (Layer layer : test.layers()) {
            isolated = layer.label().equals(suspect)
                    ? isolated.with(layer, planned.choice().of(layer))
                    : isolated;
        }
        return compiler.compile(isolated, test.layers());
    }

    /** A run that reaches a gap, or that fails in another way, shows nothing about this failure. */
    private boolean failsLike(RunOutcome failed, RunRequest request) {
        RunOutcome outcome = workers.execute(request);
        return outcome instanceof RunOutcome.Failure
                && outcome.property() == failed.property()
                && outcome.finding().kind().equals(failed.finding().kind())
                && outcome.finding().frame().equals(failed.finding().frame());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.collect.Iterables;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.mutants.VariantReport.FalseAlarm;
import io.multiraft.grader.mutants.VariantReport.Status;
import io.multiraft.grader.mutants.VariantReport.VariantResult;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a variant, which is an alternative correct solution, passes all tests of its lab. */
public final class VariantEvaluation {

    /** Number of runs in one call of {@link PatchRunner#run}. */
    private static final long RUNS_PER_CALL = 50;

    private final PatchRunner runner;
    private final PatchRepository.Entry variant;
    private final long startNanos = System.nanoTime();
    private final List<FalseAlarm> falseAlarms = new ArrayList<>();
    private long runs;

    private VariantEvaluation(PatchRunner runner, PatchRepository.Entry variant) {
        this.runner = runner;
        this.variant = variant;
    }

    /** Evaluates {@code variant}. Its result includes the tests that it has failed in {@link LaterLabs}. */
    public static VariantResult evaluate(
            PatchRunner runner, PatchRepository.Entry variant, List<FalseAlarm> inLaterLabs) {
        VariantEvaluation evaluation = new VariantEvaluation(runner, variant);
        evaluation.falseAlarms.addAll(inLaterLabs);
        try {
            return evaluation.evaluate();
        } catch (BadPatchException e) {
            return evaluation.result(Status.BAD_PATCH, e.getMessage());
        }
    }

    private VariantResult evaluate() throws BadPatchException {
        PatchFile patch = PatchFile.read(variant.file(), PatchFile.Kind.VARIANT);
        CompiledLayers classes = runner.compile(variant, patch);
        for (TestCase test : Iterables.concat(runner.tests(variant, patch), runner.testsOnlyInChecks(variant.lab()))) {
            run(test, classes);
        }
        return result(falseAlarms.isEmpty() ? Status.CLEAN : Status.FALSE_ALARM, "");
    }

    private void run(TestCase test, CompiledLayers classes) {
        Map<String, Long> coverage = new HashMap<>();
        for (long from = 0; from < test.runs(); from += RUNS_PER_CALL) {
            RunOutcome outcome = runner.run(test, from, Math.min(from + RUNS_PER_CALL, test.runs()), classes);
            runs += outcome.totals().runs();
            if (!outcome.hasPassed()) {
                falseAlarms.add(FalseAlarm.of(test, outcome, ""));
                return;
            }
            outcome.totals().coverage().forEach((what, times) -> coverage.merge(what, times, Long::sum));
        }
        test.missingCoverage(coverage, test.runs())
                .ifPresent(shortfall -> falseAlarms.add(new FalseAlarm(test.name(), null, 0, shortfall.toString())));
    }

    private VariantResult result(Status status, String reason) {
        return new VariantResult(
                variant.id(),
                variant.lab(),
                status,
                status == Status.CLEAN,
                List.copyOf(falseAlarms),
                runs,
                MutantEvaluation.secondsSince(startNanos),
                reason);
    }
}

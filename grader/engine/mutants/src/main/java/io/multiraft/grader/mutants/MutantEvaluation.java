// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.mutants.MutantReport.Failure;
import io.multiraft.grader.mutants.MutantReport.MutantResult;
import io.multiraft.grader.mutants.MutantReport.Status;
import io.multiraft.grader.run.RunOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Evaluates one mutant. The evaluation ends as soon as a test finds a violation of an expected property. After a
 * violation of another property it continues with the next run, because one bug can violate several properties.
 */
public final class MutantEvaluation {

    /** A test that has found violations of unexpected properties this often is not run any more. */
    private static final int MAX_UNEXPECTED_FAILURES_PER_TEST = 40;

    private final PatchRunner runner;
    private final PatchRepository.Entry entry;
    private final long startNanos = System.nanoTime();
    private final List<Failure> failures = new ArrayList<>();
    private final Map<String, Integer> failuresByTest = new HashMap<>();
    private final Set<String> abandonedTests = new HashSet<>();
    private Set<Property> expected = Set.of();
    private long runs;

    private MutantEvaluation(PatchRunner runner, PatchRepository.Entry entry) {
        this.runner = runner;
        this.entry = entry;
    }

    /** Evaluates the mutant in {@code entry}. */
    public static MutantResult evaluate(PatchRunner runner, PatchRepository.Entry entry) {
        MutantEvaluation evaluation = new MutantEvaluation(runner, entry);
        try {
            return evaluation.evaluate();
        } catch (BadPatchException e) {
            return evaluation.result(Status.BAD_PATCH, null, e.getMessage());
        }
    }

    private MutantResult evaluate() throws BadPatchException {
        PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
        expected = patch.expected();
        CompiledLayers classes = runner.compile(entry, patch);
        for (EvaluationPlan.Slice slice : EvaluationPlan.of(runner.tests(entry, patch), patch.step())) {
            if (runUntilKilled(slice, classes)) {
                return result(Status.KILLED, failures.getLast().property(), "");
            }
        }
        return failures.isEmpty()
                ? result(Status.SURVIVED, null, "")
                : result(Status.WRONG_PROPERTY, failures.get(0).property(), "");
    }

    /** Executes the runs of {@code slice}; returns whether one of them killed the mutant. */
    private boolean runUntilKilled(EvaluationPlan.Slice slice, CompiledLayers classes) {
        long nextRun = slice.firstRun();
        while (nextRun < slice.endRunExclusive()
                && !abandonedTests.contains(slice.test().name())) {
            RunOutcome outcome = runner.run(slice.test(), nextRun, slice.endRunExclusive(), classes);
            runs += Math.max(1, outcome.totals().runs());
            if (outcome.hasPassed()) {
                return false;
            }
            Optional<Property> expectedProperty =
                    properties(outcome).filter(expected::contains).findFirst();
            recordFailure(new Failure(slice.test().name(), expectedProperty.orElse(outcome.property())), outcome);
            if (expectedProperty.isPresent()) {
                return true;
            }
            nextRun += outcome.totals().runs();
        }
        return false;
    }

    /** The violated property, and those that were violated as a consequence. */
    static Stream<Property> properties(RunOutcome outcome) {
        return outcome instanceof RunOutcome.FailedInRun failure
                ? Stream.concat(Stream.of(failure.property()), failure.consequences().stream())
                : Stream.ofNullable(outcome.property());
    }

    private void recordFailure(Failure failure, RunOutcome outcome) {
        failures.remove(failure); // no repetitions; the last element is the latest failure
        failures.add(failure);
        int failureCount = failuresByTest.merge(failure.test(), 1, Integer::sum);
        boolean processDied = outcome.totals().runs() == 0;
        if (failureCount == MAX_UNEXPECTED_FAILURES_PER_TEST
                || processDied
                || outcome instanceof RunOutcome.NotStarted) {
            abandonedTests.add(failure.test());
        }
    }

    private MutantResult result(Status status, Property property, String reason) {
        return new MutantResult(
                entry.id(),
                entry.lab(),
                status,
                status == Status.KILLED,
                expected,
                property,
                failures.stream().map(Failure::test).distinct().toList(),
                runs,
                secondsSince(startNanos),
                List.copyOf(failures),
                reason);
    }

    /** Seconds since {@code startNanos}, rounded to milliseconds. */
    static double secondsSince(long startNanos) {
        return Math.round((System.nanoTime() - startNanos) / 1e6) / 1e3;
    }
}

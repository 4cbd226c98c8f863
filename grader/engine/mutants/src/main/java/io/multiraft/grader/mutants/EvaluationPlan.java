// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.run.TestCase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The order in which tests are run on a mutant, chosen to kill it quickly: tests of its own step first, then all
 * others. In each of these two parts, randomized tests come last and run in slices of increasing size. Apart from that,
 * tests of steps after the mutant's step come before tests of steps before it, because later steps also use the mutated
 * code.
 */
public final class EvaluationPlan {

    /** Number of runs in the first slices of a randomized test: few, because most mutants are killed early. */
    private static final long[] FIRST_SLICE_SIZES = {10, 20, 40};

    private static final long SLICE_SIZE = 50;

    /** Some runs of a test. */
    public record Slice(TestCase test, long firstRun, long endRunExclusive) {}

    private EvaluationPlan() {}

    /** The order for a mutant of {@code step}. If {@code step} is the empty string, no step is preferred. */
    public static List<Slice> of(List<TestCase> tests, String step) {
        List<Slice> plan = new ArrayList<>();
        List<TestCase> testsOfStep =
                tests.stream().filter(test -> test.step().equals(step)).toList();
        List<TestCase> otherTests = tests.stream()
                .filter(test -> !test.step().equals(step))
                .sorted(Comparator.comparing(test -> test.step().compareTo(step) < 0))
                .toList();
        add(plan, testsOfStep);
        add(plan, otherTests);
        return plan;
    }

    private static void add(List<Slice> plan, List<TestCase> tests) {
        for (TestCase test : tests) {
            if (!test.hasRandomRuns()) {
                plan.add(new Slice(test, 0, test.runs()));
            }
        }
        List<TestCase> randomized =
                tests.stream().filter(TestCase::hasRandomRuns).toList();
        long maxRuns = randomized.stream().mapToLong(TestCase::runs).max().orElse(0);
        long from = 0;
        for (int i = 0; from < maxRuns; i++) {
            long to = from + (i < FIRST_SLICE_SIZES.length ? FIRST_SLICE_SIZES[i] : SLICE_SIZE);
            for (TestCase test : randomized) {
                if (from < test.runs()) {
                    plan.add(new Slice(test, from, Math.min(to, test.runs())));
                }
            }
            from = to;
        }
    }
}

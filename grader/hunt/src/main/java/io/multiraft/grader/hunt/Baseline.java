// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.compat.TestNames;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The tests of a lab that the original code has passed. A repair must pass the same runs. So a hunt can always end,
 * even if the original has a bug of its own.
 *
 * @param runs by the name of the test, how many of its runs have passed with the seed that students use
 */
public record Baseline(SortedMap<String, Integer> runs) {
    /** A meeting is short, so a test gets at most so many runs unless it is known to pass all. */
    private static final int MODEL_BASED_RUNS = 50;

    private static final int RANDOMIZED_RUNS = 10;

    /**
     * Runs the tests of the lab of {@code step} on the original. Optional steps take part if the course or the hunt
     * needs them.
     *
     * @param isKnownToPass tells the tests that need not be run
     */
    public static Baseline measure(
            TestCatalogue catalogue, LabStep step, Grading grading, Predicate<TestCase> isKnownToPass) {
        SortedMap<String, Integer> runs = new TreeMap<>();
        Map<String, TestCase> unknown = new LinkedHashMap<>();
        for (TestCase test : catalogue.all()) {
            if (!test.lab().equals(step.lab()) || test.hidden()) {
                continue;
            }
            if (isKnownToPass.test(test)) {
                runs.put(test.name(), test.runs());
            } else if (!test.optional()
                    || step.optional()
                    || catalogue.course().assignmentOf(test.step()).isPresent()) {
                unknown.put(test.name(), shortened(test));
            }
        }
        if (!unknown.isEmpty()) {
            GradeReport report = grading.grade(List.copyOf(unknown.values()), 0, /* brief= */ true);
            for (GradeReport.Test result : report.allTests().toList()) {
                if (result.status() == GradeReport.Status.PASSED) {
                    runs.put(result.name(), unknown.get(result.name()).runs());
                }
            }
        }
        return new Baseline(runs);
    }

    private static TestCase shortened(TestCase test) {
        if (!test.hasRandomRuns()) {
            return test;
        }
        return test.limitedTo(test.kind() == TestKind.RANDOMIZED ? RANDOMIZED_RUNS : MODEL_BASED_RUNS);
    }

    /** Those of {@code tests} that the original has passed, each with the runs that it has passed. */
    public List<TestCase> among(List<TestCase> tests) {
        Map<String, Integer> byCurrentName = new HashMap<>(runs);
        runs.forEach((name, count) -> byCurrentName.putIfAbsent(TestNames.current(name), count));
        return tests.stream()
                .filter(test -> byCurrentName.containsKey(test.name()))
                .map(test -> test.limitedTo(byCurrentName.get(test.name())))
                .toList();
    }
}

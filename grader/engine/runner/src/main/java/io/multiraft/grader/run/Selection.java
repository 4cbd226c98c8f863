// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The tests of a grading, and how the user has chosen them.
 *
 * @param tests each with the number of its runs
 * @param wholeSteps the required steps whose tests are all selected. A task or a test that is named runs alone
 * @param namedTasks the tasks whose checks the user has asked for
 */
public record Selection(List<TestCase> tests, Set<String> wholeSteps, List<LabTask> namedTasks) {
    /** These tests, and nothing else. */
    public static Selection of(List<TestCase> tests) {
        return new Selection(tests, Set.of(), List.of());
    }

    /** The {@code tests} that a user has chosen from {@code catalogue}. */
    public static Selection in(TestCatalogue catalogue, List<TestCase> tests, List<LabTask> namedTasks) {
        Set<String> steps = new HashSet<>(LabStep.namesOf(LabStep.REQUIRED));
        catalogue.all().stream()
                .filter(test -> !tests.contains(test))
                .map(TestCase::step)
                .forEach(steps::remove);
        return new Selection(tests, steps, namedTasks);
    }

    /** The same with this total number of runs of all randomized and model-based tests; 0 keeps the default of each. */
    public Selection withRandomRuns(long runs) {
        return new Selection(TestCase.withRandomRuns(tests, runs), wholeSteps, namedTasks);
    }

    /** Whether nothing but the checks of the named tasks is selected. */
    boolean hasOnlyChecks() {
        return !namedTasks.isEmpty()
                && tests.stream()
                        .allMatch(test -> namedTasks.stream()
                                .anyMatch(task -> task.tests().contains(test.name())));
    }
}

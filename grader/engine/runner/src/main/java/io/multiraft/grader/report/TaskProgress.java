// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.report.GradeReport.Status;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells from the results of their checks at which task of a step a student is.
 *
 * @param results the status of each test that has been run, by its name
 */
public record TaskProgress(String step, Map<String, Status> results) {

    /** The progress according to these {@code tests} alone. */
    public static TaskProgress of(String step, Collection<GradeReport.Test> tests) {
        Map<String, Status> results = new HashMap<>();
        tests.forEach(test -> results.put(test.name(), test.status()));
        return new TaskProgress(step, results);
    }

    /** The first task whose check has been run and has not passed. */
    public Optional<LabTask> firstUnfinished() {
        return LabTask.of(step).stream()
                .filter(task -> statusOf(task) != Status.PASSED)
                .findFirst();
    }

    /** The most serious result among those tests of the check of {@code task} that have been run. */
    public Status statusOf(LabTask task) {
        return Status.worst(task.tests().stream()
                .filter(results::containsKey)
                .map(results::get)
                .toList());
    }

    /** The task to work on: the {@link #firstUnfinished} one, or else the first from the last tested one on that is not done. */
    public Optional<LabTask> current() {
        return firstUnfinished()
                .or(() -> LabTask.of(step).stream()
                        .filter(task -> task.number() >= lastPassedNumber() && !isDone(task))
                        .findFirst());
    }

    /** The number of the last task of whose check a test has passed, and none has not; 0 if there is none. */
    public int lastPassedNumber() {
        return LabTask.of(step).stream()
                .filter(task -> task.tests().stream().anyMatch(results::containsKey) && statusOf(task) == Status.PASSED)
                .mapToInt(LabTask::number)
                .max()
                .orElse(0);
    }

    /** Whether the whole check of {@code task} has passed. */
    public boolean isDone(LabTask task) {
        return task.tests().stream().allMatch(test -> results.get(test) == Status.PASSED);
    }

    /** Whether the first unfinished task is written and wrong. */
    private boolean hasWrongTask() {
        return firstUnfinished().filter(task -> statusOf(task) == Status.FAILED).isPresent();
    }

    /** Whether the step is {@linkplain Status#isNotStarted not started} if its tests have these {@code statuses}. */
    public boolean isNotStarted(List<Status> statuses) {
        return !hasWrongTask() && Status.isNotStarted(statuses);
    }

    /** Whether a stub that does nothing can lead to {@code finding}. It causes no exception, but may lead into a gap. */
    public static boolean canBeCausedByStub(Finding finding) {
        Property violated = finding.property();
        return finding.facts().has(FindingTrait.LATER_GAP)
                || (violated != null && violated != Property.CRASH && violated != Property.FORBIDDEN_API);
    }

    /**
     * Whether the failure of {@code test} may only mean that later tasks are still to be written. Such a failure must
     * not distract from the current task.
     */
    public boolean canWait(String test, Finding finding) {
        return canBeCausedByStub(finding)
                && firstUnfinished()
                        .filter(task -> !task.tests().contains(test))
                        .isPresent();
    }

    /** Those of the {@code failed} tests that {@linkplain #canWait cannot wait}. */
    public List<GradeReport.Test> urgent(List<GradeReport.Test> failed) {
        return failed.stream()
                .filter(test -> !canWait(test.name(), test.failure().finding()))
                .toList();
    }
}

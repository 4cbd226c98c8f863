// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.load.Stubs;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Connects a failure of {@code test} with tasks. It names a task only on evidence, and never as a guess.
 *
 * @param current the first task of the step whose check has not passed
 */
public record FailureOrigin(LabStep step, String test, Optional<LabTask> current) {
    /**
     * The task whose check has failed, or else the one that states the only broken rule. It is never another one than
     * the {@code current} task, at which the student stays.
     */
    Optional<LabTask> task(List<Rule> rules) {
        return LabTask.checkedBy(test)
                .or(() -> neededTasks()
                        .filter(task -> rules.size() == 1 && rules.get(0).task().equals(Optional.of(task)))
                        .findFirst())
                .filter(task -> current.map(task::equals).orElse(true));
    }

    /** The section to read: that of the first of the {@code rules} of a step, or else that of the failed check. */
    Optional<String> handout(List<Rule> rules) {
        return rules.stream()
                .filter(rule -> !rule.isGeneral())
                .map(Rule::section)
                .findFirst()
                .or(() -> task(rules).map(LabTask::handout));
    }

    /** Names that {@link #task}. */
    Optional<Text> describeTask(List<Rule> rules) {
        return task(rules)
                .map(task -> LabTask.isCheck(test)
                        ? Text.of("tasks.checked", task.heading())
                        : Text.of(
                                "tasks.states-rule",
                                task.step().name(),
                                task.heading(),
                                rules.get(0).id()));
    }

    /**
     * Names a method that the run has called, and that still is a stub which does nothing.
     *
     * @param code that of the failed run
     */
    public Optional<Text> describeGap(Finding finding, Optional<CodeSummary> code, List<UnwrittenMethod> open) {
        List<String> ran = code.filter(any -> TaskProgress.canBeCausedByStub(finding)).stream()
                .flatMap(summary -> summary.listing().methods().stream())
                .map(Listing.Method::name)
                .toList();
        return neededTasks()
                .flatMap(task -> task.gapsAmong(open).stream()
                        .filter(gap -> gap.step().equals(task.step().name()))
                        .filter(gap -> ran.contains(gap.name()) && isStillToWrite(gap))
                        .map(gap -> Text.of("tasks.reached-gap", gap.name(), gap.place(), gap.step(), task.heading())))
                .findFirst();
    }

    /** An empty constructor does not count, because fields can get their values where they are declared. */
    static boolean isStillToWrite(UnwrittenMethod gap) {
        return gap.throwsException() || (gap.name().contains(".") && Stubs.isUntouched(gap));
    }

    /** The tasks up to the one that the test checks; up to the end of its step if it checks none. */
    private Stream<LabTask> neededTasks() {
        int last = LabTask.checkedBy(test).map(LabTask::number).orElse(Integer.MAX_VALUE);
        return Stream.concat(
                step.ownPrerequisites().stream().flatMap(each -> LabTask.of(each.name()).stream()),
                LabTask.of(step.name()).stream().limit(last));
    }
}

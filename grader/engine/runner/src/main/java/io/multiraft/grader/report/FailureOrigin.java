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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Connects a failure of {@code test} with a task. It names one only on evidence, and never as a guess.
 *
 * @param rules those of which the code has broken at least one
 */
record FailureOrigin(LabStep step, String test, List<Rule> rules) {
    /** The rule that says where to read: one of the checked task, or else the first one of any step. */
    private Optional<Rule> mainRule() {
        Optional<LabTask> checked = LabTask.checkedBy(test);
        return rules.stream()
                .filter(rule -> !rule.isGeneral())
                .min(Comparator.comparing(
                        rule -> checked.isEmpty() || !rule.task().equals(checked)));
    }

    /** The task that states the rule. If none does, the task whose check has failed, unless the rule is of another step. */
    private Optional<LabTask> task() {
        boolean isOfOtherStep = mainRule()
                .flatMap(Rule::step)
                .filter(other -> !other.equals(step))
                .isPresent();
        return mainRule().flatMap(Rule::task).or(() -> LabTask.checkedBy(test).filter(any -> !isOfOtherStep));
    }

    /** Names the {@link #task} with its step, or else only the step. */
    Text subject() {
        return task().map(task -> Text.of("tasks.of-step", task.step().name(), task.heading()))
                .orElseGet(() -> Text.of(
                        "tasks.step",
                        mainRule().flatMap(Rule::step).orElse(step).name()));
    }

    /** The section to read. */
    Optional<String> handout() {
        return mainRule().map(Rule::section).or(() -> task().map(LabTask::handout));
    }

    /**
     * Names a method that the run has called, and that still is a stub which does nothing.
     *
     * @param code that of the failed run
     */
    Optional<Text> describeGap(Finding finding, Optional<CodeSummary> code, List<UnwrittenMethod> open) {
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

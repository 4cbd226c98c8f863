// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Says where the cause of a {@code finding} of {@code test} may lie: in which task, or in which code of the book. */
public record FailureOrigin(LabStep step, String test, Finding finding) {
    /** A finding that may break the rules of more tasks does not narrow the search. */
    private static final int MAX_TASKS_BY_RULE = 2;

    /**
     * Prints nothing in a hunt, in which finding the place is the exercise.
     *
     * @param code that of the failed run
     * @param symptom what the test has noticed, by which the notes about the book are selected
     */
    public void print(Paragraphs paragraphs, Path home, Optional<CodeSummary> code, Finding symptom) {
        if (LabHome.isHunt(home) || step.optional() || finding.property() == null) {
            return;
        }
        paragraphs.printAll(Text.format("tasks.label"), Lists.transform(tasks(code), Text::shown));
        Hints.aboutBook(symptom, step, test)
                .ifPresent(note -> paragraphs.print(Text.format("tasks.label-book"), note.shown()));
    }

    /** The earlier tasks that implement the broken rule. Unless that is exactly one, also those whose code has run. */
    List<Text> tasks(Optional<CodeSummary> code) {
        if (isExpectedBeforeTask()) {
            return List.of();
        }
        List<Text> lines = new ArrayList<>();
        List<LabTask> byRule = tasksByRule();
        for (LabTask task : byRule.size() <= MAX_TASKS_BY_RULE ? byRule : List.<LabTask>of()) {
            List<String> rules =
                    finding.rules().stream().filter(task::implementsRule).toList();
            lines.add(Text.of(
                    "tasks.rule-of-task",
                    Text.join("text.join.or", rules),
                    task.step().name(),
                    task.heading(),
                    task.command()));
        }
        if (byRule.size() != 1 || !byRule.get(0).rules().containsAll(finding.rules())) {
            List<Text> involved = code.map(this::involvedTasks).orElse(List.of());
            if (!involved.isEmpty()) {
                lines.add(Text.of("tasks.took-part", Text.join("text.join.semicolon", involved)));
            }
        }
        return lines;
    }

    /** None if the checked task has a part in the rule: the other parts have their own checks, which come first. */
    private List<LabTask> tasksByRule() {
        Predicate<LabTask> hasPart = task -> finding.rules().stream().anyMatch(task::implementsRule);
        return LabTask.checkedBy(test).filter(hasPart).isPresent()
                ? List.of()
                : earlierTasks().filter(hasPart).toList();
    }

    /** Until a task without gaps is done, its rules are broken even if all earlier tasks are right. */
    private boolean isExpectedBeforeTask() {
        return LabTask.checkedBy(test)
                .filter(task -> task.gaps().isEmpty() && !Collections.disjoint(task.rules(), finding.rules()))
                .isPresent();
    }

    /** For each step, the numbers of the earlier tasks of which a method has run. */
    private List<Text> involvedTasks(CodeSummary code) {
        List<String> methods =
                code.suspectedMethods().stream().map(Listing.Method::name).toList();
        Map<String, List<Integer>> numbers = new TreeMap<>(Comparator.reverseOrder());
        earlierTasks()
                .filter(task -> !Collections.disjoint(task.gaps(), methods))
                .forEach(task -> numbers.computeIfAbsent(task.step().name(), name -> new ArrayList<>())
                        .add(task.number()));
        return numbers.entrySet().stream()
                .map(each ->
                        Text.of("tasks.of-step", each.getKey(), each.getValue().size(), Text.list(each.getValue())))
                .toList();
    }

    /** The tasks before the one that the test checks; up to the end of its step if it checks none. */
    private Stream<LabTask> earlierTasks() {
        return Stream.concat(step.ownPrerequisites().stream(), Stream.of(step))
                .flatMap(each -> LabTask.of(each.name()).stream())
                .takeWhile(task -> !task.tests().contains(test));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The lines of a report that say what to write next in a step. */
final class NextTaskText {
    private NextTaskText() {}

    /** For a step whose tests have reached code that is still to be written. */
    static List<String> atGap(GradeReport.Step step) {
        Optional<LabTask> task = TaskProgress.of(step.step(), step.tests()).firstUnfinished();
        List<String> check = task.map(LabTask::tests).orElse(List.of());
        GradeReport.Test test = step.tests().stream()
                .filter(each -> each.status() == Status.NOT_STARTED)
                .min(Comparator.comparing(each -> !check.contains(each.name())))
                .orElseThrow();
        String toDo = Text.format("report.to-do", test.failure().shownMessage());
        boolean isGapOfThisStep = test.failure().arguments().stream()
                .anyMatch(argument -> argument.value().equals(step.step()));
        if (!isGapOfThisStep) {
            return List.of(toDo);
        }
        List<String> lines = new ArrayList<>();
        if (task.isPresent()) {
            lines.addAll(describe(task.get(), step.unwrittenMethods()));
            List<UnwrittenMethod> reached = step.unwrittenMethods().stream()
                    .filter(gap -> test.failure().arguments().stream()
                            .anyMatch(argument -> argument.value().equals(gap.step() + ": " + gap.instruction())))
                    .toList();
            if (check.contains(test.name()) && task.get().gapsAmong(reached).isEmpty()) {
                lines.add(reached.isEmpty() ? toDo : Text.format("tasks.check-reaches"));
                lines.addAll(table(reached));
            }
            return lines;
        }
        lines.add(toDo);
        if (step.hasGaps()) {
            lines.add(Text.format("report.methods-to-write"));
            lines.addAll(table(step.unwrittenMethods()));
        }
        return lines;
    }

    /** For any other step. There is something to say if a check has failed, or if only checks were run. */
    static List<String> afterTests(GradeReport.Step step) {
        TaskProgress progress = TaskProgress.of(step.step(), step.tests());
        if (progress.firstUnfinished().isEmpty()) {
            if (!step.tests().stream().map(GradeReport.Test::name).allMatch(LabTask::isCheck)) {
                return List.of();
            }
            Optional<LabTask> partlyChecked =
                    progress.current().filter(task -> task.number() == progress.lastPassedNumber());
            if (partlyChecked.isPresent()) {
                return List.of(
                        Text.format("tasks.part-of-check", partlyChecked.get().command()));
            }
        }
        Optional<LabTask> failed = progress.firstUnfinished().filter(task -> progress.statusOf(task) == Status.FAILED);
        if (failed.isPresent()) {
            return stillToWrite(failed.get().gapsAmong(step.unwrittenMethods()));
        }
        return progress.current()
                .map(task -> describe(task, step.unwrittenMethods()))
                .orElseGet(() -> List.of(Text.format("tasks.last-done", step.step())));
    }

    /** The failure says the rest. A TODO comment that is merely left over would look like its cause. */
    private static List<String> stillToWrite(List<UnwrittenMethod> gaps) {
        List<String> lines = new ArrayList<>(
                table(gaps.stream().filter(FailureOrigin::isStillToWrite).toList()));
        if (!lines.isEmpty()) {
            lines.addFirst(Text.format("report.methods-to-write"));
        }
        return lines;
    }

    private static List<String> describe(LabTask task, List<UnwrittenMethod> gaps) {
        List<String> lines = new ArrayList<>();
        lines.add(Text.format("tasks.next", task.heading()));
        lines.addAll(table(task.gapsAmong(gaps)));
        lines.add("  " + Text.format("tasks.recipe", Text.page(task.handout())));
        lines.add("  " + Text.format("tasks.check", task.command()));
        return lines;
    }

    private static List<String> table(List<UnwrittenMethod> methods) {
        int placeWidth = 1; // a format must not have a width of 0
        int nameWidth = 1;
        for (UnwrittenMethod method : methods) {
            placeWidth = Math.max(placeWidth, method.place().length());
            nameWidth = Math.max(nameWidth, method.name().length());
        }
        String format = "  %-" + placeWidth + "s  %-" + nameWidth + "s  %s";
        return methods.stream()
                .map(method -> String.format(format, method.place(), method.name(), method.shownInstruction()))
                .map(line -> UntrustedText.printable(line).stripTrailing())
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.load.TodoTexts;
import io.multiraft.grader.probe.LambdaNames;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.List;
import java.util.Optional;

/**
 * An unwritten method that the check of a task has reached, although it belongs to a later task, or may do so. The
 * reference passes the check without such methods, so the call is reported like any other failure.
 *
 * @param description names the method, and its task if that is known
 * @param callers the stack below the method, the innermost frame first
 */
public record LaterGap(Text description, List<StackTraceElement> callers) {

    /** Whether a finding of this {@code kind} is such a call. */
    public static boolean isKindOfGap(String kind) {
        return FindingTrait.LATER_GAP.isDeclaredBy(kind) || FindingTrait.OWN_GAP.isDeclaredBy(kind);
    }

    /** Empty unless {@code thrown} or its cause comes from such a method, and {@code test} is part of a check. */
    public static Optional<LaterGap> reachedBy(String test, Throwable thrown) {
        Throwable reason = thrown instanceof TodoException ? thrown : thrown.getCause();
        return reason instanceof TodoException todo
                ? LabTask.checkedBy(test).flatMap(checked -> after(checked, todo))
                : Optional.empty();
    }

    private static Optional<LaterGap> after(LabTask checked, TodoException todo) {
        List<StackTraceElement> frames = List.of(todo.getStackTrace());
        Optional<StackTraceElement> gap = CodeUnderTest.innermostFrame(frames);
        if (gap.isEmpty() || LabStep.find(todo.step()).isEmpty()) {
            return Optional.empty();
        }
        List<StackTraceElement> callers = frames.subList(frames.indexOf(gap.get()) + 1, frames.size());
        String method = nameOf(gap.get());
        Optional<LabTask> task = LabTask.of(todo.step()).stream()
                .filter(each -> each.gaps().contains(method))
                .findFirst();
        int order = todo.step().compareTo(checked.step().name());
        if (order == 0
                && task.isEmpty()
                && checked.number() < LabTask.of(todo.step()).size()
                && caller(callers).isPresent()) {
            String instruction = TodoTexts.ofMessage(todo.getMessage()).toString();
            return Optional.of(new LaterGap(Text.of("tasks.own-gap", method, todo.step(), instruction), callers));
        }
        boolean isLater = order > 0
                || (order == 0
                        && task.filter(each -> each.number() > checked.number()).isPresent());
        if (!isLater || isNeededByReference(gap.get(), callers)) {
            return Optional.empty();
        }
        Text owner = task.map(each -> Text.of("tasks.of-step", todo.step(), each.heading()))
                .orElse(Text.of("tasks.step", todo.step()));
        return Optional.of(new LaterGap(Text.of("tasks.later-gap", method, owner), callers));
    }

    /** The finished service of the reference calls {@code readIndex} of a student's Raft, for example. */
    private static boolean isNeededByReference(StackTraceElement gap, List<StackTraceElement> callers) {
        return !isOfReference(gap)
                && CodeUnderTest.innermostFrame(callers)
                        .filter(LaterGap::isOfReference)
                        .isPresent();
    }

    private static boolean isOfReference(StackTraceElement frame) {
        return frame.getClassName().startsWith("io.multiraft.solutions.");
    }

    /** A constructor has the name of its class, and a lambda that of the method around it. */
    private static String nameOf(StackTraceElement frame) {
        String type = frame.getClassName().replaceFirst(".*[.$]", "");
        String method = LambdaNames.withoutLambda(frame.getMethodName());
        return method.equals("<init>") ? type : type + "." + method;
    }

    /** The frame of the code under test that has made the call; empty if the given code has made it. */
    private static Optional<StackTraceElement> caller(List<StackTraceElement> callers) {
        return CodeUnderTest.innermostFrame(callers.stream()
                .takeWhile(frame -> !frame.getClassName().startsWith("io.multiraft.grader."))
                .toList());
    }

    /** Names the method, and the line that has called it. */
    public Text facts() {
        return Text.sentences(
                description,
                caller(callers)
                        .map(frame -> Text.of(
                                "tasks.gap-called",
                                nameOf(frame) + "(" + frame.getFileName() + ":" + frame.getLineNumber() + ")"))
                        .orElse(Text.EMPTY));
    }
}

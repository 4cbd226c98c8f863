// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Gaps;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.OwnDesign;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the tasks and the methods that a student still has to write. */
@Command(name = "todo")
final class TodoCommand extends Subcommand {
    @Parameters(paramLabel = "STEP", descriptionKey = "STEP", arity = "0..1")
    private String stepName;

    @Override
    public Integer call() {
        LabStep step = HintCommand.stepOrCurrent(stepName);
        if (Course.of(LabHome.path()).gives(step.lab())) {
            printLine(Text.format("cli.lab-is-given", step.lab()));
            return ExitCode.OK;
        }
        if (SourceTree.ofStudent(LabHome.path(), Layer.firstOf(step.lab()))
                .files()
                .isEmpty()) {
            printLine(SourceTree.emptyPackage(step.lab()).shown());
        } else if (!step.isWarmUp() && Purpose.of(LabHome.path()).namesPlaces() && hasOwnDesign(step)) {
            printTasks(step, methodsToWrite(step));
        } else {
            printGaps(step, methodsToWrite(step));
        }
        return ExitCode.OK;
    }

    private static boolean hasOwnDesign(LabStep step) {
        return LabDescription.ALL.stream()
                .anyMatch(lab -> step.changes(lab.name()) && OwnDesign.isIn(LabHome.path(), lab.name()));
    }

    /** For a design of the learner's own, where only the checks tell what is left. */
    private void printTasks(LabStep step, List<UnwrittenMethod> open) {
        TaskProgress progress = new ProgressFile(LabHome.path()).tasksOf(step.name());
        List<LabTask> tasks = LabTask.of(step.name());
        boolean isDone = hasPassed(step);
        printLine(Text.format(isDone ? "tasks.step-passed" : "tasks.own-design", step.name(), step.title()));
        if (!isDone && !tasks.isEmpty()) {
            printLine("");
            tasks.forEach(task -> printHeading(task, progress));
        }
        if (!open.isEmpty()) {
            printLine("");
            printLine(Text.format("tasks.marked-as-unwritten"));
            open.forEach(this::print);
        }
        printLine("");
        if (!isDone && tasks.isEmpty()) {
            printLine(Text.format("tasks.see-rules", Text.page(step.handout())));
        }
        progress.current()
                .filter(task -> !isDone)
                .ifPresentOrElse(this::printCurrent, () -> printLine(Text.format("cli.run-tests", step.name())));
    }

    private void printHeading(LabTask task, TaskProgress progress) {
        printLine(
                progress.isDone(task)
                        ? Text.format("tasks.done", task.heading())
                        : task.heading().shown());
    }

    private void printCurrent(LabTask task) {
        printLine(Text.format("tasks.current", task.heading()));
        printLine("  " + Text.format("tasks.recipe", Text.page(task.handout())));
        printLine("  " + Text.format("tasks.check", task.command()));
    }

    private void printGaps(LabStep step, List<UnwrittenMethod> open) {
        printLine(
                open.isEmpty()
                        ? Text.format("cli.nothing-to-write", step.name(), step.title())
                        : Text.format("cli.methods-to-write", step.name(), step.title(), open.size()));
        TaskProgress progress = new ProgressFile(LabHome.path()).tasksOf(step.name());
        Optional<LabTask> current = progress.current();
        boolean nextHasNoGaps = current.filter(task -> task.gaps().isEmpty())
                .filter(task -> task.number() > progress.lastPassedNumber())
                .isPresent();
        // once its gaps are filled, only a failed check shows that a task is open
        boolean showsTasks = Purpose.of(LabHome.path()).namesPlaces()
                && current.isPresent()
                && (!open.isEmpty()
                        || nextHasNoGaps
                        || progress.firstUnfinished().isPresent());
        List<UnwrittenMethod> others = new ArrayList<>(open);
        if (showsTasks) {
            for (LabTask task : LabTask.of(step.name())) {
                printLine("");
                printHeading(task, progress);
                task.gapsAmong(open).forEach(this::print);
                if (task.gaps().isEmpty() && !progress.isDone(task)) {
                    task.methods().forEach(method -> printLine("  " + Text.format("tasks.change", method)));
                }
                others.removeAll(task.gapsAmong(open));
            }
        }
        for (UnwrittenMethod method : others) {
            printLine("");
            print(method);
        }
        printLine("");
        if (showsTasks) {
            printCurrent(current.get());
        } else if (open.isEmpty()) {
            printLine(Text.format("cli.run-tests", step.name()));
        } else {
            printLine(Text.format("cli.see-handout", Text.page(step.handout())));
        }
    }

    private void print(UnwrittenMethod method) {
        printLine("  " + method.name() + (method.instruction().isEmpty() ? "" : ": " + method.shownInstruction()));
        printLine("      " + LabHome.path().relativize(method.file()) + ":" + method.line());
    }

    /** Once the tests of a step have passed, its remaining TODO comments are no tasks any more. */
    private static List<UnwrittenMethod> methodsToWrite(LabStep step) {
        Path home = LabHome.path();
        LayerCompiler compiler = new LayerCompiler(home);
        List<Layer> layers = new ArrayList<>();
        step.extendsLayer().ifPresent(layers::add);
        layers.add(Layer.firstOf(step.lab()));

        List<UnwrittenMethod> open = new ArrayList<>();
        boolean isUnfinished = false;
        for (Layer layer : layers) {
            Gaps gaps = compiler.gaps(SourceTree.ofStudent(home, layer));
            open.addAll(gaps.toWriteIn(step.name(), LabStep::isOptional));
            isUnfinished |= gaps.unfinishedSteps().containsKey(step.name());
        }
        return open.isEmpty() || isUnfinished || !hasPassed(step) ? open : List.of();
    }

    private static boolean hasPassed(LabStep step) {
        return new ProgressFile(LabHome.path())
                .steps(new TestCatalogue().all()).stream()
                        .anyMatch(each -> each.step().equals(step.name()) && each.passed() == each.tests());
    }
}

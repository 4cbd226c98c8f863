// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.Iterables;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Finds the task that is the reason why a step does not pass: one that is not written yet, or one that is wrong. */
final class TaskChecks {
    private TaskChecks() {}

    /**
     * Runs the missing tests of the checks of a step, up to the first task that does not pass. A step that passes needs
     * none of them.
     *
     * @param ofStep the results so far
     * @param run runs one test
     * @return the new results
     */
    static List<Tally> complete(List<Tally> ofStep, TestCatalogue catalogue, Function<TestCase, Tally> run) {
        TaskProgress progress = progressOf(ofStep);
        List<Tally> added = new ArrayList<>();
        for (LabTask task : LabTask.of(progress.step())) {
            if (progress.statusOf(task) != GradeReport.Status.PASSED) {
                break;
            }
            for (TestCase test : catalogue.checkOf(task)) {
                if (!progress.results().containsKey(test.name())) {
                    added.add(run.apply(test));
                    if (!added.getLast().lastOutcome().hasPassed()) {
                        return added;
                    }
                }
            }
        }
        return added;
    }

    /**
     * Gives each test that has not passed the status that fits the code of its task.
     *
     * @param named the tasks that the student has asked for. Their code may be in other methods than their stubs, so
     *     only a {@code TodoException} shows that one is not written
     */
    static void classifySteps(Collection<Tally> tallies, List<LabTask> named, LayerCompiler compiler) {
        GradeReportBuilder.groups(tallies, TestCase::step).forEach(ofStep -> classify(ofStep, named, compiler));
    }

    private static void classify(List<Tally> ofStep, List<LabTask> named, LayerCompiler compiler) {
        ofStep.stream()
                .filter(tally -> LabTask.checkedBy(tally.test().name())
                        .filter(named::contains)
                        .isEmpty())
                .forEach(TaskChecks::markOwnGap);
        PlannedTest first = ofStep.get(0).planned();
        if (first.outcomeWithoutRun().isEmpty()
                && progressOf(ofStep).firstUnfinished().isPresent()) {
            List<UnwrittenMethod> open = compiler.unwrittenMethods(
                    first.choice(), first.test().layers(), first.test().step(), LabStep::isOptional);
            List<UnwrittenMethod> inUsedFiles =
                    compiler.gapsInUsedFiles(first.choice(), first.test().layers());
            LabTask task = progressOf(ofStep).firstUnfinished().orElseThrow();
            if (named.contains(task)
                    && ofStep.stream().noneMatch(tally -> tally.status() == GradeReport.Status.NOT_STARTED)) {
                return;
            }
            markUnwritten(
                    ofStep,
                    open.isEmpty() && lacksFirstCall(task, ofStep)
                            ? task.gapsAmong(compiler.markedGaps(
                                    first.choice(), first.test().layers()))
                            : open,
                    inUsedFiles);
        }
    }

    /** Unless the student has asked for its check, a task that reaches an unwritten method of their own is not started. */
    private static void markOwnGap(Tally tally) {
        RunOutcome outcome = tally.lastOutcome();
        outcome.facts().partsWith(FindingTrait.OWN_GAP).findFirst().ifPresent(gap -> {
            Text toDo = Text.of(
                    "run.to-do",
                    gap.valueOf("step").orElseThrow(),
                    gap.valueOf("instruction").orElseThrow());
            tally.replaceLast(new RunOutcome.NotStarted(
                    outcome.totals(), toDo, outcome.lastRun().orElse(null)));
        });
    }

    /**
     * A task may have to add the first call of its own stubs. Until then, no used code has a gap, and its check stalls
     * or finds that nothing is saved.
     */
    private static boolean lacksFirstCall(LabTask task, List<Tally> ofStep) {
        return !(task.withoutGap().isEmpty() && task.addsCalls().isEmpty())
                && ofStep.stream()
                        .anyMatch(tally -> tally.test().name().equals(task.check())
                                && (tally.lastOutcome().property() == Property.LIVENESS
                                        || tally.lastOutcome().property() == Property.DURABILITY));
    }

    /**
     * Some stubs of the skeleton do nothing instead of throwing a {@code TodoException}. This gives the tests that fail
     * because of them the same result as that exception would.
     */
    private static void markUnwritten(
            List<Tally> ofStep, List<UnwrittenMethod> open, List<UnwrittenMethod> inUsedFiles) {
        TaskProgress progress = progressOf(ofStep);
        Optional<LabTask> unwritten = progress.firstUnfinished()
                .filter(task -> task.isStillStub(open, inUsedFiles)
                        || (progress.statusOf(task) == GradeReport.Status.NOT_STARTED
                                && !task.gapsAmong(open).isEmpty()));
        List<Tally> failed = ofStep.stream()
                .filter(tally ->
                        TaskProgress.canBeCausedByStub(tally.lastOutcome().finding()))
                .toList();
        for (Tally tally : failed) {
            RunOutcome failure = tally.lastOutcome();
            LabTask.checkedBy(tally.test().name())
                    .filter(task -> task.isStillStub(open, inUsedFiles))
                    .or(() -> unwritten)
                    .ifPresent(task -> tally.replaceLast(new RunOutcome.NotStarted(
                            failure.totals(),
                            toDo(Iterables.getFirst(task.gapsAmong(open), open.get(0)), ofStep),
                            failure.lastRun().orElse(null))));
        }
    }

    /** A gap of an earlier step comes first, if a test has reached one. */
    private static Text toDo(UnwrittenMethod gap, List<Tally> ofStep) {
        return ofStep.stream()
                .map(tally -> tally.lastOutcome().facts())
                .filter(facts -> facts.has(FindingTrait.TO_DO)
                        && facts.arguments().stream()
                                .noneMatch(argument -> argument.value().equals(gap.step())))
                .findFirst()
                .orElseGet(() -> toDo(gap));
    }

    /** The facts of a run that reaches the {@code TodoException} of {@code gap}. */
    private static Text toDo(UnwrittenMethod gap) {
        return Text.of("run.to-do", gap.step(), gap.step() + ": " + gap.instruction());
    }

    private static TaskProgress progressOf(List<Tally> ofStep) {
        Map<String, GradeReport.Status> results = new HashMap<>();
        ofStep.forEach(tally -> results.put(tally.test().name(), tally.status()));
        return new TaskProgress(ofStep.get(0).test().step(), results);
    }
}

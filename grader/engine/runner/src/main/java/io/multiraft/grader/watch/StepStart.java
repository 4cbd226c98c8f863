// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.TaskProgress;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Tells a step that is not begun from one with a bug, while its tests are still running. The stubs of a skeleton make
 * some tests fail before any other has reached a {@code TodoException}.
 *
 * @param hasTodos whether the code still throws a {@code TodoException} for this step or an earlier one
 * @param hasGaps whether any method of this step is still marked as unwritten, even if only by a comment
 * @param checksOfWrittenTasks the tests in the checks of those tasks whose code is no longer that of the skeleton
 */
record StepStart(boolean hasTodos, boolean hasGaps, List<String> checksOfWrittenTasks) {
    static final StepStart WITHOUT_GAPS = new StepStart(false, false, List.of());

    static StepStart of(Path home, LabStep step) {
        List<Layer> layers = LabDescription.named(step.lab()).layers().stream()
                .filter(layer -> step.changes(layer.lab()))
                .toList();
        LayerCompiler compiler = new LayerCompiler(home);
        ImplementationChoice mine = ImplementationChoice.all("mine");
        try {
            boolean hasTodos = layers.stream()
                    .filter(layer -> layer.belongsTo(step.lab()))
                    .map(layer -> SourceTree.of(home, "mine", layer))
                    .distinct()
                    .anyMatch(tree -> !compiler.gaps(tree)
                            .unfinishedSteps()
                            .headMap(step.name(), true)
                            .isEmpty());
            List<UnwrittenMethod> open = compiler.unwrittenMethods(mine, layers, step.name(), LabStep::isOptional);
            List<UnwrittenMethod> inUsedFiles = compiler.gapsInUsedFiles(mine, layers);
            List<String> checks = LabTask.of(step.name()).stream()
                    .filter(task -> !task.isStillStub(open, inUsedFiles))
                    .flatMap(task -> task.tests().stream())
                    .toList();
            return new StepStart(hasTodos, !open.isEmpty(), checks);
        } catch (ImplementationException | UncheckedIOException e) {
            return WITHOUT_GAPS; // the tests say what is wrong with the files
        }
    }

    /** Chooses among the {@code failed} tests, which are in the order of a report, as the report does. */
    Optional<GradeReport.Test> firstToFix(List<GradeReport.Test> failed, TaskProgress tasks) {
        return PrimaryFailure.among(hasGaps ? tasks.urgent(failed) : failed);
    }

    /** Whether {@code test} checks a task that is still as in the skeleton. Its failure then becomes "not started". */
    boolean checksStubs(String test) {
        return hasGaps && LabTask.checkedBy(test).isPresent() && !checksOfWrittenTasks.contains(test);
    }

    /**
     * Whether to show that {@code test} has failed with {@code finding} when the tests so far have these {@code statuses}.
     * An exception is always shown, and so is the failed check of a task that is written.
     */
    boolean showsFailure(String test, Finding finding, List<Status> statuses, boolean allTestsEnded) {
        if (!TaskProgress.canBeCausedByStub(finding) || checksOfWrittenTasks.contains(test)) {
            return true;
        }
        boolean isUndecided = hasTodos && !allTestsEnded && !statuses.contains(Status.PASSED);
        return !isUndecided && !Status.isNotStarted(statuses);
    }
}

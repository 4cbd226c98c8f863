// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import com.google.common.base.Suppliers;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.load.Stubs;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells from a student's sources which steps are written. A new clone has the code, but none of its results. */
public final class WrittenSteps {
    private final Path home;
    private final LayerCompiler compiler;
    private final Supplier<Set<List<String>>> codeOfSkeletons;

    public WrittenSteps(Path home) {
        this.home = home;
        compiler = new LayerCompiler(home);
        codeOfSkeletons = Suppliers.memoize(() -> Skeleton.allFiles(LabHome.repositoryOf(home)).values().stream()
                .map(Skeleton::codeOf)
                .collect(Collectors.toSet()));
    }

    /** Whether the code of {@code step} is written, although its stored results, if any, say that it is not started. */
    public boolean awaitsGrading(StepProgress step) {
        return step.status() == GradeReport.Status.NOT_STARTED
                && LabStep.find(step.step()).filter(this::isWritten).isPresent();
    }

    private boolean isWritten(LabStep step) {
        try {
            if (step.isWarmUp() && !compiler.hasWarmUp(ImplementationChoice.all("mine"))) {
                return false;
            }
            return (step.isWarmUp() || !OwnDesign.isIn(home, step.lab()) || seemsFinished(step))
                    && Stream.concat(Stream.of(Layer.firstOf(step.lab())), step.extendsLayer().stream())
                            .allMatch(layer -> isWritten(step, SourceTree.of(home, "mine", layer)));
        } catch (ImplementationException e) {
            return false; // a grading says what is wrong with the files
        }
    }

    /**
     * A design of the learner's own has no gaps for most tasks, written or not. So it counts as written only as a whole:
     * if no gap of its lab is left, and none of its checks has passed here.
     */
    private boolean seemsFinished(LabStep step) {
        List<String> steps = LabStep.namesOf(LabStep.REQUIRED.stream()
                .filter(each -> each.lab().equals(step.lab()))
                .toList());
        ProgressFile progress = new ProgressFile(home);
        return !step.optional()
                && SourceMethods.unwrittenMethods(SourceTree.ofStudent(home, Layer.firstOf(step.lab()))).stream()
                        .noneMatch(gap -> steps.contains(gap.step()))
                && steps.stream().allMatch(name -> progress.tasksOf(name).lastPassedNumber() == 0);
    }

    private boolean isWritten(LabStep step, SourceTree tree) {
        if (SourceMethods.unwrittenMethods(tree).stream()
                .noneMatch(gap -> gap.step().equals(step.name()) && Stubs.isUntouched(gap))) {
            return true;
        }
        // Another design may leave gaps in unused files. Finding those takes a compilation, which a skeleton does not
        // need.
        boolean isSkeleton =
                tree.texts().values().stream().map(Skeleton::codeOf).allMatch(codeOfSkeletons.get()::contains);
        return !isSkeleton
                && !step.optional()
                && compiler.gaps(tree)
                        .toWriteIn(step.name(), LabStep::isOptional)
                        .isEmpty();
    }
}

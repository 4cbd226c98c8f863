// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A student who has completed the first steps of a lab gets all points for them, and no points for later steps. */
@Tag("release")
class CumulativeStepsTest {
    // The last stages of labs 2 to 4 are the reference itself (see StagesTest), which other tests grade.

    @AutoClose
    private static final SharedProcesses PROCESSES = new SharedProcesses(List.of());

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"lab1", "lab2", "lab3", "lab4"})
    void noStepOfTheSkeletonIsStarted(String lab) {
        assertThat(assertPointsUpTo("", lab).allSteps())
                .allMatch(step -> step.status() == GradeReport.Status.NOT_STARTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1A", "1B", "1C", "1D", "2A", "2B", "2C", "3A", "3B", "4A", "4B", "4C"})
    void completedStepsEarnTheirPoints(String lastStep) {
        assertPointsUpTo(lastStep, LabStep.named(lastStep).lab());
    }

    @ParameterizedTest
    @CsvSource({"0A, 0A 1A", "1E, 1E 1F", "1F, 1E 1F 1G", "1G, 1E 1F 1G", "4E, 4E 4F", "4F, 4F 4G"})
    void completedOptionalStepsEarnTheirPoints(String lastStep, String steps) {
        List<String> targets = List.of(steps.split(" "));
        assertThat(grade(lastStep, LabStep.named(lastStep).lab(), targets).allSteps())
                .hasSameSizeAs(targets)
                .allSatisfy(step -> assertThat(step.status())
                        .as(step.step())
                        .isEqualTo(
                                step.step().compareTo(lastStep) <= 0
                                        ? GradeReport.Status.PASSED
                                        : GradeReport.Status.NOT_STARTED));
    }

    /** Grades a student who has completed {@code lab} up to {@code lastStep}. Earlier labs are those of the reference. */
    private GradeReport grade(String lastStep, String lab, List<String> targets) {
        Path repository = folder.resolve("repo");
        for (String each : Skeleton.labs(HOME)) {
            new SkeletonFolder(repository)
                    .write(Skeleton.upTo(each.equals(lab) ? lastStep : lastStepOfOtherLabs(lastStep), HOME, each));
        }

        List<TestCase> tests = TestCase.withRandomRuns(new TestCatalogue().select(targets), schedules(lastStep));
        return PROCESSES.grade(RunFixture.onlyLab(lab, repository.toString()), tests);
    }

    private GradeReport assertPointsUpTo(String lastStep, String lab) {
        GradeReport report = grade(lastStep, lab, List.of(lab));
        Map<String, String> expected = new LinkedHashMap<>();
        Map<String, String> scores = new LinkedHashMap<>();
        report.allSteps().forEach(step -> {
            expected.put(step.step(), (step.step().compareTo(lastStep) <= 0 ? step.max() : 0) + "/" + step.max());
            scores.put(step.step(), step.score() + "/" + step.max());
        });
        assertThat(report.max()).isEqualTo(100);
        assertThat(scores).isEqualTo(expected).hasSizeGreaterThanOrEqualTo(3);
        assertThat(report.hasErrors()).isFalse();
        return report;
    }

    /** The last completed step of the other labs. Step 2D also needs code in lab 1. */
    private static String lastStepOfOtherLabs(String lastStep) {
        return lastStep.equals("2C") ? "1D" : "";
    }

    /**
     * Number of schedules after which the grader detects that the next step is missing. A missing step 2C, 2D or 4C
     * needs more schedules: a log must grow long, and reads without ReadIndex fail only when a deposed leader replies.
     */
    private static long schedules(String lastStep) {
        return switch (lastStep) {
            case "2B" -> 100;
            case "2C" -> 500;
            case "4B" -> 500;
            default -> 24;
        };
    }
}

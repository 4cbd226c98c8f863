// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reference passes every step, also the warm-up and the optional ones, and the skeleton passes none. */
class EveryStepTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final ImplementationChoice REFERENCE = ImplementationChoice.all("reference");
    private static final int FEW_RUNS = 2;
    private static final WorkerPool WORKERS = new WorkerPool(1, List.of());
    private static final CrossProcessCheck CROSS_CHECK = new CrossProcessCheck();

    @AfterAll
    static void endProcesses() {
        WORKERS.close();
        CROSS_CHECK.close();
    }

    static Stream<Named<LabStep>> steps() {
        return LabStep.ALL.stream().map(step -> Named.of(step.name(), step));
    }

    static Stream<Named<LabStep>> requiredSteps() {
        return steps().filter(step -> LabStep.REQUIRED.contains(step.getPayload()));
    }

    @ParameterizedTest
    @MethodSource("requiredSteps")
    void theReferencePassesWithFewSchedules(LabStep step) {
        assertReferencePasses(withFewRuns(step));
    }

    @ParameterizedTest
    @MethodSource("steps")
    @Tag("release")
    void theReferencePassesWithAllSchedules(LabStep step) {
        assertReferencePasses(testsOf(step));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void theSkeletonEarnsNothing(LabStep step) {
        ImplementationChoice choice = ImplementationChoice.all("mine");
        for (Layer layer : LabDescription.named(step.lab()).layers()) {
            choice = layer.belongsTo(step.lab()) ? choice : choice.with(layer, "reference");
        }

        GradeReport report = grade(choice, withFewRuns(step));

        assertThat(report.score()).isZero();
        assertThat(report.allSteps().map(GradeReport.Step::status))
                .singleElement()
                .isIn(GradeReport.Status.NOT_STARTED, GradeReport.Status.FAILED);
    }

    private static void assertReferencePasses(List<TestCase> tests) {
        assertThat(grade(REFERENCE, tests).allSteps().flatMap(step -> step.tests().stream()))
                .hasSameSizeAs(tests)
                .filteredOn(test -> test.status() != GradeReport.Status.PASSED)
                .extracting(test -> test.name() + ": "
                        + (test.failure() == null
                                ? test.status()
                                : test.failure().message()))
                .isEmpty();
    }

    private static List<TestCase> withFewRuns(LabStep step) {
        return testsOf(step).stream().map(test -> test.limitedTo(FEW_RUNS)).toList();
    }

    private static List<TestCase> testsOf(LabStep step) {
        return RunFixture.CATALOGUE.select(List.of(step.name()));
    }

    private static GradeReport grade(ImplementationChoice choice, List<TestCase> tests) {
        GradingRequest request = GradingRequest.of(HOME, Purpose.PRACTICE, choice, Selection.of(tests));
        return new PiecewiseGrading(request.runWith(Optional.empty(), 1), GradingProgress.NONE)
                .grade(tests, new Processes(WORKERS, CROSS_CHECK));
    }
}

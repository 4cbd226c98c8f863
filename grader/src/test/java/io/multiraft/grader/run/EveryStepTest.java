// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.GradeReport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reference passes every step, also the warm-up and the optional ones, and the skeleton passes none. */
class EveryStepTest {
    private static final ImplementationChoice REFERENCE = ImplementationChoice.all("reference");
    private static final int FEW_RUNS = 2;

    @AutoClose
    private static final SharedProcesses PROCESSES = new SharedProcesses(List.of());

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
        GradeReport report = PROCESSES.grade(RunFixture.onlyLab(step.lab(), "mine"), withFewRuns(step));

        assertThat(report.score()).isZero();
        assertThat(report.allSteps().map(GradeReport.Step::status))
                .singleElement()
                .isIn(GradeReport.Status.NOT_STARTED, GradeReport.Status.FAILED);
    }

    private static void assertReferencePasses(List<TestCase> tests) {
        assertThat(PROCESSES.grade(REFERENCE, tests).allTests())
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
}

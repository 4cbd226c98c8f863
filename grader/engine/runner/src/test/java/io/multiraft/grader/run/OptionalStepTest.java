// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lab of these tests has the optional step 1X between 1A and 1B. */
class OptionalStepTest {
    private static final TestCatalogue CATALOGUE = new TestCatalogue(Path.of("."));

    @TempDir
    private Path home;

    private static List<String> select(String... targets) {
        return CATALOGUE.select(List.of(targets)).stream().map(TestCase::name).toList();
    }

    @Test
    void anOptionalStepIsGradedOnlyWhenItIsNamed() {
        assertThat(select("all")).containsExactly("first", "last");
        assertThat(select("lab1")).containsExactly("first", "last");
        assertThat(select("1x")).containsExactly("extra");
        assertThat(select("lab1", "extra")).containsExactly("first", "extra", "last");
        assertThat(CATALOGUE.selectWithOptional(List.of("lab1")))
                .map(TestCase::optional)
                .containsExactly(false, true, false);
    }

    @Test
    void onlyAPatchOfTheOptionalStepGetsItsTests() {
        assertThat(CATALOGUE.ofLab("lab1", "1A")).map(TestCase::name).containsExactly("first", "last");
        assertThat(CATALOGUE.ofLab("lab1", "1X")).map(TestCase::name).containsExactly("first", "extra", "last");
    }

    @Test
    void anOptionalStepIsNeverTheCurrentOrTheNextOne() {
        assertThat(CATALOGUE.stepAfter(LabStep.named("1A"))).map(LabStep::name).contains("1B");

        grade("1A", "first", Status.PASSED);
        assertThat(grade("1X", "extra", Status.NOT_STARTED).currentStep(CATALOGUE.all()))
                .map(StepProgress::step)
                .contains("1B");
        assertThat(grade("1B", "last", Status.PASSED).currentStep(CATALOGUE.all()))
                .isEmpty();
    }

    private ProgressFile grade(String step, String name, Status status) {
        long earned = status == Status.PASSED ? 1 : 0;
        var test = new GradeReport.Test(name, name, 1, earned, status, 1, 1, 1, 1, Map.of(), "", null, step, null, 0);
        var lab = new GradeReport.Lab(
                "lab1",
                earned,
                1,
                Map.of("raft", "mine"),
                List.of(new GradeReport.Step(step, earned, 1, status, List.of(test))));
        ProgressFile progress = new ProgressFile(home);
        progress.recordResults(new GradeReport(earned, 1, 1, Map.of(), List.of(), List.of(lab)));
        return progress;
    }
}

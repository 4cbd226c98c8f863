// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.mutants.TaskStages;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TextReport;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes the required steps task by task. {@code -Dsteps=4.} selects steps by a regular expression. {@code
 * -Dtasks=print} prints the tests that pass after each task, which helps to choose its check.
 */
@Tag("ci")
class TasksTest {
    /** A task should have at most about 45 lines. */
    private static final int MAX_LINES = 50;

    private static final boolean PRINTS = "print".equals(System.getProperty("tasks"));

    @AutoClose
    private static final SharedProcesses PROCESSES = new SharedProcesses(WorkerPool.FAST_START_OPTIONS);

    static Stream<Named<LabStep>> steps() {
        return LabStep.REQUIRED.stream()
                .filter(step -> step.name().matches(System.getProperty("steps", ".*")))
                .map(step -> Named.of(step.name(), step));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void theTasksAreSmallAndHaveAllCodeOfTheStep(LabStep step) {
        TaskStages stages = new TaskStages(HOME, step);
        List<LabTask> tasks = LabTask.of(step.name());
        List<Integer> sizes = tasks.stream().map(stages::linesOf).toList();
        System.out.println("The tasks of " + step.name() + " have " + sizes + " lines.");

        assertThat(stages.membersWithoutTask()).as("code without a task").isEmpty();
        assertThat(tasks.stream().flatMap(task -> task.methods().stream()))
                .doesNotHaveDuplicates()
                .isSubsetOf(stages.writtenMembers());
        assertThat(sizes).allMatch(lines -> lines <= MAX_LINES);
    }

    @Test
    void eachTaskOfTheHandoverTurnsItsCheckGreen(@TempDir Path repository) {
        eachTaskTurnsItsCheckGreenAndTheReportNamesTheNext(LabStep.named("4B"), repository);
    }

    @ParameterizedTest
    @MethodSource("steps")
    @Tag("release")
    void eachTaskTurnsItsCheckGreenAndTheReportNamesTheNext(LabStep step, @TempDir Path repository) {
        TaskStages stages = new TaskStages(HOME, step);
        List<LabTask> tasks = LabTask.of(step.name());
        List<String> checks = tasks.stream().map(LabTask::check).toList();
        assertThat(tasks.stream().flatMap(task -> task.tests().stream()))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        SoftAssertions softly = new SoftAssertions();
        for (int done = 0; done <= tasks.size(); done++) {
            stages.write(done, repository);
            List<String> justDone = done == 0 ? List.of() : tasks.get(done - 1).tests();
            List<String> selected =
                    Stream.concat(justDone.stream(), checks.stream().skip(done)).toList();
            GradeReport report = grade(step, RunFixture.CATALOGUE.select(selected), repository);
            boolean nextHasNoGaps =
                    done < tasks.size() && tasks.get(done).gaps().isEmpty();
            softly.assertThat(report.allTests()
                            .filter(test -> test.status() == GradeReport.Status.FAILED)
                            .map(GradeReport.Test::name))
                    .as("after task %d, only written code fails, and no untouched stub", done)
                    .isEqualTo(nextHasNoGaps ? List.of(checks.get(done)) : List.of());
            StringWriter screen = new StringWriter();
            new TextReport(new PrintWriter(screen), HOME, TextReport.Extent.DETAILS).print(report, 1);

            softly.assertThat(passed(report))
                    .as("the checks that pass after task %d%n%s", done, screen)
                    .containsExactlyInAnyOrderElementsOf(justDone);
            if (nextHasNoGaps) {
                softly.assertThat(screen.toString())
                        .contains(tasks.get(done).command())
                        .doesNotContain("fails too");
            } else {
                softly.assertThat(screen.toString())
                        .contains(
                                done < tasks.size()
                                        ? "next is task " + (done + 1) + " of " + tasks.size()
                                        : "last task");
            }
            if (PRINTS) {
                List<TestCase> all = RunFixture.CATALOGUE.select(List.of(step.name())).stream()
                        .filter(test -> !test.hasRandomRuns())
                        .map(test -> test.limitedTo(2))
                        .toList();
                System.out.println(step.name() + " after task " + done + ": " + passed(grade(step, all, repository)));
            }
        }
        softly.assertAll();
    }

    private static List<String> passed(GradeReport report) {
        return report.allTests()
                .filter(test -> test.status() == GradeReport.Status.PASSED)
                .map(GradeReport.Test::name)
                .toList();
    }

    private static GradeReport grade(LabStep step, List<TestCase> tests, Path repository) {
        return PROCESSES.grade(RunFixture.onlyStep(step, repository), tests);
    }
}

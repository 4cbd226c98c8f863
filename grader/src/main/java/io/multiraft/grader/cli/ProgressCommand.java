// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.progress.WrittenSteps;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the last results of all steps, and checks the answers to the puzzles that count. */
@Command(name = "progress")
final class ProgressCommand extends Subcommand {
    @Option(names = "--json")
    private boolean json;

    private final WrittenSteps written = new WrittenSteps(LabHome.path());

    @Override
    public Integer call() {
        TestCatalogue catalogue = new TestCatalogue();
        ProgressFile progress = new ProgressFile(LabHome.path());
        List<StepProgress> steps = new ArrayList<>(progress.steps(catalogue.all()));
        catalogue.assignments().forEach(assignment -> puzzlesOf(assignment).forEach(steps::add));
        if (json) {
            // scripts may rely on the positions of the steps
            steps.removeIf(step -> step.assignment() == null);
            printLine(Json.toIndentedText(steps));
        } else {
            String current = progress.currentStep(catalogue.all())
                    .map(StepProgress::step)
                    .orElse("");
            print(catalogue.course(), steps, current);
            if (steps.stream().anyMatch(StepProgress::outdated)) {
                printLine(Text.format(
                        progress.hasResultOfOtherGrader(catalogue.all())
                                ? "cli.results-of-other-grader"
                                : "cli.results-outdated"));
            }
        }
        return ExitCode.OK;
    }

    private static Stream<StepProgress> puzzlesOf(Assignment assignment) {
        return PuzzleGrading.of(LabHome.path(), List.of(assignment.name()))
                .addTo(new GradeReport(0, 0, 0, Map.of(), List.of(), List.of()), "mine")
                .allSteps()
                .map(step -> new StepProgress(
                        step.step(),
                        Text.english("report.puzzles"),
                        step.score(),
                        step.max(),
                        step.status(),
                        step.tests().stream()
                                .filter(test -> test.status() == GradeReport.Status.PASSED)
                                .count(),
                        step.tests().size(),
                        false,
                        step.max() == 0,
                        assignment.name(),
                        step.bonus()));
    }

    /** With a course file, each assignment has a heading with its points. */
    private void print(Course course, List<StepProgress> all, String current) {
        all.stream()
                .filter(step -> course.goesLabByLab() || step.assignment() == null)
                .sorted(Comparator.comparing(step -> step.step().charAt(0)))
                .forEach(step -> printLine(row(step, step.step().equals(current))));
        for (String name : course.namesInFile()) {
            List<StepProgress> steps =
                    all.stream().filter(step -> name.equals(step.assignment())).toList();
            if (!steps.isEmpty()) {
                long score = steps.stream().mapToLong(StepProgress::score).sum();
                long max = steps.stream().mapToLong(StepProgress::max).sum();
                long bonus = steps.stream().mapToLong(StepProgress::bonus).sum();
                printLine(name + "  " + GradeReport.scoreText(score, max, bonus).shown());
                steps.forEach(step -> printLine(row(step, step.step().equals(current))));
            }
        }
    }

    private static String kind(StepProgress step) {
        if (step.bonus() > 0) {
            return " " + (step.max() == 0 ? Text.format("course.bonus") : Text.format("cli.with-bonus", step.bonus()));
        }
        return step.optional() ? " " + Text.format("course.optional") : "";
    }

    private String row(StepProgress step, boolean isCurrent) {
        return String.format(
                "%s %s  %s %3d/%-3d  %s%s",
                isCurrent ? ">" : " ",
                step.step(),
                Columns.padded(step.shownTitle(), 26),
                step.score(),
                step.max() == 0 ? step.bonus() : step.max(),
                describe(step) + kind(step),
                step.outdated() ? " *" : "");
    }

    private String describe(StepProgress step) {
        if (written.awaitsGrading(step)) {
            return step.passed() == 0
                    ? Text.format("cli.step-not-graded")
                    : Text.format("cli.step-partly-graded", step.passed(), step.tests());
        }
        return switch (step.status()) {
            case PASSED -> Text.format("cli.step-passed");
            case NOT_STARTED ->
                step.passed() == 0
                        ? Text.format("cli.step-not-started")
                        : Text.format("cli.step-partly-started", step.passed(), step.tests());
            default -> Text.format("cli.step-partly-passed", step.passed(), step.tests());
        };
    }
}

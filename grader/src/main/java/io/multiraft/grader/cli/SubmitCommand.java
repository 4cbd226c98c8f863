// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.ZipArchives;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Step;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.RemarkTrait;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.Submission;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Packs a student's code for handing in. */
@Command(name = "submit")
public final class SubmitCommand extends Subcommand {
    /** The same code gives the same archive. */
    private static final LocalDateTime TIME_OF_ENTRIES = LocalDateTime.of(2000, 1, 1, 0, 0);

    @Parameters(paramLabel = "ASSIGNMENT", arity = "0..1", descriptionKey = "LAB")
    private String lab;

    @Option(names = "--to", paramLabel = "FILE")
    private Path target;

    @Option(names = "--schedules", paramLabel = "N")
    private Long schedules;

    private final Path home = LabHome.path();

    @Override
    public Integer call() throws IOException {
        if (schedules != null && schedules < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--schedules"));
        }
        Scope scope = Scope.of(home, lab == null ? defaultAssignment() : lab);
        String chosen = scope.assignment().name();
        GradedWork work = GradedWork.of(home, chosen);
        Path archive = target == null ? Path.of(chosen + "-submission.zip") : target;
        if (!archive.toString().endsWith(".zip")) {
            throw new IllegalArgumentException(Text.format("feedback.not-a-zip", chosen));
        }
        try (TemporaryFolder folder = new TemporaryFolder("lab-submit-")) {
            Path packed = Files.write(
                    folder.path().resolve("submission.zip"), ZipArchives.of(filesFor(scope), TIME_OF_ENTRIES));
            StudentCode code = StudentCode.read(new Submission("submission", packed), chosen, home);
            FileAccess.write(archive.toAbsolutePath(), Files.readAllBytes(packed));
            printLine(
                    Text.format("feedback.wrote-archive", archive, code.files().size()));
            code.files().keySet().forEach(file -> printLine("  " + file));
            Stream.concat(code.remarks().stream(), scope.remarks(code).stream())
                    .forEach(remark -> printLine(Text.format(
                            remark.has(RemarkTrait.COSTS_NO_POINTS) ? "report.note" : "usage.warning", remark)));
            FileAccess.writeAll(folder.path().resolve("code"), code.files());
            return grade(chosen, work, folder.path().resolve("code"), archive);
        } catch (RejectedSubmissionException e) {
            throw new IllegalArgumentException(Text.format("feedback.nothing-written", e.text()), e);
        }
    }

    private SortedMap<String, byte[]> filesFor(Scope scope) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        StudentCode.labsUpTo(scope.lastLab()).forEach(each -> files.putAll(filesOf(each)));
        List<String> ofOtherAssignments = scope.puzzles().stream()
                .filter(scope::countsElsewhere)
                .map(Puzzle::answerPath)
                .toList();
        // an answer may have been saved under another name, which the grader recognises or remarks upon
        for (String each : StudentCode.labsUpTo(scope.lastLab())) {
            Path answers = home.resolve(Layer.firstOf(each).module()).resolve("puzzles");
            for (Path file : FileAccess.filesIn(answers)) {
                String path = FileAccess.relativePath(home, file);
                if (Submission.isRun(path) && !ofOtherAssignments.contains(path)) {
                    files.put(path, FileAccess.readBytes(file));
                }
            }
        }
        return files;
    }

    private SortedMap<String, byte[]> filesOf(String packageLab) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        if (Files.isDirectory(home.resolve(StudentCode.folderOf(packageLab)))) {
            SourceTree.of(home, "mine", Layer.firstOf(packageLab))
                    .files()
                    .forEach(file -> files.put(FileAccess.relativePath(home, file), FileAccess.readBytes(file)));
        }
        return files;
    }

    /** With a course file, the code does not show which assignment is due: a student may be ahead of the others. */
    private String defaultAssignment() {
        List<String> names = Course.of(home).namesInFile();
        if (names.size() > 1) {
            throw new IllegalArgumentException(Text.format("feedback.name-assignment", Text.list(names)));
        }
        return names.isEmpty() ? lastStartedLab() : names.get(0);
    }

    private String lastStartedLab() {
        String started = LabDescription.ALL.get(0).name();
        for (LabDescription lab : LabDescription.ALL) {
            if (isWritten(lab.steps().get(0))) {
                started = lab.name();
            }
        }
        return started;
    }

    private boolean isWritten(LabStep step) {
        if (filesOf(step.lab()).isEmpty()) {
            return false;
        }
        return !new LayerCompiler(home)
                .unfinishedSteps(ImplementationChoice.all("mine"), Layer.firstOf(step.lab()))
                .contains(step.name());
    }

    private int grade(String chosen, GradedWork work, Path code, Path archive) {
        printLine(Text.format("feedback.grading-archive"));
        Selection selection =
                Selection.of(work.tests()).withRandomRuns(schedules == null ? work.classSchedules() : schedules);
        GradingRequest request =
                GradingRequest.of(home, Purpose.SUBMISSION, ImplementationChoice.all(code.toString()), selection);
        GradeReport report;
        try {
            report = work.grade(request, GradingProgress.NONE).report();
        } catch (ImplementationException e) {
            err().println(e.text().shown());
            printLine(Text.format("feedback.archive-gets-no-points", archive));
            return ExitCode.FAILURE;
        }

        if (report.hasErrors()) {
            printLine(Text.format("feedback.archive-not-graded", archive));
            printLine(Text.format("feedback.nothing-sent"));
            return ExitCode.INTERNAL_ERROR;
        }
        report.shownNotes().forEach(this::printLine);
        for (Step step : report.allSteps().toList()) {
            printLine("  " + step.step() + "  "
                    + GradeReport.scoreText(step.score(), step.max(), step.bonus())
                            .shown());
            // these points are lost for another reason than a failed test
            step.tests().stream()
                    .filter(test -> test.failure() != null
                            && (test.status() == GradeReport.Status.INCONCLUSIVE
                                    || PuzzleGrading.namesOnlyPuzzles(step.step())))
                    .map(test -> "      " + test.failure().shownMessage())
                    .distinct()
                    .forEach(this::printLine);
        }
        Text total = GradeReport.scoreText(report.score(), report.max(), report.bonus());
        printLine(Text.format("feedback.archive-scores", archive, total, chosen));
        printLine(Text.format("feedback.nothing-sent"));
        return ExitCode.OK;
    }
}

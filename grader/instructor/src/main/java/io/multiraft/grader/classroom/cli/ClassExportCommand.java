// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.UpdateNote;
import io.multiraft.grader.classroom.export.ExportFormat;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.submission.FileNames;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.Rubric;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Converts the results of a class for a learning platform. */
@Command(name = "export")
final class ClassExportCommand extends Subcommand {
    @Option(names = "--format", paramLabel = "FORMAT", required = true)
    private ExportFormat format;

    @Mixin
    private ClassOptions options;

    @Option(names = "--to", paramLabel = "DIR")
    private Path target;

    @Override
    public Integer call() {
        ResultFolder results = options.results();
        Path folder = target == null ? results.root().resolve("exports").resolve(format.toString()) : target;
        ClassState state = new ClassState(results, this::printNotice);
        GradeTable table = state.table(results.readGraded());
        state.printOutdated(table);
        ExportFormat.Context context =
                new ExportFormat.Context(ClassOptions.hiddenTests(table.semester()), System.getenv(), Instant.now());
        List<SubmissionResult> all = new ArrayList<>();
        for (String lab : table.labs()) {
            Set<String> heldBack = new HashSet<>();
            for (GradeTable.Row row : table.rows()) {
                LabGrade grade = row.grades().get(lab);
                if (grade.isPending() && grade.result() == null) {
                    heldBack.add(row.choices().get(lab).submission());
                }
            }
            table.choices(lab).forEach((name, choice) -> {
                if (choice.result().isPresent() && !heldBack.contains(name)) {
                    all.add(choice.result().get());
                } else {
                    FileAccess.runUnchecked(() -> Files.deleteIfExists(file(folder, lab, name)));
                    printNotice(lab + " is not graded yet for " + name + ", who therefore has no file");
                }
            });
        }
        if (format == ExportFormat.CLASSROOM50
                && all.stream().map(SubmissionResult::submission).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "Classroom 50 describes one submission in its environment variables, but " + results.root()
                            + " has several; use this format in its autograder, or choose another one");
        }
        for (SubmissionResult result : all) {
            FileAccess.write(
                    file(folder, result.lab(), result.submission()),
                    format.convert(result, UpdateNote.of(results, result), context));
            if (!format.allowsExtraCredit() && result.max() > 0 && result.score() > result.max()) {
                printNotice(result.submission() + " gets " + result.max() + " instead of " + result.score()
                        + " points in " + result.lab() + ", because " + format + " takes no score above the maximum");
            }
        }
        int files = all.size();
        for (GradedAssignment lab : table.semester().labs().values()) {
            files += exportMarks(lab, table, folder, context);
        }
        printLine(files + (files == 1 ? " file is in " : " files are in ") + folder);
        return ExitCode.OK;
    }

    /** Writes a file for each student who has all marks of the hunt about {@code lab}, and returns their number. */
    private int exportMarks(GradedAssignment lab, GradeTable table, Path folder, ExportFormat.Context context) {
        String hunt = lab.name() + MarkSheets.SUFFIX;
        Map<String, MarkSheets.Marks> byStudent = Map.of();
        try {
            byStudent = lab.marks().byStudent(table.names(), this::printNotice);
        } catch (IllegalArgumentException e) {
            printNotice(hunt + " is not exported: " + e.getMessage());
        }
        int files = 0;
        for (GradeTable.Row row : table.rows()) {
            MarkSheets.Marks marks = byStudent.get(row.name());
            Path file = file(folder, hunt, row.name());
            FileAccess.runUnchecked(() -> Files.deleteIfExists(file));
            if (marks == null) {
                continue;
            }
            if (marks.points().size() < Rubric.PARTS.size()) {
                printNotice(hunt + " lacks a mark for " + row.name() + ", who therefore has no file");
            } else if (format == ExportFormat.CLASSROOM50 && row.choices().isEmpty()) {
                printNotice(hunt + " has no file for " + row.name() + ", because Classroom 50 needs a submission");
            } else {
                FileAccess.write(file, format.convert(row.name(), hunt, marks, context));
                files++;
            }
        }
        return files;
    }

    private Path file(Path folder, String lab, String submission) {
        return folder.resolve(lab).resolve(FileNames.portable(submission) + "." + format.fileExtension());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.UpdateNote;
import io.multiraft.grader.classroom.export.ExportFormat;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.Rubric;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.submission.FileNames;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Converts the grades of a class and their results for a learning platform. */
@Command(name = "export")
final class ClassExportCommand extends Subcommand {
    @Option(names = "--format", paramLabel = "FORMAT", required = true)
    private ExportFormat format;

    @Mixin
    private RulesOptions options;

    @Option(names = "--to", paramLabel = "DIR")
    private Path target;

    @Override
    public Integer call() {
        ResultFolder results = options.results();
        Path folder = target == null ? results.root().resolve("exports").resolve(format.toString()) : target;
        ClassState state = options.state(this::printNotice);
        GradeTable table = state.completeTable(results.readGraded());
        table.notes().forEach(this::printNotice);
        if (format == ExportFormat.CLASSROOM50
                && table.rows().stream().filter(row -> !row.choices().isEmpty()).count() > 1) {
            throw new IllegalArgumentException(
                    "Classroom 50 describes one submission in its environment variables, but " + results.root()
                            + " has several; use this format in its autograder, or choose another one");
        }
        ExportFormat.Context context =
                new ExportFormat.Context(ClassOptions.hiddenTests(table.semester()), System.getenv(), Instant.now());
        OutputFiles files = state.outputFiles(/* roster= */ null);
        results.change(() -> state.recordAsReturned(table, table.labs()));
        int count = 0;
        for (String name : table.columns()) {
            Map<String, MarkSheets.Marks> marks = Semester.isHunt(name)
                    ? table.semester().lab(Semester.assignmentOf(name)).marks().byStudent(table.names(), note -> {})
                    : Map.of();
            for (Row row : table.rows()) {
                Path file = file(folder, name, submissionOf(row, name));
                files.requireFree(file);
                if (hasFile(row, name)) {
                    files.write(file, convert(row, name, marks.get(row.name()), context));
                    count++;
                } else {
                    FileAccess.runUnchecked(() -> Files.deleteIfExists(file));
                }
            }
        }
        printLine(count + (count == 1 ? " file is in " : " files are in ") + folder);
        return ExitCode.OK;
    }

    private static String submissionOf(Row row, String name) {
        return row.choices().containsKey(name) ? row.choices().get(name).submission() : row.name();
    }

    /** A file is about an upload, about marks, or about a correction. Classroom 50 always needs an upload. */
    private boolean hasFile(Row row, String name) {
        LabGrade grade = row.grades().get(name);
        return grade.state() == LabGrade.State.FINAL
                && (row.choices().containsKey(name)
                        || Semester.isHunt(name)
                        || !grade.corrections().isEmpty())
                && (format != ExportFormat.CLASSROOM50 || !row.choices().isEmpty());
    }

    private String convert(Row row, String name, MarkSheets.Marks marks, ExportFormat.Context context) {
        LabGrade grade = row.grades().get(name);
        String submission = submissionOf(row, name);
        if (!format.allowsExtraCredit() && grade.points() > grade.outOf()) {
            printLine(submission + " gets " + grade.outOf() + " instead of " + grade.text() + " points in " + name
                    + ", because " + format + " takes no score above the maximum");
        }
        if (Semester.isHunt(name)) {
            boolean isComplete = marks != null && marks.points().size() == Rubric.PARTS.size();
            return format.convert(submission, name, grade, isComplete ? marks : null, context);
        }
        Optional<Text> note =
                Optional.ofNullable(grade.result()).flatMap(result -> UpdateNote.of(options.results(), result));
        return format.convert(submission, name, grade, note, context);
    }

    private Path file(Path folder, String lab, String submission) {
        return folder.resolve(lab).resolve(FileNames.portable(submission) + "." + format.fileExtension());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.export.ExportFormat;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.submission.FileNames;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
        ClassState state = options.state();
        GradeTable table = state.completeTable();
        table.notes().forEach(this::printNotice);
        requireUploadsThatFit(table, results);
        OutputFiles files = state.outputFiles(/* roster= */ null);
        Map<Path, Optional<String>> contents = convertAll(table, folder, files);

        results.change(() -> state.recordAsReturned(table, table.labs()));
        contents.forEach((file, content) -> content.ifPresentOrElse(
                text -> files.write(file, text), () -> FileAccess.runUnchecked(() -> Files.deleteIfExists(file))));
        long count = contents.values().stream().filter(Optional::isPresent).count();
        printLine(count + (count == 1 ? " file is in " : " files are in ") + folder);
        return ExitCode.OK;
    }

    private void requireUploadsThatFit(GradeTable table, ResultFolder results) {
        long uploads =
                table.rows().stream().filter(ClassExportCommand::hasUpload).count();
        if (format.describesOneUpload() && uploads > 1) {
            throw new IllegalArgumentException(
                    "Classroom 50 describes one submission in its environment variables, but " + results.root()
                            + " has several; use this format in its autograder, or choose another one");
        }
    }

    /** The content of the file of each student and assignment; empty if there must be no such file. Nothing is written yet. */
    private Map<Path, Optional<String>> convertAll(GradeTable table, Path folder, OutputFiles files) {
        Set<String> hiddenTests = table.semester().hiddenTests(new TestCatalogue());
        ExportFormat.Context context = new ExportFormat.Context(hiddenTests, System.getenv(), Instant.now());
        Map<Path, Optional<String>> contents = new LinkedHashMap<>();
        for (String name : table.columns()) {
            Map<String, MarkSheets.Marks> marks = Semester.isHunt(name)
                    ? table.semester().lab(Semester.assignmentOf(name)).marks().byStudent(table.names(), note -> {})
                    : Map.of();
            for (Row row : table.rows()) {
                Path file = folder.resolve(name)
                        .resolve(FileNames.portable(submissionOf(row, name)) + "." + format.fileExtension());
                files.requireFree(file);
                if (hasFile(row, name)) {
                    contents.put(file, Optional.of(convert(row, name, marks.get(row.name()), context)));
                } else {
                    contents.putIfAbsent(file, Optional.empty());
                }
            }
        }
        return contents;
    }

    private static boolean hasUpload(Row row) {
        return !row.choices().isEmpty();
    }

    private static String submissionOf(Row row, String name) {
        return row.choice(name).map(Choice::submission).orElse(row.name());
    }

    /** A file is about an upload, about marks, or about a correction. */
    private boolean hasFile(Row row, String name) {
        LabGrade grade = row.grade(name);
        return grade.isFinal()
                && (row.choices().containsKey(name)
                        || Semester.isHunt(name)
                        || !grade.corrections().isEmpty())
                && (hasUpload(row) || !format.describesOneUpload());
    }

    private String convert(Row row, String name, MarkSheets.Marks marks, ExportFormat.Context context) {
        LabGrade grade = row.grade(name);
        String submission = submissionOf(row, name);
        if (!format.allowsExtraCredit() && grade.points() > grade.outOf()) {
            printLine(submission + " gets " + grade.outOf() + " instead of " + grade.text() + " points in " + name
                    + ", because " + format + " takes no score above the maximum");
        }
        if (Semester.isHunt(name)) {
            return format.convert(submission, name, grade, marks, context);
        }
        Optional<Text> note =
                Optional.ofNullable(grade.result()).flatMap(options.results().copies(name)::noteOnUpdate);
        return format.convert(submission, name, grade, note, context);
    }
}

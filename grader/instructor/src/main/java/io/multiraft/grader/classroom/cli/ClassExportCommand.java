// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.export.ExportFormat;
import io.multiraft.grader.classroom.submission.FileNames;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
        GradeTable table = new ClassState(results, this::printNotice).table(results.readGraded());
        ExportFormat.Context context =
                new ExportFormat.Context(ClassOptions.hiddenTests(table.term()), System.getenv(), Instant.now());
        List<SubmissionResult> all = new ArrayList<>();
        for (String lab : table.labs()) {
            table.choices(lab)
                    .forEach((name, choice) -> choice.result().ifPresentOrElse(all::add, () -> {
                        FileAccess.runUnchecked(() -> Files.deleteIfExists(file(folder, lab, name)));
                        printNotice(lab + " is not graded yet for " + name + ", who therefore has no file");
                    }));
        }
        if (format == ExportFormat.CLASSROOM50
                && all.stream().map(SubmissionResult::submission).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "Classroom 50 describes one submission in its environment variables, but " + results.root()
                            + " has several; use this format in its autograder, or choose another one");
        }
        for (SubmissionResult result : all) {
            FileAccess.write(file(folder, result.lab(), result.submission()), format.convert(result, context));
        }
        int files = all.size();
        printLine(files + (files == 1 ? " file is in " : " files are in ") + folder);
        return ExitCode.OK;
    }

    private Path file(Path folder, String lab, String submission) {
        return folder.resolve(lab).resolve(FileNames.portable(submission) + "." + format.fileExtension());
    }
}

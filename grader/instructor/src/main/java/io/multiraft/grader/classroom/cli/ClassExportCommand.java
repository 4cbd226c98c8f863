// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.export.ExportFormat;
import io.multiraft.grader.classroom.submission.FileNames;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.time.Instant;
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
        ExportFormat.Context context = new ExportFormat.Context(options.hiddenTests(), System.getenv(), Instant.now());
        List<SubmissionResult> all = results.labs().stream()
                .flatMap(lab -> results.results(lab).stream())
                .toList();
        if (format == ExportFormat.CLASSROOM50
                && all.stream().map(SubmissionResult::submission).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "Classroom 50 describes one submission in its environment variables, but " + results.root()
                            + " has several; use this format in its autograder, or choose another one");
        }
        for (SubmissionResult result : all) {
            String name = FileNames.portable(result.submission()) + "." + format.fileExtension();
            FileAccess.write(folder.resolve(result.lab()).resolve(name), format.convert(result, context));
        }
        int files = all.size();
        printLine(files + (files == 1 ? " file is in " : " files are in ") + folder);
        return ExitCode.OK;
    }
}

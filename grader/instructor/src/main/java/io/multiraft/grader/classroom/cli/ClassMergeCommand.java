// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.ResultMerge;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Collects the results of several machines. */
@Command(name = "merge")
final class ClassMergeCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", arity = "0..*", descriptionKey = "DIR")
    private List<Path> sources = List.of();

    @Mixin
    private ClassOptions options;

    @Override
    public Integer call() {
        ResultMerge merge = ResultMerge.into(
                options.results(), sources.stream().map(ResultFolder::new).toList());
        merge.conflicts().forEach(each -> printLine("different results, the first one was kept: " + each));
        merge.otherOptions().forEach(each -> printLine("different settings, the first ones were kept: " + each));
        merge.missing().forEach(each -> printLine("no result: " + each));
        printLine(
                merge.missing().isEmpty()
                        ? "All submissions have a result."
                        : "Submissions without a result: " + merge.missing().size()
                                + ". To grade them, enter ./lab class grade again.");
        return merge.missing().isEmpty()
                        && merge.conflicts().isEmpty()
                        && merge.otherOptions().isEmpty()
                ? ExitCode.OK
                : ExitCode.FAILURE;
    }
}

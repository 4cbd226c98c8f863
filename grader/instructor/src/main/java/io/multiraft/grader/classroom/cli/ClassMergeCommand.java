// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.ResultMerge;
import io.multiraft.grader.launcher.ExitCode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Collects the results of several machines. */
@Command(name = "merge", mixinStandardHelpOptions = true, sortOptions = false)
final class ClassMergeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", arity = "0..*", descriptionKey = "DIR")
    private List<Path> sources = List.of();

    @Mixin
    private ClassOptions options;

    @Override
    public Integer call() {
        ResultMerge merge = ResultMerge.into(
                options.results(), sources.stream().map(ResultFolder::new).toList());
        PrintWriter out = spec.commandLine().getOut();
        merge.conflicts().forEach(each -> out.println("different results, the first one was kept: " + each));
        merge.otherOptions().forEach(each -> out.println("different settings, the first ones were kept: " + each));
        merge.missing().forEach(each -> out.println("no result: " + each));
        out.println(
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

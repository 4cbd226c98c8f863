// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.ResultMerge;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.Standing;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

    @Mixin
    private AcceptOption accepted;

    @Override
    public Integer call() {
        ResultFolder results = options.results();
        ClassState state = new ClassState(results, this::printNotice);
        ResultMerge merge = new ResultMerge(results);
        GradeTable table = sources.isEmpty() ? state.table(results.readGraded()) : merge(merge, results, state);
        if (sources.isEmpty()) {
            state.printOutdated(table);
        }
        List<String> missing = table.labs().stream()
                .flatMap(lab -> table.rows().stream()
                        .filter(row -> lacksResult(row, lab))
                        .map(row -> lab + ": " + row.name()))
                .toList();
        merge.conflicts().forEach(each -> printLine("different results, the first one was kept: " + each));
        merge.otherOptions().forEach(each -> printLine("different settings, the first ones were kept: " + each));
        missing.forEach(each -> printLine("no result: " + each));
        printLine(
                missing.isEmpty()
                        ? "All submissions have a result."
                        : "Submissions that are not graded yet: " + missing.size() + ". To grade them, run:");
        table.labs().stream()
                .filter(lab -> table.rows().stream().anyMatch(row -> lacksResult(row, lab)))
                .forEach(lab -> printLine("  " + table.semester().lab(lab).commandToFinish()));
        return missing.isEmpty()
                        && merge.conflicts().isEmpty()
                        && merge.otherOptions().isEmpty()
                        && !table.holdsGradeIn(table.labs())
                ? ExitCode.OK
                : ExitCode.FAILURE;
    }

    private static boolean lacksResult(Row row, String lab) {
        Standing standing = row.standings().get(lab);
        return standing.computed().isOpen() && standing.lacksVerdict();
    }

    private GradeTable merge(ResultMerge merge, ResultFolder results, ClassState state) {
        Map<ResultFolder, Semester> semesters =
                Maps.toMap(sources.stream().map(ResultFolder::new).toList(), ResultFolder::readGraded);
        List<String> labs = semesters.values().stream()
                .flatMap(semester -> semester.labs().keySet().stream())
                .distinct()
                .toList();
        results.change(() -> {
            Semester united = results.read();
            state.beforeChange(united, labs);
            for (Map.Entry<ResultFolder, Semester> source : semesters.entrySet()) {
                united = merge.united(united, source.getKey(), source.getValue());
            }
            merge.store(united, semesters);
        });
        // the merge may have brought the rules
        return new ClassState(results, this::printNotice).finish(labs, accepted, this::printLine);
    }
}

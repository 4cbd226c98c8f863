// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.ResultMerge;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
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
        ClassState state = options.state();
        ResultMerge merge = new ResultMerge(results);
        GradeTable table = sources.isEmpty() ? state.table(results.readGraded()) : merge(merge, results, state);
        if (sources.isEmpty()) {
            state.printOutdated(table);
        }
        ListMultimap<String, Row> missing = LinkedListMultimap.create();
        for (String lab : table.labs()) {
            missing.putAll(lab, table.rowsWhere(lab, each -> each.computed().isOpen() && each.lacksVerdict()));
        }
        merge.differences().forEach(this::printLine);
        missing.forEach((lab, row) -> printLine("no result: " + lab + ": " + row.name()));
        printLine(
                missing.isEmpty()
                        ? "All submissions have a result."
                        : "Submissions that are not graded yet: " + missing.size() + ". To grade them, run:");
        missing.keySet()
                .forEach(lab -> printLine("  " + table.semester().lab(lab).commandToFinish()));
        boolean isSettled = missing.isEmpty() && merge.differences().isEmpty() && !table.holdsGradeIn(table.labs());
        return isSettled ? ExitCode.OK : ExitCode.FAILURE;
    }

    private GradeTable merge(ResultMerge merge, ResultFolder results, ClassState state) {
        Map<ResultFolder, Semester> semesters =
                Maps.toMap(sources.stream().map(ResultFolder::new).toList(), ResultFolder::readGraded);
        List<String> labs = semesters.values().stream()
                .flatMap(semester -> semester.labs().keySet().stream())
                .distinct()
                .toList();
        results.change(() -> {
            Semester stored = results.read();
            state.beforeChange(stored, labs);
            merge.add(stored, semesters);
        });
        // the merge may have brought the rules
        return options.state().finish(labs, accepted);
    }
}

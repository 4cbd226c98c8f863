// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.table.Explanation;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows how the grades of a student came about. */
@Command(name = "explain")
final class ClassExplainCommand extends Subcommand {
    @Parameters(paramLabel = "STUDENT", descriptionKey = "STUDENT")
    private String who;

    @Mixin
    private RulesOptions options;

    @Override
    public Integer call() {
        ClassState state = options.state();
        GradeTable table = state.shown(state.completeTable());
        List<Row> rows = table.labs().stream()
                .flatMap(lab -> table.named(who, lab).stream())
                .distinct()
                .toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException(table.noSuch(who));
        } else if (rows.size() > 1) {
            throw new IllegalArgumentException(who + " is a team; name one of "
                    + rows.stream().map(Row::name).collect(Collectors.joining(", ")));
        }
        new Explanation(table, state.rules(), rows.get(0)).lines().forEach(this::printLine);
        out().flush();
        state.printOutdated(table);
        return ExitCode.OK;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.Gradebook;
import io.multiraft.grader.classroom.table.HtmlTable;
import io.multiraft.grader.classroom.table.TextTable;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the grades of a class. */
@Command(name = "table")
final class ClassTableCommand extends Subcommand {
    @Mixin
    private ClassOptions options;

    @Mixin
    private RulesOptions rules;

    @Option(names = "--csv", paramLabel = "FILE")
    private Path csv;

    @Option(names = "--html", paramLabel = "FILE")
    private Path html;

    @Option(names = "--gradebook", paramLabel = "FILE")
    private Path gradebook;

    @Option(names = "--xlsx", paramLabel = "FILE")
    private Path xlsx;

    @Override
    public Integer call() {
        GradeTable table = rules.table(options.results());
        List<String> notes = new ArrayList<>(table.notes());
        if (gradebook != null && gradebook.toString().toLowerCase(Locale.ROOT).endsWith(".xlsx")) {
            throw new IllegalArgumentException("--gradebook writes CSV; for " + gradebook + ", use --xlsx");
        } else if (gradebook != null) {
            FileAccess.write(gradebook, Gradebook.csv(table, notes::add));
        }
        TextTable.lines(table).forEach(this::printLine);
        out().flush();
        notes.forEach(this::printNotice);
        if (csv != null) {
            FileAccess.write(csv, TextTable.csv(table));
        }
        if (html != null) {
            FileAccess.write(html, HtmlTable.page(table));
        }
        if (xlsx != null) {
            FileAccess.write(xlsx.toAbsolutePath(), Gradebook.xlsx(table));
        }
        return ExitCode.OK;
    }
}

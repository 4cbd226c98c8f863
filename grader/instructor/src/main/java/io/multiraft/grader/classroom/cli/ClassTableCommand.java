// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.Gradebook;
import io.multiraft.grader.classroom.table.GradebookRequest;
import io.multiraft.grader.classroom.table.HtmlTable;
import io.multiraft.grader.classroom.table.TextTable;
import io.multiraft.grader.classroom.table.XlsxTable;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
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

    @Option(names = "--lab", paramLabel = "ASSIGNMENT")
    private String lab;

    @Option(names = "--column", paramLabel = "TITLE")
    private String column;

    @Option(names = "--out-of", paramLabel = "POINTS")
    private Double outOf;

    @Option(names = "--roster", paramLabel = "FILE")
    private Path roster;

    @Option(names = "--xlsx", paramLabel = "FILE")
    private Path xlsx;

    @Mixin
    private AcceptOption accepted;

    @Override
    public Integer call() {
        GradeTable table = rules.table(options.results());
        OutputFiles files = new OutputFiles(options.results(), roster, rules.file());
        files.requireFree(gradebook, csv, html, xlsx);
        List<String> lines = new ArrayList<>(TextTable.lines(table));
        List<String> notes = new ArrayList<>(table.notes());
        if (gradebook != null && gradebook.toString().toLowerCase(Locale.ROOT).endsWith(".xlsx")) {
            throw new IllegalArgumentException("--gradebook writes CSV; for " + gradebook + ", use --xlsx");
        } else if (gradebook != null) {
            List<String> choices = new ArrayList<>();
            files.write(gradebook, Gradebook.csv(table, request(table), choices::add, notes::add));
            lines.addAll(choices.isEmpty() ? List.of() : List.of(""));
            lines.addAll(choices);
        } else if (lab != null || column != null || outOf != null || roster != null || accepted.isUsed()) {
            throw new IllegalArgumentException(
                    "--lab, --column, --out-of, --roster and --accept-changes describe the file for the platform; add --gradebook FILE");
        }
        lines.forEach(this::printLine);
        out().flush();
        notes.forEach(this::printNotice);
        if (csv != null) {
            files.write(csv, TextTable.csv(table));
        }
        if (html != null) {
            files.write(html, HtmlTable.page(table));
        }
        if (xlsx != null) {
            files.write(xlsx, XlsxTable.of(table));
        }
        return ExitCode.OK;
    }

    private GradebookRequest request(GradeTable table) {
        Semester semester = table.semester();
        String assignment = lab == null ? semester.labs().lastKey() : Semester.assignmentOf(table.column(lab));
        Roster export = null;
        if (roster != null && semester.roster().isPresent()) {
            export = semester.recognised(
                    RosterReader.read(roster, semester.roster().get().namedColumns(), this::printLine),
                    Objects.requireNonNullElse(lab, assignment));
        }
        return new GradebookRequest(lab, column, outOf, export, accepted.rowsIn(table, assignment));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.Gradebook;
import io.multiraft.grader.classroom.table.GradebookRequest;
import io.multiraft.grader.classroom.table.HtmlTable;
import io.multiraft.grader.classroom.table.PlatformGrades;
import io.multiraft.grader.classroom.table.TextTable;
import io.multiraft.grader.classroom.table.XlsxTable;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the grades of a class. */
@Command(name = "table")
final class ClassTableCommand extends Subcommand {
    @Mixin
    private RulesOptions options;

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
        if (gradebook != null && gradebook.toString().toLowerCase(Locale.ROOT).endsWith(".xlsx")) {
            throw new IllegalArgumentException("--gradebook writes CSV; for " + gradebook + ", use --xlsx");
        } else if (gradebook == null
                && ((lab != null && !accepted.isUsed()) || column != null || outOf != null || roster != null)) {
            throw new IllegalArgumentException(
                    "--lab, --column, --out-of and --roster describe the file for the platform; add --gradebook FILE");
        }
        ClassState state = options.state();
        GradeTable table = state.completeTable();
        if (lab != null) {
            table.column(lab);
        }
        state.outputFiles(roster).requireFree(gradebook, csv, html, xlsx);
        if (accepted.isUsed() || Stream.of(gradebook, csv, html, xlsx).anyMatch(Objects::nonNull)) {
            state.results().change(() -> write(state));
        } else {
            print(state, table, List.of(), table.notes());
        }
        return ExitCode.OK;
    }

    private void print(ClassState state, GradeTable table, List<String> choices, List<String> notes) {
        TextTable.lines(state.shown(table)).forEach(this::printLine);
        List<String> maxima = gradebook == null ? PlatformGrades.otherMaxima(table) : List.of();
        if (!choices.isEmpty()
                || !maxima.isEmpty()
                || !table.changes(standing -> !standing.isHeld()).isEmpty()) {
            printLine("");
        }
        maxima.forEach(this::printLine);
        state.printChanges(table);
        choices.forEach(this::printLine);
        out().flush();
        notes.forEach(this::printNotice);
    }

    /** The export is stored only if it gives a gradebook. The record comes before the files, which must never be ahead of it. */
    private void write(ClassState state) {
        Semester stored = state.results().read();
        String assignment = lab == null ? stored.labs().lastKey() : Semester.assignmentOf(lab);
        List<String> labs = lab == null ? List.copyOf(stored.labs().keySet()) : List.of(assignment);
        Roster export = export(stored, assignment);
        Semester semester = stored;
        if (export != null && (lab == null || !Semester.isHunt(lab))) {
            state.beforeChange(stored, List.of());
            semester = stored.updatedBy(export, labs);
        }
        List<String> choices = new ArrayList<>();
        state.accept(accepted, semester, semester.from(labs), choices::add);
        GradeTable table = state.completeTable(semester);
        List<String> notes = new ArrayList<>(table.notes());
        OutputFiles files = state.outputFiles(roster);
        if (gradebook != null) {
            GradebookRequest request =
                    new GradebookRequest(lab, column, outOf, export, accepted.namedIn(table, assignment));
            Gradebook book = new Gradebook(table, state.rules(), request);
            String text = book.csv();
            book.notes().details().forEach(detail -> choices.add(detail.text()));
            notes.addAll(book.notes().decisions());
            labs.stream()
                    .map(semester::lab)
                    .filter(updated ->
                            !updated.facts().equals(stored.lab(updated.name()).facts()))
                    .forEach(state.results()::write);
            state.recordAsReturned(table, book.labs());
            book.record();
            files.write(gradebook, text);
        }
        print(state, table, choices, notes);
        if (csv != null || html != null || xlsx != null) {
            state.recordAsReturned(table, table.labs());
        }
        if (csv != null) {
            files.write(csv, TextTable.csv(state.shown(table)));
        }
        if (html != null) {
            files.write(html, HtmlTable.page(state.shown(table)));
        }
        if (xlsx != null) {
            files.write(xlsx, XlsxTable.of(state.shown(table)));
        }
    }

    /** The list of {@code --roster}; null if there is none. */
    private Roster export(Semester semester, String assignment) {
        if (roster == null || semester.roster().isEmpty()) {
            return null;
        }
        Roster today = semester.roster().get();
        Roster read = RosterReader.read(roster, today.namedColumns(), this::printLine);
        Roster export = semester.recognised(read, Objects.requireNonNullElse(lab, assignment));
        if (Collections.disjoint(export.byKey().keySet(), today.byKey().keySet())) {
            throw new IllegalArgumentException(
                    roster + " lists no student of this class; name the export of this course");
        }
        return export;
    }
}

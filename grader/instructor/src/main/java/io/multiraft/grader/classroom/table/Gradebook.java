// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.roster.MoodleWorksheet;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The CSV file that a learning platform imports. It has the columns by which the platform finds a student, and the
 * grades that were asked for. The import would set any other column back to the day of the roster.
 */
public final class Gradebook {
    static final String END_OF_BRIGHTSPACE = "End-of-Line Indicator";

    /** {@code pointsPossible} is the cell in the second row of Canvas's format. */
    private record Column(String title, String pointsPossible, Function<Student, String> cell) {}

    private final GradeTable table;
    private final GradebookRequest request;
    private final Consumer<String> notes;
    private final Consumer<String> out;
    private final List<String> labs;
    private final Roster roster;
    private final Optional<MoodleWorksheet> worksheet;
    private final boolean isCanvas;
    private final Map<String, Row> rows;
    private final List<GradebookColumn> filled = new ArrayList<>();

    /**
     * Prepares the gradebook.
     *
     * @param out receives what was chosen, what was left out, and what is replaced
     * @param notes receives what the instructor has to decide
     * @throws IllegalArgumentException if there is no roster, or if the request is not clear
     */
    public Gradebook(GradeTable table, GradebookRequest request, Consumer<String> out, Consumer<String> notes) {
        this.out = line -> out.accept(UntrustedText.printable(line));
        this.table = table;
        this.request = request;
        this.notes = note -> notes.accept(UntrustedText.printable(note));
        labs = new ArrayList<>(request.labs(table));
        roster = request.roster(table.semester(), labs);
        worksheet = roster.worksheet();
        if (worksheet.isEmpty() && MoodleWorksheet.hasEnglishTitles(roster.header())) {
            throw new IllegalArgumentException("the columns or identifiers of Moodle's worksheet were changed;"
                    + " download it again, and add --roster FILE");
        }
        isCanvas = roster.hasFormOfCanvas();
        rows = Maps.uniqueIndex(table.rows(), Row::name);
        for (String hunt : table.hunts()) {
            if (request.lab() == null && !labs.contains(hunt)) {
                this.out.accept("this gradebook holds one assignment; for the marks, write another with --lab " + hunt);
            }
            // Canvas needs complete rows, and a meeting that is still to come must not hold back the other grades
            if (isCanvas
                    && labs.size() > 1
                    && rows.values().stream()
                            .anyMatch(row -> row.grades().get(hunt).isOpen())) {
                labs.remove(hunt);
                this.out.accept("the gradebook leaves out " + hunt
                        + ", because some marks are missing; for the others, write a gradebook with --lab " + hunt);
            }
        }
    }

    /** The assignments and hunts whose grades it has. */
    public List<String> labs() {
        return labs;
    }

    /** Records the cells of the {@link #csv} as ours. */
    public void record() {
        filled.forEach(GradebookColumn::record);
    }

    /** The text of the file. Call this once. */
    public String csv() {
        List<Column> columns = columns();
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream().map(Column::title).toList());
        if (isCanvas) {
            lines.add(Stream.concat(
                            Stream.of("    Points Possible"),
                            columns.stream().skip(1).map(Column::pointsPossible))
                    .toList());
        }
        students()
                .forEach(student -> lines.add(columns.stream()
                        .map(column -> column.cell().apply(student))
                        .toList()));
        if (request.export() != null && worksheet.isEmpty()) {
            table.columns().stream().filter(other -> !labs.contains(other)).forEach(this::checkOtherColumn);
        }
        return Csv.file(lines);
    }

    /** The export also shows what others have entered for the assignments that are not returned now. */
    private void checkOtherColumn(String lab) {
        GradebookRequest.usualColumn(table.semester(), lab, roster)
                .filter(target -> !target.isAnonymousIn(roster))
                .map(target -> new GradebookColumn(table, lab, target, roster, true, out, notes))
                .ifPresent(column -> roster.students().stream()
                        .filter(student -> rows.containsKey(student.key()))
                        .forEach(student -> column.check(student, rows.get(student.key()))));
    }

    private List<Column> columns() {
        List<String> header = roster.header();
        boolean isBrightspace = header.contains(END_OF_BRIGHTSPACE);
        boolean isOwnList = !request.isExplicit()
                && !isCanvas
                && !isBrightspace
                && worksheet.isEmpty()
                && header.stream().noneMatch(roster::hasGradesIn);
        Set<Integer> kept = new HashSet<>(roster.identifyingColumns());
        worksheet.ifPresent(each -> kept.add(each.graded())); // Moodle refuses a file without it
        SortedMap<Integer, Column> byPlace = new TreeMap<>();
        IntStream.range(0, header.size())
                .filter(i -> isOwnList || kept.contains(i))
                .forEach(i -> byPlace.put(
                        i,
                        new Column(header.get(i), "", student -> student.cells().get(i))));
        for (String lab : labs) {
            GradeColumn target = request.columnOf(table.semester(), lab, roster, notes);
            byPlace.put(
                    target.exists() ? header.indexOf(target.title()) : header.size() + labs.indexOf(lab),
                    filled(lab, target));
        }
        List<Column> columns = new ArrayList<>(byPlace.values());
        if (isBrightspace) {
            columns.add(new Column(END_OF_BRIGHTSPACE, "", student -> "#"));
        } else if (isOwnList) {
            columns.add(
                    new Column("total", "", student -> rows.get(student.key()).totalText()));
        }
        return columns;
    }

    private List<Student> students() {
        List<Student> students = new ArrayList<>(roster.students());
        leaveOut(
                students,
                student -> !rows.containsKey(student.key())
                        || (request.export() == null
                                && rows.get(student.key()).student().isEmpty()),
                "they are not in today's roster",
                out);
        Set<String> listed = students.stream()
                .filter(student -> worksheet.isEmpty()
                        || !MoodleWorksheet.participant(student).isEmpty())
                .map(Student::key)
                .collect(Collectors.toSet());
        table.roster()
                .ifPresent(today ->
                        students.addAll(today.without(roster.byKey().keySet()).students()));
        leaveOut(
                students,
                student -> !listed.contains(student.key()),
                "the platform's list does not have them; name a newer one with --roster",
                notes);
        leaveOut(
                students,
                student -> isCanvas
                        && labs.stream()
                                .anyMatch(lab -> rows.get(student.key())
                                        .grades()
                                        .get(lab)
                                        .isOpen()),
                "their grades are open, and an empty cell would delete a grade in Canvas",
                out);
        return students;
    }

    private static void leaveOut(
            List<Student> students, Predicate<Student> isLeftOut, String reason, Consumer<String> lines) {
        List<String> keys =
                students.stream().filter(isLeftOut).map(Student::key).toList();
        if (students.removeIf(isLeftOut)) {
            lines.accept("the gradebook leaves out " + Notes.some(keys) + ", because " + reason);
        }
    }

    private Column filled(String lab, GradeColumn target) {
        GradebookColumn column = new GradebookColumn(table, lab, target, roster, request.export() != null, out, notes);
        boolean isForPlatform = isCanvas || target.exists() || roster.header().contains(END_OF_BRIGHTSPACE);
        if (isForPlatform && column.wasWritten() && request.export() == null) {
            throw new IllegalArgumentException("a gradebook for " + lab
                    + " was written before, and this one would overwrite grades that were entered on the platform since;"
                    + " export the roster again, and add --roster FILE");
        }
        column.describe();
        filled.add(column);
        return new Column(target.title(), column.pointsPossible(), student -> {
            Row row = rows.get(student.key());
            return column.cell(student, row, request.isNamed().test(row));
        });
    }
}

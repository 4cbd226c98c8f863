// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MoodleWorksheet;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.GradebookColumn.Action;
import io.multiraft.grader.classroom.table.GradebookColumn.Cell;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.text.Quantity;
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

/**
 * The CSV file that a learning platform imports. It has the columns by which the platform finds a student, and the
 * grades that are to change there. The import would set any other cell back to the day of the export, and Canvas would deduct
 * its late penalty from that cell again.
 */
public final class Gradebook {
    static final String END_OF_BRIGHTSPACE = "End-of-Line Indicator";

    /** {@code pointsPossible} is the cell in the second row of Canvas's format. */
    private record Column(String title, String pointsPossible, Function<Student, String> cell) {}

    private final GradeTable table;
    private final LateRule lateRule;
    private final GradebookRequest request;
    private final Notes notes = new Notes();
    private final List<String> labs;
    private final Roster roster;
    private final Optional<MoodleWorksheet> worksheet;
    private final boolean isCanvas;
    private final Map<String, Row> rows;
    private final List<GradebookColumn> filled = new ArrayList<>();

    /** The export's columns for the assignments that are not returned now. */
    private final List<GradebookColumn> others = new ArrayList<>();

    private final Table<Student, GradebookColumn, Cell> cells = HashBasedTable.create();

    /**
     * Prepares the gradebook.
     *
     * @throws IllegalArgumentException if there is no roster, or if the request is not clear
     */
    public Gradebook(GradeTable table, GradingRules rules, GradebookRequest request) {
        lateRule = rules.late();
        this.table = table;
        this.request = request;
        labs = new ArrayList<>(request.labs(table));
        roster = request.roster(table.semester(), labs);
        worksheet = roster.worksheet();
        if (worksheet.isEmpty() && MoodleWorksheet.hasEnglishTitles(roster.header())) {
            throw new IllegalArgumentException("the columns or identifiers of Moodle's worksheet were changed;"
                    + " download it again, and add --roster FILE");
        }
        isCanvas = roster.hasFormOfCanvas();
        rows = Maps.uniqueIndex(table.rows(), Row::name);
        for (String hunt : Iterables.filter(table.columns(), Semester::isHunt)) {
            if (request.lab() == null && !labs.contains(hunt)) {
                notes.toExplain("this gradebook holds one assignment; for the marks, write another with --lab " + hunt);
            }
            // Canvas needs complete rows, and a meeting that is still to come must not hold back the other grades
            if (isCanvas
                    && labs.size() > 1
                    && table.rows().stream().anyMatch(row -> row.grade(hunt).isOpen())) {
                labs.remove(hunt);
                notes.toExplain("the gradebook leaves out " + hunt
                        + ", because some marks are missing; for the others, write a gradebook with --lab " + hunt);
            }
        }
    }

    /** The assignments and hunts whose grades it has. */
    public List<String> labs() {
        return labs;
    }

    /** What to say about the {@link #csv}. The details tell what was chosen, what was left out, and what is replaced. */
    public Notes notes() {
        return notes;
    }

    /** Records the cells of the {@link #csv} as ours. */
    public void record() {
        filled.forEach(GradebookColumn::record);
        others.forEach(GradebookColumn::recordPlatform);
    }

    /** The text of the file. Call this once. */
    public String csv() {
        labs.forEach(this::addColumn);
        List<Student> students = students();
        filled.forEach(column -> decide(column, students));
        List<GradebookColumn> needed = filled.stream()
                .filter(column -> !isForPlatform()
                        || cells.column(column).values().stream().anyMatch(Gradebook::isChange))
                .toList();
        if (isForPlatform()) {
            keepChangedRows(students, needed);
        }
        filled.forEach(column -> addCells(column, students));
        List<Column> columns = columns(needed.isEmpty() ? filled : needed);
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream().map(Column::title).toList());
        if (isCanvas) {
            lines.add(new ArrayList<>(Lists.transform(columns, Column::pointsPossible)));
            lines.getLast().set(0, "    Points Possible");
        }
        for (Student student : students) {
            lines.add(
                    columns.stream().map(column -> column.cell().apply(student)).toList());
        }
        if (request.export() != null && worksheet.isEmpty()) {
            table.columns().stream().filter(other -> !labs.contains(other)).forEach(this::checkOtherColumn);
        }
        return Csv.file(lines);
    }

    /** Whether a platform will import the file. Otherwise, it is a list of the instructor's, which has all students. */
    private boolean isForPlatform() {
        return isCanvas
                || roster.header().contains(END_OF_BRIGHTSPACE)
                || filled.stream().anyMatch(column -> column.target().exists());
    }

    private static boolean isChange(Cell cell) {
        return cell.action() == Action.WRITE;
    }

    private void addColumn(String lab) {
        GradeColumn target = request.columnOf(table.semester(), lab, roster, notes);
        GradebookColumn column = new GradebookColumn(table, lab, target, roster, request.export() != null, notes);
        filled.add(column);
        if (isForPlatform() && column.wasWritten() && request.export() == null) {
            throw new IllegalArgumentException("a gradebook for " + lab
                    + " was written before, and this one would overwrite grades that were entered on the platform since;"
                    + " export the roster again, and add --roster FILE");
        }
        column.describe();
    }

    private void decide(GradebookColumn column, List<Student> students) {
        List<String> open = new ArrayList<>();
        List<String> charged = new ArrayList<>();
        for (Student student : students) {
            Row row = rows.get(student.key());
            LabGrade grade = row.grade(column.lab());
            Cell cell = column.cell(student, row, request.isNamed().test(row));
            if (isChange(cell) && mayBeChargedTwice(grade)) {
                charged.add(student.toString());
                cell = Cell.AVOIDED;
            } else if (grade.isOpen() && isForPlatform()) {
                open.add(student.key());
            }
            cells.put(student, column, cell);
        }
        if (!open.isEmpty()) {
            notes.toExplain("the gradebook leaves out " + Notes.some(open) + " in " + column.lab()
                    + ", because their grades are open");
        }
        if (!charged.isEmpty()) {
            notes.toDecide("the gradebook lacks " + column.lab() + " of " + Notes.some(charged)
                    + ", because Canvas may deduct for lateness a second time; if it has no late policy for this course, add"
                    + " canvas-deducts = false to [late] in " + ResultFolder.RULES
                    + ", or else canvas-deducts = true, and write the gradebook again");
        }
    }

    private boolean mayBeChargedTwice(LabGrade grade) {
        return roster.comesFromCanvas()
                && lateRule.costsPoints()
                && lateRule.canvasDeducts() == null
                && grade.isCharged()
                && grade.points() > 0;
    }

    /** Keeps the {@code students} for whom something changes. A row must be complete, so each of its other cells must be harmless. */
    private void keepChangedRows(List<Student> students, List<GradebookColumn> columns) {
        students.removeIf(student -> cells.row(student).values().stream().noneMatch(Gradebook::isChange));
        Predicate<Student> isIncomplete = student ->
                columns.stream().anyMatch(column -> cells.get(student, column).action() == Action.AVOID);
        String separately = columns.stream()
                .filter(column ->
                        students.stream().anyMatch(isIncomplete.and(student -> isChange(cells.get(student, column)))))
                .map(column -> "--lab " + column.lab())
                .collect(Collectors.joining(", and one with "));
        leaveOut(
                students,
                isIncomplete,
                "their rows would also need a cell that must not change; for their other grades, write a gradebook with "
                        + separately,
                notes::toDecide);
        notes.toExplain(
                students.isEmpty()
                        ? "the gradebook changes no grade, so you need not import it"
                        : "the gradebook has " + Quantity.of(students.size(), "student") + " whose grades change");
    }

    private void addCells(GradebookColumn column, List<Student> listed) {
        cells.column(column).forEach((student, cell) -> {
            if (cell.action() == Action.CONFIRM || (isChange(cell) && listed.contains(student))) {
                column.add(student, cell);
            }
        });
        if (column.reusesExport() && isForPlatform()) {
            notes.toDecide(
                    "the last gradebook for " + column.lab()
                            + " was written from the very same export; if you have imported that"
                            + " gradebook, export again and repeat this command, or this one overwrites grades that were entered since");
        }
    }

    /** The export also shows what others have entered for the assignments that are not returned now. */
    private void checkOtherColumn(String lab) {
        GradebookRequest.usualColumn(table.semester(), lab, roster)
                .filter(target -> !target.isAnonymousIn(roster))
                .map(target -> new GradebookColumn(table, lab, target, roster, true, notes))
                .ifPresent(column -> {
                    others.add(column);
                    roster.students().stream()
                            .filter(student -> rows.containsKey(student.key()))
                            .forEach(student -> column.check(student, rows.get(student.key())));
                });
    }

    private List<Column> columns(List<GradebookColumn> grades) {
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
                .forEach(i -> byPlace.put(i, copied(i)));
        for (GradebookColumn column : grades) {
            GradeColumn target = column.target();
            byPlace.put(
                    target.exists() ? header.indexOf(target.title()) : header.size() + grades.indexOf(column),
                    new Column(
                            target.title(),
                            column.pointsPossible(),
                            student -> cells.get(student, column).text()));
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

    private Column copied(int index) {
        return new Column(
                roster.header().get(index), "", student -> student.cells().get(index));
    }

    private List<Student> students() {
        List<Student> students = new ArrayList<>(roster.students());
        Set<String> listed = roster.byKey().keySet();
        table.roster().ifPresent(today -> students.addAll(today.without(listed).students()));
        Predicate<String> hasLeft = key -> !rows.containsKey(key)
                || (request.export() == null && rows.get(key).student().isEmpty());
        Predicate<Student> isUnlisted = student -> !listed.contains(student.key())
                || (worksheet.isPresent()
                        && MoodleWorksheet.participant(student).isEmpty());

        leaveOut(students, student -> hasLeft.test(student.key()), "they are not in today's roster", notes::toExplain);
        leaveOut(
                students,
                isUnlisted,
                "the platform's list does not have them; name a newer one with --roster",
                notes::toDecide);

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
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.ShellWords;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cells of one assignment in a gradebook. A cell on the platform is ours if it is empty, the computed grade, or what we
 * last wrote. Any other one is left alone unless the instructor names its student.
 */
final class GradebookColumn {
    /** What a gradebook should do about one student. */
    enum Action {
        /** The platform needs our grade. */
        WRITE,
        /** The platform has our grade already, so writing it would change nothing. */
        CONFIRM,
        /** We have no grade, and neither has the platform. */
        LEAVE_EMPTY,
        /** Any cell that we could write would do harm. */
        AVOID
    }

    /** {@code text} is what we have computed, and is empty for {@link Action#LEAVE_EMPTY} and {@link Action#AVOID}. */
    record Cell(Action action, String text) {
        static final Cell AVOIDED = new Cell(Action.AVOID, "");
    }

    private final GradeTable table;
    private final String lab;
    private final GradeColumn target;
    private final Roster roster;
    private final Notes notes;
    private final Map<String, String> existing = new HashMap<>();
    private final String export;
    private final long ownMax;

    /** The maximum as a worksheet has it; empty for any other roster. */
    private final String maxInMoodle;

    private final WrittenColumn written;
    private final PlatformColumn platform;
    private boolean reusesExport;

    /**
     * Compares the grades of {@code lab} with the column {@code target} of {@code roster}.
     *
     * @param isExport whether the instructor has named this roster for the gradebook, so that it is the newest one
     */
    GradebookColumn(GradeTable table, String lab, GradeColumn target, Roster roster, boolean isExport, Notes notes) {
        this.table = table;
        this.lab = lab;
        this.target = target;
        this.roster = roster;
        this.notes = notes;
        // an assignment without a roster of its own has that of the last one, whose column "Grade" is not its own
        if (isExport
                || !target.isAnonymousIn(roster)
                || (!Semester.isHunt(lab) && table.semester().lab(lab).facts().ownsRoster())) {
            existing.putAll(target.gradesIn(roster));
        }
        table.roster()
                .filter(today -> !isExport && !target.isAnonymousIn(today))
                .ifPresent(today -> existing.putAll(target.gradesIn(today)));
        platform = PlatformColumn.read(table.semester(), lab)
                .filter(last -> target.isCalled(last.title()))
                .orElseGet(() -> new PlatformColumn(target.title(), 0, false, new TreeMap<>(), new TreeSet<>()));
        if (!isExport) {
            existing.putAll(platform.cells());
        }
        export = GradeRecord.checksum(Json.toSingleLine(roster.rows()));
        ownMax = table.highest(lab, LabGrade::outOf);
        maxInMoodle = roster.worksheet()
                .map(worksheet -> GradeColumn.writtenMax(worksheet.grade(), roster))
                .orElse("");
        SortedMap<String, WrittenColumn.Cell> cells = WrittenColumn.read(table.semester(), lab)
                .filter(last -> target.isCalled(last.title()))
                .map(WrittenColumn::cells)
                .orElseGet(TreeMap::new);
        written = new WrittenColumn(target.title(), target.max() == 0 ? (double) ownMax : target.max(), cells);
    }

    String lab() {
        return lab;
    }

    GradeColumn target() {
        return target;
    }

    /** Whether an earlier gradebook has filled this column. */
    boolean wasWritten() {
        return !written.cells().isEmpty();
    }

    /** Says where the grades go, and how they are scaled, unless that is obvious. */
    void describe() {
        double max = written.max();
        if (!target.title().equals(lab)
                || max != ownMax
                || roster.header().stream().anyMatch(roster::hasGradesIn)) {
            notes.toExplain("the gradebook has " + lab + " in the " + (target.exists() ? "" : "new ") + "column "
                    + target.title() + (max == ownMax ? ", out of " : ", scaled from " + ownMax + " to ")
                    + Numbers.exact(max) + " points");
        }
        if (limitOfMoodle() < max) {
            throw new IllegalArgumentException("--out-of is above the worksheet's maximum of " + maxInMoodle
                    + "; change it in Moodle, and add --roster with a new worksheet");
        }
    }

    /** The cell in Canvas's row "Points Possible". A number would replace the maximum of an existing assignment, and 0 means extra credit. */
    String pointsPossible() {
        if (target.exists()) {
            return "";
        }
        return table.highest(lab, LabGrade::max) == 0 && target.max() == 0 ? "0" : Numbers.exact(written.max());
    }

    private double limitOfMoodle() {
        double max = GradeColumn.numberIn(maxInMoodle).orElse(0);
        return max > 0 ? max : written.max();
    }

    /** Decides about the cell of one student. {@code isNamed} allows it to replace a foreign grade. */
    Cell cell(Student student, Row row, boolean isNamed) {
        String old = existing.getOrDefault(student.key(), "");
        if (old.equalsIgnoreCase(LabGrade.EXCUSED) && !row.grade(lab).isExcused()) {
            notes.toExplain(student + " stays excused from " + lab + " on the platform");
            return Cell.AVOIDED;
        }
        String computed = computed(student, row.grade(lab));
        if (computed.isEmpty()) {
            if (!old.isEmpty()) {
                notes.toExplain(student + " has no grade for " + lab + " here, so the platform keeps " + old);
            }
            // Canvas takes an empty cell for a change, and the export may be older than a grade there
            return old.isEmpty() && !roster.hasFormOfCanvas() ? new Cell(Action.LEAVE_EMPTY, "") : Cell.AVOIDED;
        } else if (!isNamed && isForeign(student, computed)) {
            report(student, row, computed);
            return Cell.AVOIDED;
        }
        WrittenColumn.Cell last = written.cells().get(student.key());
        boolean mayHaveOther =
                last != null && last.export().equals(export) && !last.text().equals(computed);
        return new Cell(GradeColumn.areEqual(old, computed) && !mayHaveOther ? Action.CONFIRM : Action.WRITE, computed);
    }

    /** Notes that the platform will have this {@code cell} of {@code student} after the import. */
    void add(Student student, Cell cell) {
        String old = existing.getOrDefault(student.key(), "");
        WrittenColumn.Cell last = written.cells().put(student.key(), new WrittenColumn.Cell(cell.text(), export));
        reusesExport |=
                cell.action() == Action.WRITE && last != null && last.export().equals(export);
        if (!old.isEmpty() && !GradeColumn.areEqual(old, cell.text())) {
            notes.toExplain("the gradebook changes " + lab + " of " + student + " from " + old + " to " + cell.text());
        }
    }

    /** Whether it writes a cell that an earlier gradebook has written from the very same export. */
    boolean reusesExport() {
        return reusesExport;
    }

    /** Reports a foreign grade in a column that this gradebook does not have. */
    void check(Student student, Row row) {
        LabGrade grade = row.grade(lab);
        if (grade.isFinal() && isForeign(student, computed(student, grade))) {
            report(student, row, computed(student, grade));
        }
    }

    private boolean isForeign(Student student, String computed) {
        String old = existing.getOrDefault(student.key(), computed);
        return !GradeColumn.areEqual(old, computed) && !isOurs(student.key(), old);
    }

    /** Whether we have written {@code cell}, or have replaced it since this export. */
    private boolean isOurs(String key, String cell) {
        WrittenColumn.Cell last = written.cells().get(key);
        return last != null
                && (GradeColumn.areEqual(cell, last.text()) || last.export().equals(export));
    }

    private void report(Student student, Row row, String computed) {
        String old = existing.get(student.key());
        String fact = "the gradebook keeps the platform's grade " + old + " of " + student + " in " + lab
                + ", instead of " + computed;
        OptionalDouble number = GradeColumn.numberIn(old);
        if (mayBeDeductionOfCanvas(student, row, computed)) {
            notes.toExplain(fact + "; the upload is late, so this may be Canvas's own deduction");
            return;
        }
        String adoption = "";
        if (number.isPresent() && written.max() > 0) {
            adoption = "; to agree with it, enter a correction with percent = "
                    + Numbers.exact(100 * number.getAsDouble() / written.max());
        }
        notes.toDecide(fact + "; to replace it, add --lab " + lab + " --accept-changes="
                + ShellWords.quoted(student.key()) + adoption);
    }

    /** Canvas applies its late policy to an imported grade, and exports the reduced one. That is expected unless we have deducted, too. */
    private boolean mayBeDeductionOfCanvas(Student student, Row row, String computed) {
        WrittenColumn.Cell last = written.cells().get(student.key());
        LabGrade grade = row.grade(lab);
        double reduced = GradeColumn.numberIn(existing.get(student.key())).orElse(0);
        return last != null
                && last.text().equals(computed)
                && grade.result() != null
                && grade.result().arrival().markedLate()
                && grade.points() >= grade.result().score()
                && reduced > 0
                && reduced < GradeColumn.numberIn(computed).orElse(0);
    }

    private String computed(Student student, LabGrade grade) {
        double scaled = grade.fractionOfMax() * written.max();
        String text = written.max() == grade.outOf() ? grade.text() : Numbers.exact(scaled);
        if (grade.isExcused() && !roster.hasFormOfCanvas()) {
            notes.toExplain(student + " is excused from " + lab + ", which a gradebook can say only for Canvas");
            return "";
        } else if (!grade.isFinal()) {
            return grade.text();
        } else if (!maxInMoodle.isEmpty() && scaled > limitOfMoodle()) {
            text = Numbers.exact(limitOfMoodle());
            notes.toExplain(student + " gets " + text + " instead of " + Numbers.exact(scaled)
                    + " points, because Moodle skips a grade above the maximum");
        }
        return maxInMoodle.matches(".*,\\d+") ? text.replace('.', ',') : text;
    }

    /** Records the cells that were {@linkplain #add added} as ours, and the others as the platform's. */
    void record() {
        written.write(table.semester(), lab);
        recordPlatform(written.max());
    }

    /** Whether no earlier export had the same cells and the same maximum. */
    boolean isNews() {
        return !platform.exports().contains(state());
    }

    private String state() {
        return GradeRecord.checksum(target.max() + Json.toSingleLine(new TreeMap<>(existing)));
    }

    /** Records what the platform has in a column that no gradebook fills now. */
    void recordPlatform() {
        recordPlatform(target.max());
    }

    private void recordPlatform(double max) {
        SortedMap<String, String> cells = new TreeMap<>(platform.cells());
        cells.keySet().removeAll(roster.byKey().keySet()); // the export of one section says nothing about the others
        existing.forEach((key, cell) -> {
            if (cell.equalsIgnoreCase(LabGrade.EXCUSED) || !isOurs(key, cell)) {
                cells.put(key, cell);
            }
        });
        SortedSet<String> exports = new TreeSet<>(platform.exports());
        exports.add(state());
        new PlatformColumn(target.title(), max, !maxInMoodle.isEmpty(), cells, exports).write(table.semester(), lab);
    }
}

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
import java.util.TreeMap;

/**
 * The cells of one assignment in a gradebook. A cell on the platform is ours if it is empty, the computed grade, or what we
 * last wrote. Any other one is kept unless the instructor names its student.
 */
final class GradebookColumn {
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

    /** The cell to write. An empty one could delete a grade on the platform. {@code isNamed} allows it to replace a foreign grade. */
    String cell(Student student, Row row, boolean isNamed) {
        String old = existing.getOrDefault(student.key(), "");
        if (old.equalsIgnoreCase(LabGrade.EXCUSED) && !row.grade(lab).isExcused()) {
            notes.toDecide(student + " stays excused from " + lab
                    + " on the platform; for the total in this table, add the student to [excused." + lab + "]");
            return LabGrade.EXCUSED;
        }
        String computed = computed(student, row.grade(lab));
        if (computed.isEmpty()) {
            if (!old.isEmpty()) {
                notes.toExplain(student + " has no grade for " + lab + " here, so the gradebook keeps " + old);
            }
            return old;
        } else if (!isNamed && isForeign(student, computed)) {
            report(student, row, computed);
            return old;
        } else if (!old.isEmpty() && !areEqual(old, computed)) {
            notes.toExplain("the gradebook changes " + lab + " of " + student + " from " + old + " to " + computed);
        }
        written.cells().put(student.key(), new WrittenColumn.Cell(computed, export));
        return computed;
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
        WrittenColumn.Cell last = written.cells().get(student.key());
        return !areEqual(old, computed)
                && (last == null
                        || !(areEqual(old, last.text()) || last.export().equals(export)));
    }

    private static boolean areEqual(String first, String second) {
        OptionalDouble number = GradeColumn.numberIn(first);
        return first.equalsIgnoreCase(second) || (number.isPresent() && number.equals(GradeColumn.numberIn(second)));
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
            double fraction = number.getAsDouble() / written.max();
            long outOf = row.grade(lab).outOf();
            adoption = "; to count " + old + " in the table as " + Numbers.exact(fraction * outOf) + " of " + outOf
                    + " points, enter a correction with percent = " + Numbers.exact(100 * fraction);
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

    /** Records the cells that {@link #cell} has returned as ours. */
    void record() {
        written.write(table.semester(), lab);
    }
}

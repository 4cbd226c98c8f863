// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Consumer;

/**
 * The grades that a column of the platform has already, as far as the rosters show them. The instructor may have entered
 * them by hand, so a gradebook keeps them where nothing was handed in, and lowers none without a note.
 */
final class ExistingGrades {
    private final String lab;
    private final Consumer<String> notes;
    private final Map<String, String> byStudent = new HashMap<>();

    /**
     * Reads the column {@code target}.
     *
     * @param roster the list in whose form the grades are returned
     * @param isExport whether the instructor has named this list for the gradebook, so that it is the newest one
     */
    ExistingGrades(
            Semester semester,
            String lab,
            GradeColumn target,
            Roster roster,
            boolean isExport,
            Consumer<String> notes) {
        this.lab = lab;
        this.notes = notes;
        // an assignment without a roster of its own has that of the last one, whose column "Grade" is not its own
        boolean isOwn =
                semester.labs().containsKey(lab) && semester.lab(lab).facts().ownsRoster();
        if (isExport || isOwn || !target.isAnonymousIn(roster)) {
            byStudent.putAll(target.gradesIn(roster));
        }
        semester.roster()
                .filter(today -> !isExport && !target.isAnonymousIn(today))
                .ifPresent(today -> byStudent.putAll(target.gradesIn(today)));
    }

    /** The cell of {@code student}, whose {@code grade} is written as {@code computed}. */
    String cell(Student student, LabGrade grade, String computed) {
        String existing = byStudent.get(student.key());
        if (existing == null || computed.isEmpty()) {
            return computed;
        }
        OptionalDouble before = GradeColumn.numberIn(existing);
        double now = GradeColumn.numberIn(computed).orElseThrow();
        if (before.equals(OptionalDouble.of(now))) {
            return computed;
        } else if (grade.isForNothingHandedIn()) {
            notes.accept(student + " has handed in nothing for " + lab + ", so the gradebook keeps the existing grade "
                    + existing + "; to replace it, or to count it in the table, add a correction to "
                    + ResultFolder.RULES);
            return existing;
        } else if (before.isEmpty()) {
            notes.accept("the gradebook replaces the grade " + existing + " of " + student + " in " + lab + " by "
                    + computed);
        } else if (now < before.getAsDouble()) {
            notes.accept("the gradebook lowers the grade of " + student + " in " + lab + " from " + existing + " to "
                    + computed);
        }
        return computed;
    }
}

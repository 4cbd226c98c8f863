// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The grades that a column of the platform has already, as far as the rosters show them. The instructor may have entered
 * them by hand, so a gradebook replaces none unless this is asked for.
 */
final class ExistingGrades {
    private final Map<String, String> byStudent = new HashMap<>();

    /**
     * Reads the column {@code target}.
     *
     * @param roster the list in whose form the grades are returned
     * @param isExport whether the instructor has named this list for the gradebook, so that it is the newest one
     */
    ExistingGrades(Semester semester, String lab, GradeColumn target, Roster roster, boolean isExport) {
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

    /** The cell of {@code student} on the platform, if it has a grade other than {@code computed}. */
    Optional<String> otherThan(String computed, Student student) {
        OptionalDouble number = GradeColumn.numberIn(computed);
        return Optional.ofNullable(byStudent.get(student.key()))
                .filter(existing -> !existing.equalsIgnoreCase(computed))
                .filter(existing -> number.isEmpty() || !number.equals(GradeColumn.numberIn(existing)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The grades of a class.
 *
 * @param labs labs with results, sorted by name
 * @param rows one for each student of the roster, and one for each other submission
 * @param steps how many submissions have completed each step, and why others have not
 * @param notes what the instructor should know, for example about rules without an effect
 */
public record GradeTable(
        Optional<Roster> roster, List<String> labs, List<Row> rows, List<StepStatistics> steps, List<String> notes) {

    /**
     * The grades of one student, or of one submission that belongs to nobody in a roster.
     *
     * @param name the key of the student, or the name of the submission
     * @param grades by lab
     * @param total weighted average of the labs, in percent of the possible points
     */
    public record Row(String name, Optional<Student> student, Map<String, LabGrade> grades, double total) {}

    /**
     * Creates the table of the results in {@code folder}.
     *
     * @throws IllegalArgumentException if there are no results, or if the rules name an unknown student or team, or
     *     lack a weight
     */
    public static GradeTable of(ResultFolder folder, GradingRules rules) {
        return new GradeCalculation(folder, rules).table();
    }

    /** The points that can be earned in {@code lab}. */
    long max(String lab) {
        return rows.stream().mapToLong(row -> row.grades().get(lab).max()).max().orElse(0);
    }
}

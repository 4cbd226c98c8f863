// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.MeetingKeys;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.GradeChanges;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.OpenGrades;
import io.multiraft.grader.classroom.table.OutdatedWork;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/** Computes grades for the commands that change results. For these, the rules may name students who are not known yet. */
final class ClassState {
    private final ResultFolder results;
    private final Consumer<String> notices;
    private final Course course = Course.of(LabHome.path());

    ClassState(ResultFolder results, Consumer<String> notices) {
        this.results = results;
        this.notices = notices;
    }

    GradeTable table(Semester semester) {
        return GradeTable.provisional(semester, RulesOptions.stored(results), course);
    }

    /** The table of the stored {@code semester}. Remembers what the marks of {@code labs} belong to, before these change. */
    GradeTable beforeChange(Semester semester, Collection<String> labs) {
        GradeTable table = table(semester);
        for (GradedAssignment lab : semester.labs().values()) {
            if (labs.contains(lab.name()) && Files.exists(lab.store().huntFolder())) {
                lab.marks().ifReadable(table.names()).ifPresent(marks -> remember(lab, marks, table));
            }
        }
        return table;
    }

    private static void remember(GradedAssignment lab, Map<String, MarkSheets.Marks> marks, GradeTable table) {
        MeetingKeys keys = new MeetingKeys(lab);
        for (GradeTable.Row row : table.rows()) {
            MarkSheets.Marks own = marks.get(row.name());
            keys.remember(
                    row.name(),
                    own == null ? Map.of() : own.points(),
                    row.choices().get(lab.name()));
        }
    }

    void printOutdated(GradeTable table) {
        OutdatedWork.notes(LabHome.path(), results, table).forEach(notices);
    }

    /** Brings the working copies of {@code labs} up to date, and prints what has changed, and what is open or outdated. */
    GradeTable finish(Collection<String> labs, GradeChanges changes, Consumer<String> out) {
        return results.update(() -> {
            GradeTable table = table(results.read());
            labs.forEach(lab -> updateCopies(table, lab));
            changes.lines("changed grades", table).forEach(out);
            changes.markAsReported(table);
            labs.forEach(lab -> OpenGrades.notes(lab, table.rows()).forEach(notices));
            printOutdated(table);
            OutdatedWork.uncheckedMeetings(results, table).forEach(notices);
            return table;
        });
    }

    void updateCopies(GradeTable table, String lab) {
        results.copies(lab).update(table.choices(lab), table.semester().lab(lab).store());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.JsonFiles;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * What the newest export has shown of the platform's column for an assignment or a hunt.
 *
 * @param max its points; 0 if they are unknown
 * @param capsGrades whether it cannot have more than {@code max}
 * @param cells by the key of the student, the excuses, and the grades that are not those of our last gradebook
 * @param exports a hash of each state of the column that was seen, so that an old export does not pass for news
 */
record PlatformColumn(
        String title, double max, boolean capsGrades, SortedMap<String, String> cells, SortedSet<String> exports) {
    static Optional<PlatformColumn> read(Semester semester, String name) {
        return JsonFiles.read(fileOf(semester, name), PlatformColumn.class);
    }

    void write(Semester semester, String name) {
        JsonFiles.write(fileOf(semester, name), this);
    }

    private static Path fileOf(Semester semester, String name) {
        return semester.lab(Semester.assignmentOf(name))
                .store()
                .recordFolder()
                .resolve(Semester.isHunt(name) ? "hunt-platform.json" : "platform.json");
    }

    /** Our {@code grade} of the student {@code key}, as the platform has it. A percentage of the instructor, and an open grade, only get a remark. */
    LabGrade shown(String key, LabGrade grade) {
        String cell = cells.get(key);
        double scaled = max == 0 ? grade.points() : grade.fractionOfMax() * max;
        String ours =
                grade.isFinal() ? Numbers.exact(capsGrades && max > 0 ? Math.min(max, scaled) : scaled) : grade.text();
        if (cell == null
                || GradeColumn.areEqual(cell, ours)
                || GradeColumn.areEqual(cell, hasOtherMaximum(grade) ? ours : grade.text())) {
            return grade.isFinal() && hasOtherMaximum(grade)
                    ? grade.with(Remark.of(Text.EMPTY, Text.of("feedback.on-platform", ours, Numbers.exact(max))))
                    : grade;
        } else if (cell.equalsIgnoreCase(LabGrade.EXCUSED)) {
            return LabGrade.excusedOnPlatform(grade.possible());
        }
        OptionalDouble number = GradeColumn.numberIn(cell);
        if (number.isEmpty() || max == 0) {
            return grade.with(Text.of("feedback.platform-has", cell));
        }
        Text theirs = Text.of("feedback.on-platform", Numbers.exact(number.getAsDouble()), Numbers.exact(max));
        return grade.isFinal() && !grade.isSet() && grade.outOf() > 0
                ? grade.with(number.getAsDouble() / max * grade.outOf(), Text.of("feedback.instead-of", theirs, ours))
                : grade.with(theirs);
    }

    boolean hasOtherMaximum(LabGrade grade) {
        return max > 0 && grade.outOf() > 0 && max != grade.outOf();
    }
}

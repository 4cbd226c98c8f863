// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.MarkSheets.Marks;
import io.multiraft.grader.hunt.Rubric;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Turns the marks of one bug hunt into grades. */
final class HuntGrades {
    private static final PossiblePoints POSSIBLE =
            new PossiblePoints((long) Rubric.PARTS.size() * Rubric.POINTS_PER_PART, /* bonus= */ 0);

    private final Map<String, Marks> byRow;
    private final Consumer<String> notes;

    /** Reads the marks of the rows {@code keys}, and adds a note for all else that was entered. */
    HuntGrades(MarkSheets sheets, Set<String> keys, Consumer<String> notes) {
        this.notes = notes;
        byRow = sheets.byStudent(keys, notes);
    }

    /** A student who is excused from the {@code assignment} and has no marks is also excused from its hunt. */
    LabGrade of(String key, LabGrade assignment, Optional<String> excuse) {
        Marks marks = byRow.get(key);
        if (excuse.isPresent()) {
            if (marks != null) {
                notes.accept(marks.place() + ": these marks do not count, because the student is excused");
            }
            return LabGrade.excused(excuse.get(), POSSIBLE);
        } else if (marks == null && assignment.state() == LabGrade.State.EXCUSED) {
            return new LabGrade(null, 0, POSSIBLE, LabGrade.State.EXCUSED, assignment.notes());
        } else if (marks == null || marks.points().size() < Rubric.PARTS.size()) {
            return LabGrade.withoutResult(
                    Remark.of(Text.of(marks == null ? "hunt.not-yet" : "hunt.incomplete")),
                    POSSIBLE,
                    LabGrade.State.OPEN);
        }
        List<Text> remarks = new ArrayList<>();
        marks.points()
                .forEach((part, points) ->
                        remarks.add(Text.concat(Text.of("hunt.part." + part), " " + Numbers.exact(points))));
        if (!marks.remark().isEmpty()) {
            remarks.add(Text.verbatim(marks.remark()));
        }
        return new LabGrade(
                null,
                marks.points().values().stream().reduce(0.0, Double::sum),
                POSSIBLE,
                LabGrade.State.FINAL,
                remarks.stream().map(Remark::of).toList());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.collect.Maps;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What Moodle's worksheet says about the submission of one student. The cell "Status" has several statements, such as
 * {@code Submitted for grading - Extension granted until: Friday, 12 March 2027, 11:59 PM}. In each language, only that
 * about an extension has a time of day.
 *
 * @param hasSubmission whether Moodle has a time at which the student changed the submission
 * @param time this time in ISO 8601, without an offset; empty if it is missing or not clear
 * @param isLate whether Moodle says that the submission came after its own deadline
 * @param extension the end of the extension, or the student's own due date if that is later, in the same form
 */
public record MoodleStatus(
        boolean hasSubmission,
        Optional<String> time,
        boolean isDraft,
        boolean isLate,
        boolean hasExtension,
        Optional<String> extension) {
    /** The status of a student whom no worksheet describes. */
    public static final MoodleStatus NONE =
            new MoodleStatus(false, Optional.empty(), false, false, false, Optional.empty());

    private static final Pattern STATEMENTS = Pattern.compile(" - |\\R");
    private static final Pattern CLOCK = Pattern.compile("\\d:\\d\\d");
    private static final Pattern DRAFT =
            Pattern.compile("^(Draft|Entwurf|Borrador|Brouillon|Kladwerk|Rascunho|Bozza|草稿|下書き) ?[(（]");
    private static final Pattern LATE = Pattern.compile("(?i)\\d.*(\\blate|spät|retard|迟|晚|遲)|(retard|迟|晚|遲).*\\d");

    /** With an override for any user or group, three dates follow the status. The second one is the due date. */
    private static final int DUE_DATE_AFTER_STATUS = 2;

    /**
     * The status of each student by key; none if {@code roster} is no worksheet.
     *
     * @param readsDueDates false keeps the grades that were returned without these dates
     */
    public static Map<String, MoodleStatus> byKey(Roster roster, boolean readsDueDates) {
        MoodleWorksheet worksheet = roster.worksheet().orElse(null);
        if (worksheet == null) {
            return Map.of();
        }
        int dueDate = readsDueDates ? dueDateColumn(roster, worksheet) : -1;
        return Map.copyOf(Maps.transformValues(roster.byKey(), student -> of(student, roster, worksheet, dueDate)));
    }

    /** If the titles are translated, the status is the last column without a gap before the first one with dates. */
    private static int dueDateColumn(Roster roster, MoodleWorksheet worksheet) {
        if (roster.header().contains("Status")) {
            return roster.header().indexOf("Due date");
        }
        int status = 0;
        for (int column = 1; column < worksheet.grade(); column++) {
            int index = column;
            List<String> cells = roster.students().stream()
                    .filter(student -> !student.cells().get(0).isEmpty())
                    .map(student -> student.cells().get(index))
                    .toList();
            if (cells.stream().anyMatch(MoodleStatus::isDate)) {
                return status + DUE_DATE_AFTER_STATUS;
            } else if (!cells.contains("")) {
                status = column;
            }
        }
        return -1;
    }

    private static boolean isDate(String cell) {
        return CLOCK.matcher(cell).find() && !STATEMENTS.matcher(cell).find();
    }

    /** If the title of the status is translated, all cells between the name and the grade are read. */
    private static MoodleStatus of(Student student, Roster roster, MoodleWorksheet worksheet, int dueDate) {
        int column = roster.header().indexOf("Status");
        List<String> cells = column >= 0
                ? student.cells().subList(column, column + 1)
                : student.cells().subList(1, worksheet.grade());
        List<String> statements = cells.stream()
                .filter(cell ->
                        !student.names().contains(cell) && !student.accounts().contains(cell))
                .filter(cell -> dueDate < 0 || !isDate(cell))
                .flatMap(STATEMENTS::splitAsStream)
                .map(String::strip)
                .toList();
        List<String> ends = Stream.concat(
                        statements.stream(),
                        Stream.of(dueDate < 0 ? "" : student.cells().get(dueDate)))
                .filter(CLOCK.asPredicate())
                .toList();
        String time = worksheet.submitted() < 0 ? "" : student.cells().get(worksheet.submitted());
        return new MoodleStatus(
                CLOCK.matcher(time).find(),
                WrittenTime.parse(time),
                statements.stream().anyMatch(DRAFT.asPredicate()),
                statements.stream().filter(CLOCK.asPredicate().negate()).anyMatch(LATE.asPredicate()),
                !ends.isEmpty(),
                ends.stream()
                        .flatMap(text -> WrittenTime.parse(text.replaceFirst("^\\D*?[:：]\\s*", "")).stream())
                        .max(Comparator.naturalOrder()));
    }
}

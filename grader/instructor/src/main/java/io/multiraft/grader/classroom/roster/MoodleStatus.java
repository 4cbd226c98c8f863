// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What Moodle's worksheet says about the submission of one student. The cell "Status" has several statements, such as
 * {@code Submitted for grading - Extension granted until: Friday, 12 March 2027, 11:59 PM}. In each language, only that
 * about an extension has a time of day.
 *
 * @param hasSubmission whether Moodle has a time at which the student changed the submission
 * @param isLate whether Moodle says that the submission came after its own deadline
 * @param extension the end of the extension in ISO 8601, without an offset; empty if it is missing or not clear
 */
public record MoodleStatus(
        boolean hasSubmission, boolean isDraft, boolean isLate, boolean hasExtension, Optional<String> extension) {
    /** The status of a student whom no worksheet describes. */
    public static final MoodleStatus NONE = new MoodleStatus(false, false, false, false, Optional.empty());

    private static final Pattern STATEMENTS = Pattern.compile(" - |\\R");
    private static final Pattern CLOCK = Pattern.compile("\\d:\\d\\d");
    private static final Pattern DRAFT =
            Pattern.compile("^(Draft|Entwurf|Borrador|Brouillon|Kladwerk|Rascunho|Bozza|草稿|下書き) ?[(（]");
    private static final Pattern LATE = Pattern.compile("(?i)\\d.*(\\blate|spät|retard|迟|晚|遲)|(retard|迟|晚|遲).*\\d");

    /** The status of each student by key; none if {@code roster} is no worksheet. */
    public static Map<String, MoodleStatus> byKey(Roster roster) {
        Map<String, MoodleStatus> all = new HashMap<>();
        roster.worksheet()
                .ifPresent(worksheet ->
                        roster.students().forEach(student -> all.put(student.key(), of(student, roster, worksheet))));
        return all;
    }

    /** If the title of the status is translated, all cells between the name and the grade are read. */
    private static MoodleStatus of(Student student, Roster roster, MoodleWorksheet worksheet) {
        int column = roster.header().indexOf("Status");
        List<String> cells = column >= 0
                ? student.cells().subList(column, column + 1)
                : student.cells().subList(1, worksheet.grade());
        List<String> statements = cells.stream()
                .filter(cell ->
                        !student.names().contains(cell) && !student.accounts().contains(cell))
                .flatMap(STATEMENTS::splitAsStream)
                .map(String::strip)
                .toList();
        Optional<String> extension =
                statements.stream().filter(CLOCK.asPredicate()).findFirst();
        return new MoodleStatus(
                worksheet.submitted() >= 0
                        && CLOCK.matcher(student.cells().get(worksheet.submitted()))
                                .find(),
                statements.stream().anyMatch(DRAFT.asPredicate()),
                statements.stream().filter(CLOCK.asPredicate().negate()).anyMatch(LATE.asPredicate()),
                extension.isPresent(),
                extension.map(text -> text.replaceFirst("^\\D*?[:：]\\s*", "")).flatMap(WrittenTime::parse));
    }
}

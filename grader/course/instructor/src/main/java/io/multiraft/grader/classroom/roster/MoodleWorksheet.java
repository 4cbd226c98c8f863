// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.collect.Iterables;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The columns of Moodle's grading worksheet. Moodle translates the titles, but keeps their order: the participant, the
 * name and other details, the grade, its maximum, the time of the submission, and the time of the grade. Each
 * assignment has its own worksheet, with its own numbers for the participants.
 *
 * @param grade index of the column with the grade; the next one has the maximum, or the scale
 * @param submitted index of "Last modified (submission)"; -1 if there is none
 * @param graded index of "Last modified (grade)"; -1 if there is none
 */
public record MoodleWorksheet(int grade, int submitted, int graded) {
    /** Begins the account that stands for a participant, whatever the language of the worksheet is. */
    public static final String PARTICIPANT = "Participant ";

    private static final String MAXIMUM_TITLE = "Maximum [Gg]rade|Scale";
    private static final Pattern IDENTIFIER = Pattern.compile("(\\D{2,}\\d+)?");
    private static final Pattern MAXIMUM = Pattern.compile("\\d+([.,]\\d+)?");
    private static final Pattern TIME = Pattern.compile("-?|.*\\d[:.]\\d\\d.*");

    /** The layout of a table; empty if it is no worksheet. */
    static Optional<MoodleWorksheet> of(List<String> header, List<List<String>> rows) {
        if (rows.isEmpty() || !allMatch(rows, 0, IDENTIFIER)) {
            return Optional.empty();
        } else if (hasEnglishTitles(header)) {
            List<String> titles =
                    header.stream().map(title -> Words.of(title).joined()).toList();
            int grade = header.indexOf("Grade");
            return header.indexOf("Identifier") == 0 && cell(header, grade + 1).matches(MAXIMUM_TITLE)
                    ? Optional.of(new MoodleWorksheet(
                            grade, titles.indexOf("lastmodifiedsubmission"), titles.indexOf("lastmodifiedgrade")))
                    : Optional.empty();
        }
        List<Integer> times = IntStream.range(0, header.size())
                .filter(i -> i > 3 && header.get(i).matches(".+[(（].+[)）]") && allMatch(rows, i, TIME))
                .filter(i -> !allMatch(rows.subList(0, 1), i, MAXIMUM)
                        && !cell(rows.get(0), i).isEmpty())
                .boxed()
                .toList();
        return IntStream.range(3, times.isEmpty() ? 0 : times.get(0))
                .filter(i -> MAXIMUM.matcher(cell(rows.get(0), i)).matches())
                .filter(i -> rows.stream()
                        .allMatch(row -> List.of("", rows.get(0).get(i)).contains(cell(row, i))))
                .mapToObj(maximum -> new MoodleWorksheet(
                        maximum - 1, times.size() > 1 ? times.get(0) : -1, times.get(Math.min(1, times.size() - 1))))
                .reduce((first, last) -> last);
    }

    /** Whether these are the titles of an English worksheet, in any order. */
    public static boolean hasEnglishTitles(List<String> header) {
        return header.contains("Identifier")
                && header.contains("Grade")
                && header.stream().anyMatch(title -> title.matches(MAXIMUM_TITLE));
    }

    private static boolean allMatch(List<List<String>> rows, int column, Pattern pattern) {
        return rows.stream().allMatch(row -> pattern.matcher(cell(row, column)).matches());
    }

    private static String cell(List<String> row, int column) {
        return Iterables.get(row, column, "");
    }

    /** What a column contains whose title is not known. With anonymous grading, there are no names. */
    Column kindOf(int column, List<List<String>> rows) {
        if (column == 0) {
            return Column.ID;
        } else if (column >= grade - 1) {
            return Column.OTHER;
        } else if (column == 1) {
            long different = rows.stream().map(row -> cell(row, 1)).distinct().count();
            return 2 * different > rows.size() ? Column.NAME : Column.OTHER;
        }
        return cell(rows.get(0), column).contains("@") ? Column.EMAIL : Column.OTHER;
    }

    /** Moodle's number for {@code student} in this assignment; empty if the worksheet does not list the student. */
    public static String participant(Student student) {
        return student.cells().get(0).replaceFirst("\\D+", "");
    }
}

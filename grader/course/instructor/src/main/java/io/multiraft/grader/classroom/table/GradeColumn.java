// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.load.Layer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The column of a platform's gradebook that a lab is returned to.
 *
 * @param max its points; 0 if the roster does not say
 * @param exists whether the roster has this column
 */
record GradeColumn(String title, double max, boolean exists) {
    private static final Pattern MAX_IN_TITLE = Pattern.compile("(?:Total Pts: |MaxPoints:)(\\d+(?:\\.\\d+)?)");

    private static final Pattern SCORE =
            Pattern.compile("(作业|实验|最终|总)?(分数|分數|成绩|成績|得分|评分)|(score|grade|point|mark)s?|punkte");

    /** What platforms add to the name of an assignment. */
    private static final Pattern DECORATION =
            Pattern.compile("^Assignment: | \\((\\d+|Real)\\)$| ?\\[Total Pts.*| Points Grade.*");

    /** The column of {@code lab}, if only one can be meant: {@code Lab 1} or {@code Lab 1: Raft}, but no {@code Lab 1 quiz}. */
    static Optional<GradeColumn> ofLab(String lab, Roster roster) {
        String name = LabDescription.find(lab).isPresent() ? titlesOfLab(lab) : Pattern.quote(plain(lab));
        return roster.worksheet()
                .map(worksheet -> at(worksheet.grade(), roster))
                .or(() -> only(roster, title -> plain(nameIn(title)).matches(name)));
    }

    private static String titlesOfLab(String lab) {
        String number = lab.substring("lab".length());
        String subject = Layer.firstOf(lab).module().replaceFirst(".*?-", "");
        return "(lab|实验)(0?" + number + "|" + "〇一二三四五六七八九".charAt(Integer.parseInt(number) % 10) + ")(" + subject
                + ")?";
    }

    private static String plain(String title) {
        return title.toLowerCase(Locale.ROOT).replaceAll("[\\s\\p{P}]", "");
    }

    /** The titles that say "score", but not of what. A platform's list for a single assignment has such a column. */
    static List<String> scoreTitles(Roster roster) {
        return roster.header().stream()
                .filter(title ->
                        SCORE.matcher(plain(title.replaceFirst("[(（].*", ""))).matches())
                .toList();
    }

    /** The column that an instructor calls {@code name}, with or without what the platform adds to it. */
    static Optional<GradeColumn> named(String name, Roster roster) {
        return only(roster, name::equals)
                .or(() -> only(
                        roster,
                        title -> title.equalsIgnoreCase(name) || nameIn(title).equalsIgnoreCase(name)));
    }

    private static Optional<GradeColumn> only(Roster roster, Predicate<String> isMeant) {
        List<String> titles = roster.header().stream().filter(isMeant).toList();
        return titles.size() == 1 ? Optional.of(at(roster.header().indexOf(titles.get(0)), roster)) : Optional.empty();
    }

    /** Whether this is the column that was written as {@code other}. Canvas adds a number to the title of a new one. */
    boolean isCalled(String other) {
        return title.equals(other) || nameIn(title).equalsIgnoreCase(other);
    }

    private static String nameIn(String title) {
        return DECORATION.matcher(title).replaceAll("");
    }

    private static GradeColumn at(int index, Roster roster) {
        return new GradeColumn(
                roster.header().get(index), numberIn(writtenMax(index, roster)).orElse(0), true);
    }

    /** The number in a cell, with a decimal point or comma; empty if it has something else. */
    static OptionalDouble numberIn(String cell) {
        String number = cell.replaceAll("[., ](?=\\d{3}[.,])", "").replace(',', '.');
        return number.matches("\\d+(\\.\\d+)?")
                ? OptionalDouble.of(Double.parseDouble(number))
                : OptionalDouble.empty();
    }

    /** Whether two cells have the same text or the same number. */
    static boolean areEqual(String first, String second) {
        OptionalDouble number = numberIn(first);
        return first.equalsIgnoreCase(second) || (number.isPresent() && number.equals(numberIn(second)));
    }

    /** Whether the title does not say which assignment the grades in this column of {@code roster} belong to. */
    boolean isAnonymousIn(Roster roster) {
        return roster.worksheet().isPresent() || scoreTitles(roster).contains(title);
    }

    /** The grades that {@code roster} has in this column, as they are written, by the key of the student. */
    Map<String, String> gradesIn(Roster roster) {
        Map<String, String> cells = Maps.transformValues(roster.byKey(), student -> roster.cell(student, title));
        return Maps.filterValues(cells, cell -> !cell.matches("(?i)[-\\s]*|n/a"));
    }

    /** The maximum of a column as the roster has it; may be empty. */
    static String writtenMax(int index, Roster roster) {
        Matcher inTitle = MAX_IN_TITLE.matcher(roster.header().get(index));
        if (roster.worksheet().isPresent()) {
            return Iterables.get(roster.students().get(0).cells(), index + 1, "");
        }
        return inTitle.find() ? inTitle.group(1) : Iterables.get(roster.pointsPossible(), index, "");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The grades of a class.
 *
 * @param semester the facts from which the grades follow
 * @param rows one for each student of the roster, and one for each other submission
 * @param steps how many submissions have completed each step, and why others have not
 * @param notes what the instructor has to decide or to do, for example about open grades
 * @param details what needs no decision, for example a rule without an effect
 */
public record GradeTable(
        Semester semester, List<Row> rows, List<StepStatistics> steps, List<String> notes, List<Detail> details) {
    /** A line for {@code ./lab class explain}. It concerns the row {@code key}, or all rows if this is null. */
    public record Detail(String key, String text) {}

    /**
     * The grades of one student, or of one submission that belongs to nobody in a roster.
     *
     * @param name the key of the student, or the name of the submission
     * @param grades by lab
     * @param choices by lab, where something was handed in. A held grade has the attempt that was returned
     * @param standings by lab
     * @param total weighted average of the labs that are not excused, in percent of the possible points; NaN if there is none
     */
    public record Row(
            String name,
            Optional<Student> student,
            Map<String, LabGrade> grades,
            Map<String, Choice> choices,
            Map<String, Standing> standings,
            double total) {
        public LabGrade grade(String lab) {
            return grades.get(lab);
        }

        public Standing standing(String lab) {
            return standings.get(lab);
        }

        /** The attempt that counts in {@code lab}; empty if nothing was handed in. */
        public Optional<Choice> choice(String lab) {
            return Optional.ofNullable(choices.get(lab));
        }

        /** The verdict on this attempt; empty if there is none, or if the student is excused. */
        public Optional<SubmissionResult> verdict(String lab) {
            return choice(lab).filter(_ -> !grade(lab).isExcused()).flatMap(Choice::verdict);
        }

        /** The total as a cell of a table; empty while a grade is open, or if all are excused. */
        public String totalText() {
            return Double.isNaN(total) ? "" : Numbers.text(total);
        }

        /** How the grade in {@code lab} differs from the returned one. */
        public String changeIn(String lab) {
            return UntrustedText.printable(
                    who() + ", " + lab + ": " + standing(lab).change());
        }

        /** The same for the {@linkplain Standing#proposal proposal} in {@code lab}. */
        public String proposalIn(String lab) {
            return UntrustedText.printable(who() + ", " + lab + ": "
                    + standing(lab)
                            .proposal()
                            .orElseThrow()
                            .changeFrom(grade(lab).text()));
        }

        /** The key and the name, for messages. */
        public String who() {
            return student.map(Student::toString).orElse(UntrustedText.printable(name));
        }
    }

    /**
     * Computes the grades. The {@code course} only decides which of two assignments keeps a step that both have.
     *
     * @throws IllegalArgumentException if the rules name an unknown student or team, or lack a weight
     */
    public static GradeTable of(Semester semester, GradingRules rules, GradeRecord record, Course course) {
        return new GradeCalculation(semester, rules, record, course, true).table();
    }

    /** The same with rules that do not fit the class yet: unknown names are skipped, and weights may be missing. */
    public static GradeTable provisional(Semester semester, GradingRules rules, GradeRecord record, Course course) {
        return new GradeCalculation(semester, rules, record, course, false).table();
    }

    /** Who is in the class today. */
    public Optional<Roster> roster() {
        return semester.roster();
    }

    /** The labs that have been graded, the earliest first. */
    public List<String> labs() {
        return List.copyOf(semester.labs().keySet());
    }

    /** All that has a grade: the {@link #labs}, and then their bug hunts. */
    public List<String> columns() {
        return rows.isEmpty() ? labs() : List.copyOf(rows.get(0).grades().keySet());
    }

    /**
     * Returns {@code name}.
     *
     * @throws IllegalArgumentException if it is none of the {@link #columns}
     */
    public String column(String name) {
        if (!columns().contains(name)) {
            throw new IllegalArgumentException(
                    "there are no results for " + name + ", only for " + String.join(", ", columns()));
        }
        return name;
    }

    /** The names of the rows. */
    public Set<String> names() {
        return rows.stream().map(Row::name).collect(Collectors.toSet());
    }

    /** This table with more notes and details. */
    public GradeTable with(List<String> moreNotes, List<Detail> moreDetails) {
        List<String> all = Stream.concat(notes.stream(), moreNotes.stream()).toList();
        return new GradeTable(semester, rows, steps, all, ImmutableList.copyOf(Iterables.concat(details, moreDetails)));
    }

    /** The rows whose standing in {@code lab} meets the {@code condition}. */
    public List<Row> rowsWhere(String lab, Predicate<Standing> condition) {
        return rows.stream().filter(row -> condition.test(row.standing(lab))).toList();
    }

    /** Whether a grade of {@code someLabs} is held. */
    public boolean holdsGradeIn(List<String> someLabs) {
        return someLabs.stream()
                .anyMatch(lab -> !rowsWhere(lab, Standing::isHeld).isEmpty());
    }

    /** What counts in {@code lab}, by the name of the submission. */
    public SortedMap<String, Choice> choices(String lab) {
        return bySubmission(row -> row.choices().get(lab));
    }

    /** The same as it would be if no grade were held. */
    public SortedMap<String, Choice> computedChoices(String lab) {
        return bySubmission(row -> row.standing(lab).choice());
    }

    private SortedMap<String, Choice> bySubmission(Function<Row, Choice> choiceOf) {
        SortedMap<String, Choice> all = new TreeMap<>();
        rows.stream()
                .map(choiceOf)
                .filter(Objects::nonNull)
                .forEach(choice -> all.putIfAbsent(choice.submission(), choice));
        return all;
    }

    /** A line for each grade that {@linkplain Standing#differs differs} from the returned one, and is {@code selected}. */
    public List<String> changes(Predicate<Standing> selected) {
        List<String> lines = new ArrayList<>();
        for (String lab : labs()) {
            rowsWhere(lab, selected.and(Standing::differs)).forEach(row -> lines.add(row.changeIn(lab)));
        }
        return lines;
    }

    /** The rows that an instructor means by {@code who}: a submission, a student, or a team of {@code lab}. */
    public List<Row> named(String who, String lab) {
        List<String> keys =
                new ClassMembers(semester, false).named(who, semester.lab(lab).name());
        return rows.stream().filter(row -> keys.contains(row.name())).toList();
    }

    /** The most similar key or name as {@code " (did you mean …?)"}, or an empty text. */
    public String suggestion(String who) {
        return Names.suggestion(
                who,
                rows.stream()
                        .flatMap(row -> Stream.of(
                                row.name(), row.student().map(Student::name).orElse(row.name()))));
    }

    /** Says that nobody is called {@code who}. */
    public String noSuch(String who) {
        return "there is no student or submission " + who + suggestion(who);
    }

    /** The highest {@code value} of the grades in {@code lab}. */
    public long highest(String lab, ToLongFunction<LabGrade> value) {
        return rows.stream().map(row -> row.grade(lab)).mapToLong(value).max().orElse(0);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Protects the grades that exist before a command. They change only if the instructor has asked for it, and a result never
 * changes beneath a correction in points.
 */
public final class ChangeGuard {
    /** {@code old} is the row {@code now} before the command. */
    private record Change(Row old, Row now, String lab) {
        LabGrade oldGrade() {
            return old.grades().get(lab);
        }

        LabGrade newGrade() {
            return now.grades().get(lab);
        }
    }

    private final GradeTable before;
    private final Map<String, Row> oldRows;

    /** Protects the grades of {@code before}. */
    public ChangeGuard(GradeTable before) {
        this.before = before;
        oldRows = Maps.uniqueIndex(before.rows(), Row::name);
    }

    /** Each existing grade, beside what it is in {@code after}. */
    private List<Change> pairs(GradeTable after) {
        List<Change> pairs = new ArrayList<>();
        Set<String> names = after.names();
        for (String lab : before.labs()) {
            Map<String, Row> byFile = new HashMap<>(); // a roster gives other names to the submissions before it
            before.rows().stream()
                    .filter(row -> !names.contains(row.name()) && row.choices().containsKey(lab))
                    .forEach(row -> byFile.put(fileOf(row, lab), row));
            for (Row row : after.rows()) {
                Row old = oldRows.getOrDefault(row.name(), byFile.get(fileOf(row, lab)));
                if (old != null) {
                    pairs.add(new Change(old, row, lab));
                }
            }
        }
        return pairs;
    }

    private static String fileOf(Row row, String lab) {
        return row.choices().containsKey(lab) ? row.choices().get(lab).arrival().file() : "";
    }

    private List<Change> unasked(GradeTable after, Predicate<Row> isAsked) {
        return pairs(after).stream()
                .filter(change -> !change.oldGrade().isOpen() && !areEqual(change.oldGrade(), change.newGrade()))
                .filter(change -> !isAsked.test(change.now()) && !isFirstUpload(change) && !isMovedByCourse(change))
                .toList();
    }

    private static boolean areEqual(LabGrade first, LabGrade second) {
        return first.state() == second.state()
                && (first.isSet() || first.text().equals(second.text()))
                && Numbers.exact(100 * first.fractionOfMax()).equals(Numbers.exact(100 * second.fractionOfMax()))
                && (first.isOpen() || freeDaysOf(first).equals(freeDaysOf(second)));
    }

    /** A free day costs nothing here, but is missing in a later assignment. */
    private static List<Text> freeDaysOf(LabGrade grade) {
        return grade.remarkTexts().stream()
                .filter(remark -> remark.has("feedback.free-days"))
                .toList();
    }

    /**
     * The keys of the students for whom nothing new may be stored. Besides those whose grades would change, these are all
     * with a newer commit: it is usually work on the next assignment, and would be late once the rules have a deadline.
     */
    private List<String> keysToKeepBack(GradeTable after, Predicate<Row> isAsked) {
        Stream<Change> newCommits =
                pairs(after).stream().filter(change -> !isAsked.test(change.now()) && hasOtherCommit(change));
        return Stream.concat(unasked(after, isAsked).stream(), newCommits)
                .map(change -> change.now().name())
                .toList();
    }

    private static boolean hasOtherCommit(Change change) {
        Choice old = change.old().choices().get(change.lab());
        Choice now = change.now().choices().get(change.lab());
        return old != null
                && now != null
                && !change.oldGrade().isOpen()
                && now.attempt().origin().commit() != null
                && now.attempt().origin().commit().time().equals(now.arrival().time())
                && old.attempt().code() != null
                && !old.attempt().code().equals(now.attempt().code());
    }

    /** The 0 of a student who has handed in nothing is no grade of any work, unless a correction has made it one. */
    private boolean isFirstUpload(Change change) {
        LabGrade old = change.oldGrade();
        if (change.old().choices().containsKey(change.lab())
                || old.state() != LabGrade.State.FINAL
                || !old.corrections().isEmpty()) {
            return false;
        }
        Choice choice = change.now().choices().get(change.lab());
        return choice == null
                ? change.newGrade().isOpen()
                : !before.semester().lab(change.lab()).hasOwned(choice.attempt());
    }

    /** The instructor has moved a step to another assignment, and it must not count twice. */
    private static boolean isMovedByCourse(Change change) {
        return change.newGrade().doubts().stream()
                .anyMatch(doubt -> doubt.reason().has("feedback.part-moved"));
    }

    /** A line for each grade that {@code after} would change unasked. */
    public List<String> lines(GradeTable after, Predicate<Row> isAsked) {
        return unasked(after, isAsked).stream()
                .map(change -> GradeChanges.line(change.old(), change.now(), change.lab()))
                .toList();
    }

    /**
     * As much of {@code wanted} as changes no grade unasked. Each student has either the old grades or the wanted ones.
     *
     * @param without returns the table in which nothing is new for the students with these keys
     * @return empty if the students cannot be separated in this way
     */
    public Optional<GradeTable> allowedPart(
            GradeTable wanted, Predicate<Row> isAsked, Function<Set<String>, GradeTable> without) {
        return separated(wanted, without, table -> keysToKeepBack(table, isAsked))
                .or(() ->
                        Optional.of(wanted).filter(all -> unasked(all, isAsked).isEmpty()));
    }

    /** Keeping one student back can change the grades of others, so this goes on until {@code affected} names nobody. */
    private Optional<GradeTable> separated(
            GradeTable wanted, Function<Set<String>, GradeTable> without, Function<GradeTable, List<String>> affected) {
        Set<String> keptBack = new HashSet<>();
        GradeTable table = wanted;
        for (List<String> keys = affected.apply(table); !keys.isEmpty(); keys = affected.apply(table)) {
            if (!keptBack.addAll(keys)) {
                return Optional.empty();
            }
            table = without.apply(keptBack);
        }
        Map<String, Row> wantedRows = Maps.uniqueIndex(wanted.rows(), Row::name);
        boolean isSeparated = table.rows().stream()
                .allMatch(row ->
                        hasGradesOf(row, wantedRows.get(row.name())) || hasGradesOf(row, oldRows.get(row.name())));
        return isSeparated ? Optional.of(table) : Optional.empty();
    }

    private static boolean hasGradesOf(Row row, Row other) {
        return other != null
                && row.grades().entrySet().stream()
                        .allMatch(grade -> other.grades().containsKey(grade.getKey())
                                && areEqual(grade.getValue(), other.grades().get(grade.getKey())));
    }

    /**
     * Stops a command that would replace a result, or its maximum, beneath a correction in points.
     *
     * @param regraded the assignments whose missing verdicts the command is going to compute, with their points from now on
     */
    public void requireSameResults(GradeTable after, Map<String, Long> regraded) {
        stopAt(pairs(after).stream()
                .filter(change -> replacesResult(change, regraded.get(change.lab())))
                .toList());
    }

    /** Stops a regrade of the {@code submissions} if one of them has a correction in points. */
    public void requireNoPoints(String lab, Set<String> submissions) {
        stopAt(before.rows().stream()
                .filter(row -> row.choices().containsKey(lab)
                        && submissions.contains(row.choices().get(lab).submission()))
                .map(row -> new Change(row, row, lab))
                .toList());
    }

    private static boolean replacesResult(Change change, Long newMax) {
        Choice old = change.old().choices().get(change.lab());
        Choice now = change.now().choices().get(change.lab());
        if (old != null && old.result().isEmpty()) {
            return false; // the correction was entered before there was a result
        } else if (old != null && old.needsGrading()) {
            return newMax != null;
        } else if (now != null && now.needsGrading()) {
            return true;
        }
        boolean takesNewMax = newMax != null
                && newMax > 0
                && (now == null || now.attempt().graded().isEmpty());
        long max = takesNewMax ? newMax : change.newGrade().max();
        return scoreOf(old) != scoreOf(now)
                || (max > 0
                        && change.oldGrade().max() > 0
                        && max != change.oldGrade().max());
    }

    private static long scoreOf(Choice choice) {
        return choice == null ? 0 : choice.result().orElseThrow().score();
    }

    private static void stopAt(List<Change> changes) {
        List<String> corrected = changes.stream()
                .filter(change -> change.oldGrade().corrections().stream()
                        .anyMatch(entry -> !entry.setsGrade() && entry.points() != 0))
                .map(change -> change.old().who() + " in " + change.lab()
                        + (change.oldGrade().isOpen()
                                ? ""
                                : " (percent = "
                                        + Numbers.exact(100 * change.oldGrade().fractionOfMax())
                                        + " keeps today's grade)"))
                .toList();
        if (!corrected.isEmpty()) {
            throw new IllegalArgumentException(
                    "nothing was changed, because a correction in points was meant for the result that would be replaced; in "
                            + ResultFolder.RULES + ", remove it, or set the grade in percent instead: "
                            + String.join("; ", corrected));
        }
    }
}

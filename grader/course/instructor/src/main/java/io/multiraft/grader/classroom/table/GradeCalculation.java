// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Table;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.MarkSheets.Marks;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.course.Course;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Applies the rules to the results of a class. Each entry of the rules changes a grade, or is explained. */
final class GradeCalculation {
    private final Semester semester;
    private final Course course;
    private final boolean isStrict;
    private final GradingRules rules;
    private final GradeRecord record;
    private final List<String> labs;
    private final List<String> hunts;
    private final ClassMembers members;
    private final Notes notes = new Notes();
    private final Map<String, FreeDays> freeDays = new HashMap<>();

    // by the key of the row, and by assignment
    private final Table<String, String, LabGrade> grades = HashBasedTable.create();
    private final Table<String, String, Choice> choices = HashBasedTable.create();
    private final Table<String, String, Standing> standings = HashBasedTable.create();
    private final List<StepStatistics> steps = new ArrayList<>();

    GradeCalculation(Semester semester, GradingRules rules, GradeRecord record, Course course, boolean isStrict) {
        this.record = record;
        this.course = course;
        this.semester = semester;
        this.rules = rules;
        this.isStrict = isStrict;
        this.labs = List.copyOf(semester.labs().keySet());
        this.members = new ClassMembers(semester, isStrict);
        // a mistake in a sheet must not stop a grading
        this.hunts = isStrict ? findHunts() : List.of();
    }

    /** A hunt exists as soon as it has a weight, or something is in its folder. */
    private List<String> findHunts() {
        return labs.stream()
                .filter(lab -> rules.weight(lab + MarkSheets.SUFFIX) > 0
                        || !semester.lab(lab).marks().files().isEmpty())
                .map(lab -> lab + MarkSheets.SUFFIX)
                .toList();
    }

    GradeTable table() {
        checkRules();
        double days = rules.late().freeDays();
        members.keys().forEach(key -> freeDays.put(key, new FreeDays(days, days)));
        semester.labs().values().forEach(this::addLab);
        holdBackRepeatedParts();
        hunts.forEach(this::addHunt);
        List<Row> rows = members.keys().stream().map(this::row).toList();
        List<String> all = new ArrayList<>();
        labs.forEach(lab -> all.addAll(OpenGrades.notes(lab, rows)));
        all.addAll(notes.decisions());
        return new GradeTable(semester, rows, steps, all, notes.details());
    }

    private Row row(String key) {
        Optional<Student> student = members.student(key);
        return new Row(
                key,
                student,
                grades.row(key),
                choices.row(key),
                standings.row(key),
                total(grades.row(key), semester, rules));
    }

    private void addLab(GradedAssignment lab) {
        GradeRecord.Entries returned = record.read(lab);
        AssignmentCalculation calculation =
                new AssignmentCalculation(semester, lab, rules, members, freeDays, returned, notes);
        members.keys().forEach(key -> add(lab, key, returned.beside(key, calculation.of(key), members.keys())));
        steps.addAll(StepStatistics.of(lab.name(), calculation.results()));
        calculation.noteUnownedFiles(grades.column(lab.name()));
    }

    /** Adds the computed grade, or else the held one with its attempt and its free days. Today's corrections apply to both. */
    private void add(GradedAssignment lab, String key, Standing standing) {
        LabGrade grade = standing.computed();
        Choice choice = standing.choice();
        FreeDays left = standing.left();
        if (standing.isHeld()) {
            ReturnedGrade old = standing.returned();
            String submission = members.submission(key, lab.name()).orElse(key);
            choice = old.attempt() == null ? null : Choice.recorded(lab, submission, old.attempt());
            LabGrade kept = old.grade(choice == null ? null : choice.result().orElse(null));
            grade = kept.settled(kept.isFinal() ? grade.corrections() : List.of(), List.of())
                    .heldAgainst(grade);
            left = freeDays.get(key).minus(old.freeDays(), old.freeDays());
        }
        grades.put(key, lab.name(), grade);
        standings.put(key, lab.name(), standing);
        freeDays.put(key, left);
        if (choice != null) {
            choices.put(key, lab.name(), choice);
        }
    }

    private void holdBackRepeatedParts() {
        List<String> counting =
                labs.stream().filter(lab -> rules.weight(lab) > 0).toList();
        List<Row> rows = members.keys().stream().map(this::row).toList();
        RepeatedParts repeated = new RepeatedParts(semester, course, counting, rows);
        for (String lab : counting) {
            for (Row row : rows) {
                repeated.objectionTo(row, lab)
                        .ifPresent(doubt ->
                                grades.put(row.name(), lab, row.grade(lab).opened(List.of(doubt))));
            }
        }
        repeated.notes().forEach(notes::toDecide);
    }

    private void addHunt(String hunt) {
        GradedAssignment lab = semester.lab(Semester.assignmentOf(hunt));
        MarkSheets sheets = lab.marks();
        Map<String, Marks> marks = sheets.byStudent(members.keys(), notes::toDecide);
        Map<String, String> excuses = members.byRow("excused", hunt, rules.excused());
        ListMultimap<String, Correction> corrections = members.corrections(hunt, rules);
        for (String key : members.keys()) {
            if (excuses.containsKey(key) && marks.containsKey(key)) {
                notes.toDecide(marks.get(key).place() + ": these marks do not count, because the student is excused");
            }
            LabGrade grade = LabGrade.ofHunt(marks.get(key), grades.get(key, lab.name()))
                    .settled(corrections.get(key), List.of());
            String excuse = excuses.get(key);
            grades.put(key, hunt, excuse == null ? grade : LabGrade.excused(excuse, grade.possible()));
        }
        Set<String> open =
                Maps.filterValues(grades.column(hunt), LabGrade::isOpen).keySet();
        if (!open.isEmpty() && sheets.files().isEmpty()) {
            notes.toDecide(hunt + " has a weight, but no sheet with marks in " + sheets.folder()
                    + "; to prepare the meetings, run " + lab.results().command("hunt " + lab.name()));
        } else if (!open.isEmpty()) {
            notes.toDecide(hunt + " has no marks yet for " + Notes.some(open) + "; enter them in "
                    + (Files.exists(sheets.first()) ? sheets.first() : "a sheet in " + sheets.folder()));
        }
        if (!rules.weights().containsKey(hunt)) {
            notes.toExplain(
                    hunt + " does not count for the total; to change this, give it a weight in " + ResultFolder.RULES);
        }
    }

    /** The weighted average of these grades in percent; NaN if there is none. */
    static double total(Map<String, LabGrade> byLab, Semester semester, GradingRules rules) {
        double sum = 0;
        double weights = 0;
        for (Map.Entry<String, LabGrade> grade : byLab.entrySet()) {
            double weight = grade.getValue().isExcused() ? 0 : rules.weight(grade.getKey());
            if (weight > 0 && grade.getValue().isOpen()) {
                return Double.NaN;
            }
            sum += weight * grade.getValue().fractionOfMax();
            if (canLowerTotal(grade.getKey(), grade.getValue(), semester)) {
                weights += weight;
            }
        }
        if (weights == 0) {
            return byLab.keySet().stream().allMatch(lab -> rules.weight(lab) == 0) ? 0 : Double.NaN;
        }
        return 100 * sum / weights;
    }

    /** An assignment of the course file may turn out to require nothing, whereas a whole lab always requires points. */
    private static boolean canLowerTotal(String name, LabGrade grade, Semester semester) {
        return grade.max() > 0 || !semester.order().contains(name);
    }

    /** Whether the last grading had a course file without this assignment or hunt. */
    private boolean isOutsideCourseFile(String name) {
        return !semester.order().isEmpty() && !semester.order().contains(Semester.assignmentOf(name));
    }

    /** Rejects missing weights, and notes the entries for labs without results. */
    private void checkRules() {
        for (String lab : labs) {
            if (isStrict && !rules.weights().isEmpty() && !rules.weights().containsKey(lab)) {
                throw new IllegalArgumentException(
                        "the rules contain no weight for " + lab + "; use 0 if it does not count");
            } else if (isOutsideCourseFile(lab) && rules.weight(lab) > 0) {
                notes.toDecide(lab + " is no longer in the course file, but its results count;"
                        + " if they should not, give it the weight 0");
            }
        }
        ListMultimap<String, String> unused =
                MultimapBuilder.treeKeys().arrayListValues().build();
        rules.weights().keySet().forEach(lab -> unused.put(lab, "its weight"));
        rules.deadlines().keySet().forEach(lab -> unused.put(lab, "its deadline"));
        rules.countsBest().keySet().forEach(lab -> unused.put(lab, "its counting attempt"));
        // the rules of a whole semester are written at its start
        unused.keySet().removeIf(name -> semester.order().contains(Semester.assignmentOf(name)));
        rules.extensions().keySet().forEach(lab -> unused.put(lab, "[extensions." + lab + "]"));
        rules.daysLate().keySet().forEach(lab -> unused.put(lab, "[days-late." + lab + "]"));
        rules.attempts().keySet().forEach(lab -> unused.put(lab, "[attempts." + lab + "]"));
        rules.excused().keySet().forEach(lab -> unused.put(lab, "[excused." + lab + "]"));
        rules.corrections().forEach(each -> unused.put(each.lab(), "the correction for " + each.submission()));
        unused.keySet().removeIf(name -> labs.contains(name) || hunts.contains(name));
        unused.asMap().forEach((lab, entries) -> {
            if (isOutsideCourseFile(lab)) {
                notes.toDecide(lab + " was no assignment at the last grading, so these rules have no effect: "
                        + String.join(", ", entries) + "; correct its name");
            } else {
                notes.toExplain(
                        lab + " has no results, so these rules have no effect yet: " + String.join(", ", entries));
            }
        });
        if (rules.timeZone().isPresent()
                && rules.deadlines().isEmpty()
                && rules.extensions().isEmpty()) {
            notes.toExplain("time-zone has no effect, because there are no [deadlines]");
        }
    }
}

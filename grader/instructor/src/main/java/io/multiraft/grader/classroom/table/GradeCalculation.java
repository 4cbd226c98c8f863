// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.AssignmentFacts;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.course.Course;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Applies the rules to the results of a class. Each entry of the rules changes a grade, or is explained. */
final class GradeCalculation {
    private final Semester semester;
    private final Course course;
    private final boolean isStrict;
    private final GradingRules rules;
    private final GradeRecord record;
    private final Optional<Roster> roster;
    private final List<String> labs;
    private final List<String> hunts;
    private final ClassMembers members;
    private final Notes notes = new Notes();
    private final Map<String, FreeDays> freeDays = new HashMap<>();
    private final Map<String, Map<String, LabGrade>> grades = new LinkedHashMap<>();
    private final Map<String, Map<String, Choice>> choices = new HashMap<>();
    private final Map<String, Map<String, Standing>> standings = new HashMap<>();
    private final List<StepStatistics> steps = new ArrayList<>();

    GradeCalculation(Semester semester, GradingRules rules, GradeRecord record, Course course, boolean isStrict) {
        this.record = record;
        this.course = course;
        this.semester = semester;
        this.rules = rules;
        this.isStrict = isStrict;
        this.roster = semester.roster();
        this.labs = List.copyOf(semester.labs().keySet());
        this.members = new ClassMembers(semester, isStrict);
        // a mistake in a sheet must not stop a grading
        this.hunts = isStrict ? findHunts() : List.of();
    }

    /** A hunt exists as soon as it has a weight, or something is in its folder. */
    private List<String> findHunts() {
        List<String> found = new ArrayList<>();
        for (String lab : labs) {
            String hunt = lab + MarkSheets.SUFFIX;
            if (rules.weight(hunt) > 0 || !semester.lab(lab).marks().files().isEmpty()) {
                found.add(hunt);
            }
        }
        return found;
    }

    GradeTable table() {
        checkRules();
        for (String key : members.keys()) {
            grades.put(key, new LinkedHashMap<>());
            choices.put(key, new HashMap<>());
            standings.put(key, new HashMap<>());
            freeDays.put(key, new FreeDays(rules.late().freeDays(), rules.late().freeDays()));
        }
        labs.forEach(this::addLab);
        holdBackRepeatedParts();
        hunts.forEach(this::addHunt);

        Map<String, Student> students = roster.map(Roster::byKey).orElse(Map.of());
        List<Row> rows = grades.entrySet().stream()
                .map(row -> new Row(
                        row.getKey(),
                        Optional.ofNullable(students.get(row.getKey())),
                        row.getValue(),
                        choices.get(row.getKey()),
                        standings.get(row.getKey()),
                        total(row.getValue())))
                .toList();
        List<String> open = labs.stream()
                .flatMap(lab -> OpenGrades.notes(lab, rows).stream())
                .toList();
        return new GradeTable(semester, rows, steps, open, List.of()).with(notes);
    }

    private void addLab(String name) {
        GradedAssignment lab = semester.lab(name);
        AssignmentCalculation calculation = new AssignmentCalculation(lab, rules, members, freeDays, notes);
        GradeRecord.Entries returned = record.read(lab);
        for (String key : members.keys()) {
            AssignmentCalculation.Computed computed = calculation.of(key);
            add(lab, key, returned.standingOf(key, computed, members.keys()), computed.left());
        }
        Set<String> teams = new HashSet<>();
        steps.addAll(StepStatistics.of(
                name,
                calculation.results().stream()
                        .filter(SubmissionResult::isVerdict)
                        .filter(result -> result.team().map(teams::add).orElse(true))
                        .toList()));
        addNotes(name, calculation.results(), calculation.hasUnclaimedFiles());
    }

    /** Adds the computed grade, or else the held one with its attempt and its free days. Today's corrections apply to both. */
    private void add(GradedAssignment lab, String key, Standing standing, FreeDays leftByComputed) {
        LabGrade grade = standing.computed();
        Choice choice = standing.choice();
        FreeDays left = leftByComputed;
        if (standing.isHeld()) {
            ReturnedGrade old = standing.returned();
            choice = old.attempt() == null
                    ? null
                    : Choice.recorded(lab, members.submission(key, lab.name()).orElse(key), old.attempt());
            LabGrade kept = old.grade(choice == null ? null : choice.result().orElse(null));
            grade = kept.settled(kept.state() == LabGrade.State.FINAL ? grade.corrections() : List.of(), List.of())
                    .heldAgainst(grade);
            left = freeDays.get(key).minus(old.freeDays(), old.freeDays());
        }
        grades.get(key).put(lab.name(), grade);
        standings.get(key).put(lab.name(), standing);
        freeDays.put(key, left);
        if (choice != null) {
            choices.get(key).put(lab.name(), choice);
        }
    }

    private void holdBackRepeatedParts() {
        RepeatedParts repeated = new RepeatedParts(semester, course);
        List<String> counting =
                labs.stream().filter(lab -> rules.weight(lab) > 0).toList();
        for (String lab : counting) {
            grades.keySet().forEach(key -> verdict(key, lab).ifPresent(result -> repeated.add(lab, result)));
        }
        for (String lab : counting) {
            grades.forEach((key, row) -> verdict(key, lab)
                    .filter(result -> !row.get(lab).isSet())
                    .flatMap(result -> repeated.objectionTo(lab, result))
                    .ifPresent(reason -> row.put(lab, row.get(lab).opened(List.of(new Doubt(reason, ""))))));
        }
        repeated.notes().forEach(notes::toDecide);
    }

    private Optional<SubmissionResult> verdict(String key, String lab) {
        return Optional.ofNullable(choices.get(key).get(lab))
                .filter(choice -> grades.get(key).get(lab).state() != LabGrade.State.EXCUSED)
                .flatMap(Choice::result)
                .filter(SubmissionResult::isVerdict);
    }

    private void addHunt(String hunt) {
        String lab = Semester.assignmentOf(hunt);
        HuntGrades marks = new HuntGrades(semester.lab(lab).marks(), members.keys(), notes::toDecide);
        Map<String, String> excuses = members.byRow("excused", hunt, rules.excused());
        Map<String, List<Correction>> corrections = members.corrections(hunt, rules);
        grades.forEach((key, row) -> row.put(
                hunt,
                marks.of(key, row.get(lab), Optional.ofNullable(excuses.get(key)))
                        .settled(
                                excuses.containsKey(key) ? List.of() : corrections.getOrDefault(key, List.of()),
                                List.of())));
        List<String> open = List.copyOf(
                Maps.filterValues(grades, row -> row.get(hunt).isOpen()).keySet());
        MarkSheets sheets = semester.lab(lab).marks();
        if (!open.isEmpty() && sheets.files().isEmpty()) {
            notes.toDecide(hunt + " has a weight, but no sheet with marks in " + sheets.folder()
                    + "; to prepare the meetings, run " + results(lab).command("hunt " + lab));
        } else if (!open.isEmpty()) {
            notes.toDecide(hunt + " has no marks yet for " + Notes.some(open) + "; enter them in "
                    + (Files.exists(sheets.first()) ? sheets.first() : "a sheet in " + sheets.folder()));
        }
        if (!rules.weights().containsKey(hunt)) {
            notes.toExplain(
                    hunt + " does not count for the total; to change this, give it a weight in " + ResultFolder.RULES);
        }
    }

    private void addNotes(String lab, Collection<SubmissionResult> all, boolean hasUnclaimedFiles) {

        if (all.stream()
                        .filter(SubmissionResult::dependsOnSettings)
                        .map(SubmissionResult::settings)
                        .distinct()
                        .count()
                > 1) {
            notes.toExplain(
                    "the results of " + lab + " come from different seeds, options or versions of the grader; to grade"
                            + " all alike, run " + results(lab).commandToGradeAgain(lab));
        }
        if (hasUnclaimedFiles
                && members.keys().stream()
                        .anyMatch(key -> grades.get(key).get(lab).isOpen()
                                && !choices.get(key).containsKey(lab))) {
            return; // the note about these open grades names the files
        }
        semester.lab(lab).facts().strays().stream()
                .collect(Collectors.groupingBy(
                        AssignmentFacts.UnownedFile::download,
                        TreeMap::new,
                        Collectors.mapping(AssignmentFacts.UnownedFile::name, Collectors.toList())))
                .forEach((download, files) -> notes.toDecide(lab + ": these files in " + Download.shortName(download)
                        + " belong to nobody, and are not graded: " + Notes.some(files)
                        + "; grade that download again with --assign FILE=ID or --assign FILE=nobody"));
    }

    private ResultFolder results(String lab) {
        return semester.lab(lab).store().resultFolder();
    }

    private double total(Map<String, LabGrade> byLab) {
        double sum = 0;
        double weights = 0;
        for (Map.Entry<String, LabGrade> grade : byLab.entrySet()) {
            double weight = grade.getValue().state() == LabGrade.State.EXCUSED ? 0 : rules.weight(grade.getKey());
            if (weight > 0 && grade.getValue().isOpen()) {
                return Double.NaN;
            }
            sum += weight * grade.getValue().fractionOfMax();
            if (canLowerTotal(grade.getKey(), grade.getValue())) {
                weights += weight;
            }
        }
        if (weights == 0) {
            return byLab.keySet().stream().allMatch(lab -> rules.weight(lab) == 0) ? 0 : Double.NaN;
        }
        return 100 * sum / weights;
    }

    /** An assignment of the course file may turn out to require nothing, whereas a whole lab always requires points. */
    private boolean canLowerTotal(String name, LabGrade grade) {
        return grade.possible().kind() == PossiblePoints.Kind.REQUIRED
                || !semester.order().contains(name);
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
            }
        }
        Map<String, List<String>> unused = new TreeMap<>();
        BiConsumer<String, String> add = (lab, entry) ->
                unused.computeIfAbsent(lab, any -> new ArrayList<>()).add(entry);
        rules.weights().keySet().forEach(lab -> add.accept(lab, "its weight"));
        rules.deadlines().keySet().forEach(lab -> add.accept(lab, "its deadline"));
        rules.countsBest().keySet().forEach(lab -> add.accept(lab, "its counting attempt"));
        unused.keySet()
                .removeIf(name -> semester.order()
                        .contains(
                                Semester.assignmentOf(name))); // the rules of a whole semester are written at its start
        rules.extensions().keySet().forEach(lab -> add.accept(lab, "[extensions." + lab + "]"));
        rules.daysLate().keySet().forEach(lab -> add.accept(lab, "[days-late." + lab + "]"));
        rules.excused().keySet().forEach(lab -> add.accept(lab, "[excused." + lab + "]"));
        rules.corrections().forEach(each -> add.accept(each.lab(), "the correction for " + each.submission()));
        labs.forEach(unused::remove);
        hunts.forEach(unused::remove);

        unused.forEach((lab, entries) -> {
            if (isOutsideCourseFile(lab)) {
                notes.toDecide(lab + " was no assignment at the last grading, so these rules have no effect: "
                        + String.join(", ", entries) + "; correct its name");
            } else {
                notes.toExplain(
                        lab + " has no results, so these rules have no effect yet: " + String.join(", ", entries));
            }
        });
        for (String lab : labs) {
            if (isOutsideCourseFile(lab) && rules.weight(lab) > 0) {
                notes.toDecide(lab + " is no longer in the course file, but its results count;"
                        + " if they should not, give it the weight 0");
            }
        }
        if (rules.timeZone().isPresent()
                && rules.deadlines().isEmpty()
                && rules.extensions().isEmpty()) {
            notes.toExplain("time-zone has no effect, because there are no [deadlines]");
        }
    }
}

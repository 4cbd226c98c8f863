// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.text.Names;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Who gets a row in the grade table, and under which name the results folder has each of their results. */
final class ClassMembers {
    private final boolean isStrict;
    private final Map<String, Optional<StudentIndex>> indexes = new HashMap<>();
    private final Map<String, Student> students;

    /** The name of the submission by lab, by the key of the row. */
    private final Map<String, Map<String, String>> submissions = new LinkedHashMap<>();

    /** {@code isStrict} says whether an unknown name in the rules is a mistake, or is skipped. */
    ClassMembers(Semester semester, boolean isStrict) {
        this.isStrict = isStrict;
        Optional<Roster> roster = semester.roster();
        roster.ifPresent(each -> each.students().forEach(student -> submissions.put(student.key(), new HashMap<>())));
        students = roster.map(Roster::byKey).orElse(Map.of());
        Map<String, Map<String, String>> others = new TreeMap<>();
        for (String lab : semester.labs().keySet()) {
            indexes.put(lab, semester.rosterOf(lab).map(StudentIndex::new));
            Map<Boolean, List<String>> names =
                    semester.lab(lab).submissions().stream().collect(Collectors.partitioningBy(students::containsKey));
            names.get(true).forEach(name -> submissions.get(name).put(lab, name));
            Map<String, List<String>> mentioned = Maps.toMap(names.get(false), name -> studentsIn(name, lab));
            Multiset<String> claims = HashMultiset.create(Iterables.concat(mentioned.values()));
            mentioned.forEach((name, keys) -> {
                Predicate<String> isFree =
                        key -> claims.count(key) == 1 && !submissions.get(key).containsKey(lab);
                if (!keys.isEmpty() && keys.stream().allMatch(isFree)) {
                    keys.forEach(key -> submissions.get(key).put(lab, name));
                } else {
                    others.computeIfAbsent(name, any -> new HashMap<>()).put(lab, name);
                }
            });
        }
        submissions.putAll(others);
    }

    /** The students that the name of a submission mentions which was graded before there was a roster. */
    private List<String> studentsIn(String submission, String lab) {
        return indexes.get(lab).map(each -> DownloadContents.ownersOf(submission, each)).orElse(List.of()).stream()
                .map(Student::key)
                .filter(students::containsKey)
                .toList();
    }

    /** The keys of all rows: those of the roster in its order, and then the other submissions by name. */
    Set<String> keys() {
        return submissions.keySet();
    }

    boolean hasRoster() {
        return !students.isEmpty();
    }

    /** Whether there is a roster, and {@code key} is not on it. */
    boolean isStranger(String key) {
        return hasRoster() && student(key).isEmpty();
    }

    Optional<Student> student(String key) {
        return Optional.ofNullable(students.get(key));
    }

    /** The name of the submission of the row {@code key} for {@code lab}; empty if there is none. */
    Optional<String> submission(String key, String lab) {
        return Optional.ofNullable(submissions.get(key).get(lab));
    }

    /**
     * The rows that the rules mean by {@code who}: a submission, a student, or a team of {@code lab}.
     *
     * @throws IllegalArgumentException if there are none
     */
    List<String> named(String who, String lab) {
        Optional<StudentIndex> index = indexes.get(Semester.assignmentOf(lab));
        if (submissions.containsKey(who)) {
            return List.of(who);
        }
        List<String> keys = index.map(each -> each.named(who)).orElse(List.of()).stream()
                .map(Student::key)
                .toList();
        if (keys.isEmpty()) {
            keys = keys().stream()
                    .filter(key -> submissions.get(key).containsValue(who))
                    .toList();
        }
        if (keys.isEmpty() && isStrict) {
            String unknown = index.map(
                            each -> "student " + who + ", who is not in the roster of " + lab + each.suggestion(who))
                    .orElseGet(() ->
                            "submission " + who + ", which does not exist" + Names.suggestion(who, keys().stream()));
            throw new IllegalArgumentException("the rules contain the " + unknown);
        }
        return keys;
    }

    /** The corrections for the assignment or hunt {@code lab}, by the keys of the rows. */
    ListMultimap<String, Correction> corrections(String lab, GradingRules rules) {
        ListMultimap<String, Correction> byRow = ArrayListMultimap.create();
        for (Correction correction : rules.corrections()) {
            if (correction.lab().equals(lab)) {
                named(correction.submission(), lab).forEach(key -> byRow.put(key, correction));
            }
        }
        byRow.asMap().forEach((key, entries) -> {
            if (entries.size() > 1 && entries.stream().anyMatch(Correction::setsGrade)) {
                throw new IllegalArgumentException("the rules set the grade of " + key + " in " + lab
                        + " in percent, and have another correction for it; keep one of them");
            }
        });
        return byRow;
    }

    /** The entries of one section of the rules for {@code lab}, by the keys of the rows. */
    <T> Map<String, T> byRow(String section, String lab, Map<String, Map<String, T>> byLab) {
        Map<String, T> byRow = new HashMap<>();
        byLab.getOrDefault(lab, Map.of()).forEach((who, value) -> {
            for (String key : named(who, lab)) {
                if (byRow.put(key, value) != null) {
                    throw new IllegalArgumentException(
                            "[" + section + "." + lab + "] has two entries for " + key + "; keep one of them");
                }
            }
        });
        return byRow;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.download.Intake;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.text.Names;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Who gets a row in the grade table, and under which name the results folder has each of their results. */
final class ClassMembers {
    private final Optional<StudentIndex> index;
    private final Set<String> rosterKeys = new HashSet<>();

    /** The name of the submission by lab, by the key of the row. */
    private final Map<String, Map<String, String>> submissions = new LinkedHashMap<>();

    ClassMembers(ResultFolder folder, Optional<Roster> roster, List<String> labs) {
        index = roster.map(StudentIndex::new);
        roster.ifPresent(each -> each.students().forEach(student -> submissions.put(student.key(), new HashMap<>())));
        rosterKeys.addAll(submissions.keySet());
        Map<String, Map<String, String>> others = new TreeMap<>();
        for (String lab : labs) {
            Map<Boolean, List<String>> names =
                    folder.submissionNames(lab).stream().collect(Collectors.partitioningBy(rosterKeys::contains));
            names.get(true).forEach(name -> submissions.get(name).put(lab, name));
            Map<String, Long> claims = names.get(false).stream()
                    .flatMap(name -> studentsIn(name).stream())
                    .collect(Collectors.groupingBy(key -> key, Collectors.counting()));
            for (String name : names.get(false)) {
                List<String> keys = studentsIn(name);
                if (!keys.isEmpty()
                        && keys.stream()
                                .allMatch(key -> claims.get(key) == 1
                                        && !submissions.get(key).containsKey(lab))) {
                    keys.forEach(key -> submissions.get(key).put(lab, name));
                } else {
                    others.computeIfAbsent(name, any -> new HashMap<>()).put(lab, name);
                }
            }
        }
        submissions.putAll(others);
    }

    /** The students that the name of a submission mentions which was graded before there was a roster. */
    private List<String> studentsIn(String submission) {
        return index.map(each -> Intake.ownersOf(submission, each)).orElse(List.of()).stream()
                .map(Student::key)
                .toList();
    }

    /** The keys of all rows: those of the roster in its order, and then the other submissions by name. */
    Set<String> keys() {
        return submissions.keySet();
    }

    /** Whether there is a roster, and {@code key} is not on it. */
    boolean isStranger(String key) {
        return index.isPresent() && !rosterKeys.contains(key);
    }

    /** The name of the submission of the row {@code key} for {@code lab}; empty if there is none. */
    Optional<String> submission(String key, String lab) {
        return Optional.ofNullable(submissions.get(key).get(lab));
    }

    /**
     * The rows that the rules mean by {@code who}: a submission, a student or a team.
     *
     * @throws IllegalArgumentException if there are none
     */
    List<String> named(String who) {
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
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("the rules contain the "
                    + (index.isPresent() ? "student " : "submission ")
                    + who + ", " + (index.isPresent() ? "who is not in the roster" : "which does not exist")
                    + index.map(each -> each.suggestion(who)).orElseGet(() -> Names.suggestion(who, keys().stream())));
        }
        return keys;
    }
}

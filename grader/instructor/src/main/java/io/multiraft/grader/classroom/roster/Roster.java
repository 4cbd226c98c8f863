// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import io.multiraft.grader.classroom.submission.FileNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The class list, as it is stored in the results folder.
 *
 * @param header the titles of the columns
 * @param pointsPossible the row of this name in a gradebook of Canvas; empty if there is none
 * @param teamColumn title of the column with the teams; empty if students work alone
 */
public record Roster(List<String> header, List<String> pointsPossible, String teamColumn, List<Student> students) {
    /** The team of {@code student}; empty if the student works alone. */
    public Optional<String> teamOf(Student student) {
        return teamColumn.isEmpty()
                ? Optional.empty()
                : Optional.of(student.cells().get(header.indexOf(teamColumn)))
                        .filter(team ->
                                !team.matches("(?i)[-–—/?\\s]*|0|n/?a|none|no (team|group)|alone|solo|individual"
                                        + "|tb[ad]|unassigned|default group|无|未分组|个人|单人|待定"));
    }

    /** The students by their keys. */
    public Map<String, Student> byKey() {
        return students.stream().collect(Collectors.toMap(Student::key, student -> student, (first, last) -> last));
    }

    /** The members of each team. */
    public Map<String, List<Student>> teams() {
        Map<String, List<Student>> teams = new LinkedHashMap<>();
        students.forEach(student -> teamOf(student)
                .ifPresent(team ->
                        teams.computeIfAbsent(team, name -> new ArrayList<>()).add(student)));
        return teams;
    }

    /** Whether this list was exported from Canvas, so that it contains the numbers in the names of Canvas's files. */
    public boolean comesFromCanvas() {
        return header.contains("ID")
                && header.contains("Section")
                && (header.contains("Student") || header.contains("LastName"));
    }

    /**
     * The same list with the teams in the column {@code title}, or without teams if this is {@code none}.
     *
     * @throws IllegalArgumentException if there is no such column
     */
    public Roster withTeams(String title) {
        String column = title.equals("none")
                ? ""
                : header.stream()
                        .filter(title::equalsIgnoreCase)
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("the roster has no column " + title
                                + "; --teams needs none, or one of: " + String.join(", ", header)));
        return new Roster(header, pointsPossible, column, students);
    }

    /**
     * This list as the successor of {@code earlier}: each student who is on both lists keeps the key under which the
     * results are stored, even if the lists have different columns. The choice of the teams' column is kept, too.
     */
    public Roster replacing(Roster earlier) {
        Map<Student, String> keys = earlierKeys(earlier, Student::accounts, true);
        if (keys.isEmpty()) {
            keys = earlierKeys(earlier, Student::names, false);
        }
        Set<String> used = new HashSet<>();
        earlier.students.forEach(student -> used.add(student.key().toLowerCase(Locale.ROOT)));
        List<Student> renamed = new ArrayList<>();
        for (Student student : students) {
            renamed.add(student.withKey(
                    keys.containsKey(student) ? keys.get(student) : FileNames.unused(student.key(), used)));
        }
        boolean keepsTeams = header.contains(earlier.teamColumn) && !earlier.teamColumn.isEmpty();
        boolean keepsNoTeams = earlier.teamColumn.isEmpty() && earlier.header.contains(teamColumn);
        return new Roster(
                header, pointsPossible, keepsTeams || keepsNoTeams ? earlier.teamColumn : teamColumn, renamed);
    }

    /** The earlier key of each student who shares {@code values} with exactly one student of {@code earlier}. */
    private Map<Student, String> earlierKeys(
            Roster earlier, Function<Student, List<String>> values, boolean areAccounts) {
        Function<String, String> comparable = value -> areAccounts
                ? Words.of(value).joined().replaceFirst("^0+", "")
                : Words.of(value).words().stream().sorted().collect(Collectors.joining(" "));
        Map<String, Set<String>> keysByValue = new HashMap<>();
        for (Student student : earlier.students) {
            values.apply(student).stream()
                    .map(comparable)
                    .forEach(value -> keysByValue
                            .computeIfAbsent(value, any -> new HashSet<>())
                            .add(student.key()));
        }
        Map<String, List<Student>> claims = new HashMap<>();
        for (Student student : students) {
            Set<String> found = values.apply(student).stream()
                    .map(value -> keysByValue.getOrDefault(comparable.apply(value), Set.of()))
                    .filter(keys -> keys.size() == 1)
                    .flatMap(Set::stream)
                    .collect(Collectors.toSet());
            if (found.size() == 1 || found.contains(student.key())) {
                claims.computeIfAbsent(
                                found.size() == 1 ? found.iterator().next() : student.key(), any -> new ArrayList<>())
                        .add(student);
            }
        }
        Map<Student, String> keys = new HashMap<>();
        claims.forEach((key, claimants) -> claimants.stream()
                .filter(student -> claimants.size() == 1 || student.key().equals(key))
                .forEach(student -> keys.put(student, key)));
        return keys;
    }
}

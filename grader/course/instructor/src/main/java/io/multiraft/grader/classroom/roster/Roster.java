// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.multiraft.grader.submission.FileNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The class list, as it is stored in the results folder.
 *
 * @param header the titles of the columns
 * @param pointsPossible the row of this name in a gradebook of Canvas; empty if there is none
 * @param teamColumn title of the column with the teams; empty if students work alone
 * @param namedColumns what the instructor has said that columns contain, for example {@code id}, by their titles
 */
public record Roster(
        List<String> header,
        List<String> pointsPossible,
        String teamColumn,
        List<Student> students,
        Map<String, String> namedColumns) {
    private static final Set<String> CANVAS_TITLES = Set.of(
            "Student",
            "LastName",
            "FirstName",
            "ID",
            "SIS User ID",
            "SIS Login ID",
            "Integration ID",
            "Root Account",
            "Section");

    private static final String NO_TEAM = "(?i)[-–—/?\\s]*|0|n/?a|none|no (team|group)|alone|solo|individual"
            + "|tb[ad]|unassigned|default group|无|未分组|个人|单人|待定";

    /** In the format without named columns, the column of the teams may be one with the scores of an assignment. */
    public Roster {
        if (namedColumns == null && Column.isAssignmentOfCanvas(teamColumn, header)) {
            teamColumn = "";
        }
        namedColumns = new TreeMap<>(Objects.requireNonNullElse(namedColumns, Map.of()));
    }

    private Optional<String> teamCell(Student student) {
        return Optional.of(cell(student, teamColumn)).filter(team -> !teamColumn.isEmpty() && !team.matches(NO_TEAM));
    }

    /** The cell of {@code student} in the column {@code title}; empty if there is no such column. */
    public String cell(Student student, String title) {
        return header.contains(title) ? student.cells().get(header.indexOf(title)) : "";
    }

    private Roster with(List<Student> others) {
        return new Roster(header, pointsPossible, teamColumn, others, namedColumns);
    }

    /** The students by their keys. */
    public Map<String, Student> byKey() {
        return students.stream().collect(Collectors.toMap(Student::key, student -> student, (first, last) -> last));
    }

    /** The members of each team. Case and spaces make no other team; the first spelling is its name. */
    public Map<String, List<Student>> teams() {
        Map<String, String> names = new HashMap<>();
        Map<String, List<Student>> teams = new LinkedHashMap<>();
        students.forEach(student -> teamCell(student)
                .map(team -> names.computeIfAbsent(Words.plain(team).replace(" ", ""), any -> team))
                .ifPresent(team ->
                        teams.computeIfAbsent(team, name -> new ArrayList<>()).add(student)));
        return teams;
    }

    /** The name of each student's team, by the student's key. Those who work alone have no entry. */
    public Map<String, String> teamsByKey() {
        Map<String, String> byKey = new HashMap<>();
        teams().forEach((team, members) -> members.forEach(member -> byKey.put(member.key(), team)));
        return byKey;
    }

    /** The layout of this list if it is a grading worksheet of Moodle. */
    public Optional<MoodleWorksheet> worksheet() {
        return MoodleWorksheet.of(header, rows());
    }

    /** The cells of all students. */
    public List<List<String>> rows() {
        return students.stream().map(Student::cells).toList();
    }

    /** The indexes of the columns that tell who a student is. */
    public List<Integer> identifyingColumns() {
        List<Column> kinds = Column.allOf(header, rows(), namedColumns);
        return IntStream.range(0, header.size())
                .filter(i -> comesFromCanvas()
                        ? CANVAS_TITLES.contains(header.get(i))
                        : kinds.get(i).identifies())
                .boxed()
                .toList();
    }

    /** Whether a platform has marked the column with this title as one with grades. */
    public boolean hasGradesIn(String title) {
        return Column.isAssignmentOfCanvas(title, header)
                || Column.GRADE_TITLE.matcher(title).matches();
    }

    /** When each student has last handed in, in ISO 8601, by key; as far as this list says so. */
    public Map<String, String> timesOfSubmission() {
        int named = Column.allOf(header, rows(), namedColumns).indexOf(Column.TIME);
        int column =
                named >= 0 ? named : worksheet().map(MoodleWorksheet::submitted).orElse(-1);
        Map<String, String> times = new HashMap<>();
        if (column >= 0) {
            students.forEach(student ->
                    WrittenTime.parse(student.cells().get(column)).ifPresent(time -> times.put(student.key(), time)));
        }
        return times;
    }

    /** Whether this list was exported from Canvas, so that it contains the numbers in the names of Canvas's files. */
    public boolean comesFromCanvas() {
        return header.contains("ID")
                && header.contains("Section")
                && (header.contains("Student") || header.contains("LastName"));
    }

    /** Whether it comes from Canvas, or at least has its row "Points Possible". */
    public boolean hasFormOfCanvas() {
        return comesFromCanvas() || !pointsPossible.isEmpty();
    }

    /**
     * The same list with the teams in the column {@code title}, or without teams if this is {@code none}.
     *
     * @throws IllegalArgumentException if there is no such column
     */
    public Roster withTeams(String title) {
        String column = title.equals("none") ? "" : Iterables.find(header, title::equalsIgnoreCase, null);
        if (column == null) {
            throw new IllegalArgumentException("the roster has no column " + title + "; --teams needs none, or one of: "
                    + String.join(", ", header));
        }
        return new Roster(header, pointsPossible, column, students, namedColumns);
    }

    /** The same list with the teams of {@code other}. */
    public Roster withTeamsOf(Roster other) {
        if (other.teamColumn.isEmpty()) {
            return withTeams("none");
        }
        int column = header.contains(other.teamColumn) ? header.indexOf(other.teamColumn) : header.size();
        Map<String, String> teams = other.teamsByKey();
        List<Student> all = students.stream()
                .map(student -> student.withCell(column, teams.getOrDefault(student.key(), "")))
                .toList();
        List<String> maxima = pointsPossible.isEmpty() ? pointsPossible : withCell(pointsPossible, column, "");
        return new Roster(withCell(header, column, other.teamColumn), maxima, other.teamColumn, all, namedColumns);
    }

    /** This list and those of {@code earlier} who have left the class, but whose upload still counts for a partner. */
    public Roster withFormerMembers(Roster earlier, Set<String> uploaders) {
        Map<String, String> teams = teamsByKey();
        Set<String> listed = byKey().keySet();
        Map<String, Student> everybody = including(earlier).byKey();
        List<Student> all = new ArrayList<>(students);
        earlier.teams()
                .forEach((team, members) -> members.stream()
                        .filter(member -> !listed.contains(member.key()) && uploaders.contains(member.key()))
                        .filter(member -> members.stream().anyMatch(partner -> team.equals(teams.get(partner.key()))))
                        .map(member -> everybody.get(member.key()))
                        .forEach(member -> all.add(member.withCell(header.indexOf(teamColumn), team))));
        return with(all);
    }

    /** A row with another {@code value} in {@code column}. A row that is too short gets empty cells. */
    static List<String> withCell(List<String> cells, int column, String value) {
        return IntStream.range(0, Math.max(cells.size(), column + 1))
                .mapToObj(i -> i == column ? value : Iterables.get(cells, i, ""))
                .toList();
    }

    /** This list without the students with these keys. */
    public Roster without(Set<String> keys) {
        return with(students.stream()
                .filter(student -> !keys.contains(student.key()))
                .toList());
    }

    /** This list and the students that only {@code other} has. These bring no team, grade or number of Moodle. */
    public Roster including(Roster other) {
        Set<Integer> copied = new HashSet<>(other.identifyingColumns());
        other.worksheet().ifPresent(worksheet -> copied.remove(0));
        return adding(other, copied::contains);
    }

    /** The same for another section of the class, whose students bring all their cells. */
    public Roster withSection(Roster other) {
        return adding(other, column -> true);
    }

    private Roster adding(Roster other, IntPredicate isCopied) {
        List<Student> all = new ArrayList<>(students);
        for (Student student : other.without(byKey().keySet()).students) {
            all.add(student.withCells(cellsFrom(other, student.cells(), isCopied)));
        }
        return with(all);
    }

    /** A {@code row} of {@code other}, in the columns of this list. */
    private List<String> cellsFrom(Roster other, List<String> row, IntPredicate isCopied) {
        return header.stream()
                .map(other.header::indexOf)
                .map(i -> i >= 0 && isCopied.test(i) ? row.get(i) : "")
                .toList();
    }

    /** The same students and teams, with the cells of a newer {@code export} from the platform. */
    public Roster updatedBy(Roster export) {
        return export.without(Sets.difference(export.byKey().keySet(), byKey().keySet()))
                .withSection(this)
                .withTeamsOf(this);
    }

    /**
     * This list as the successor of {@code earlier}: each student who is on both lists keeps the key under which the
     * results are stored, even if the lists have different columns. The choice of the teams' column is kept, too,
     * and so are Canvas's maxima if their row was deleted.
     */
    public Roster replacing(Roster earlier) {
        Map<Student, String> keys = earlierKeys(earlier, Student::lastingAccounts, true);
        if (keys.isEmpty()) {
            keys.putAll(earlierKeys(earlier, Student::names, false));
        }
        Map<String, Student> known = earlier.byKey();
        Set<String> claimed = new HashSet<>(keys.values());
        for (Student student : students) { // namesakes, and logins that differ only in punctuation
            Student same = known.get(student.key());
            if (same != null && same.names().equals(student.names()) && claimed.add(student.key())) {
                keys.putIfAbsent(student, student.key());
            }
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
        List<String> maxima = pointsPossible.isEmpty() && comesFromCanvas() && !earlier.pointsPossible.isEmpty()
                ? cellsFrom(earlier, earlier.pointsPossible, column -> true)
                : pointsPossible;
        return new Roster(
                header, maxima, keepsTeams || keepsNoTeams ? earlier.teamColumn : teamColumn, renamed, namedColumns);
    }

    /** The earlier key of each student who shares {@code values} with exactly one student of {@code earlier}. */
    private Map<Student, String> earlierKeys(
            Roster earlier, Function<Student, List<String>> values, boolean areAccounts) {
        Function<String, String> comparable = value -> areAccounts
                ? Words.of(value).joined().replaceFirst("^0+", "")
                : Words.of(value).words().stream().sorted().collect(Collectors.joining(" "));
        SetMultimap<String, String> keysByValue = HashMultimap.create();
        for (Student student : earlier.students) {
            values.apply(student).forEach(value -> keysByValue.put(comparable.apply(value), student.key()));
        }
        ListMultimap<String, Student> claims = ArrayListMultimap.create();
        for (Student student : students) {
            Set<String> found = values.apply(student).stream()
                    .map(comparable.andThen(keysByValue::get))
                    .filter(keys -> keys.size() == 1)
                    .flatMap(Set::stream)
                    .collect(Collectors.toSet());
            if (found.size() == 1 || found.contains(student.key())) {
                claims.put(found.size() == 1 ? found.iterator().next() : student.key(), student);
            }
        }
        Map<Student, String> keys = new HashMap<>();
        claims.forEach((key, student) -> {
            if (claims.get(key).size() == 1 || student.key().equals(key)) {
                keys.put(student, key);
            }
        });
        return keys;
    }
}

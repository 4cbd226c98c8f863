// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.classroom.table.Numbers;
import io.multiraft.grader.classroom.table.Standing;
import io.multiraft.grader.files.Json;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** What the students and the platform of a {@link RandomSemester} have got, and which changes the instructor has allowed since. */
final class ReturnedSemester {
    /** {@code code} is null if nothing was handed in. */
    private record Returned(String cell, double percent, String code) {}

    private static final double KEPT_BY_PLATFORM = 0.8;

    private final Instructor you;
    private final Random random;
    private final List<String> log;
    private final Map<String, Returned> returned = new HashMap<>();
    private final Set<String> allowed = new HashSet<>();

    /** The cells of the platform, by assignment and student. */
    private final Table<String, String, String> platform = HashBasedTable.create();

    /** Those of the cells that a person has entered. */
    private final Set<String> foreign = new HashSet<>();

    /** Those from which the platform has deducted. */
    private final Set<String> reduced = new HashSet<>();

    private int exports;

    ReturnedSemester(Instructor you, Random random, List<String> log) {
        this.you = you;
        this.random = random;
        this.log = log;
    }

    /** Notes that the instructor has consented to a change of this grade, or has corrected it. */
    void allow(String student, String lab) {
        allowed.add(student + ", " + lab);
    }

    /** Each grade that differs from the returned one is named in {@code output}, with both numbers. */
    void assertChangesAreNamed(String output) {
        for (Row row : you.table().rows()) {
            row.standings().forEach((lab, standing) -> {
                String who = row.name() + ", " + lab;
                String now = standing.computed().isOpen()
                        ? "open"
                        : standing.computed().text();
                if (returned.containsKey(who)
                        && !allowed.contains(who)
                        && !returned.get(who).cell().equals(now)) {
                    String change = Pattern.quote(who + ": " + returned.get(who).cell() + " -> " + now + " (");
                    String stillOpen = lab + " is open for .*" + row.name() + " \\(held at "
                            + returned.get(who).cell();
                    assertThat(output)
                            .as("%s", log)
                            .containsPattern(standing.isHeld() && now.equals("open") ? stillOpen : change);
                }
            });
        }
    }

    /** Writes the exports and the gradebooks. No grade has fallen or changed through other code, unless that was allowed. */
    void returnGrades() {
        you.run("export --format gradescope --to exports");
        GradeTable table = you.table();
        for (String lab : table.labs()) {
            table.rows().forEach(row -> checkReturned(row, lab));
            writeGradebook(table, lab);
        }
    }

    private void checkReturned(Row row, String lab) {
        String who = row.name() + ", " + lab;
        LabGrade grade = row.grades().get(lab);
        Choice choice = row.choices().get(lab);
        Path export = you.path("exports/" + lab + "/" + row.name() + ".json");
        if (grade.isOpen() || (choice == null && !grade.isSet())) {
            assertThat(export).as("%s", log).doesNotExist();
        } else {
            assertThat(Numbers.text(
                            Json.read(export, JsonNode.class).get("score").asDouble()))
                    .as("%s", log)
                    .isEqualTo(grade.text());
        }
        Returned now = new Returned(
                grade.text(),
                Double.parseDouble(grade.percent().orElse("-1")),
                choice == null ? null : choice.attempt().code());
        Returned old = returned.get(who);
        if (old != null && old.code() != null && !allowed.contains(who) && !grade.isSet()) {
            assertThat(now.percent()).as("%s after %s", who, log).isGreaterThanOrEqualTo(old.percent());
            assertThat(now.percent() == old.percent() || old.code().equals(now.code()))
                    .as("%s after %s", who, log)
                    .isTrue();
        }
        if (!grade.isOpen()) {
            returned.put(who, now);
            allowed.remove(who);
        }
    }

    /** A person enters a grade on the platform now and then. Each gradebook is imported, and has only the cells that are to change. */
    private void writeGradebook(GradeTable table, String lab) {
        String edited = SemesterModel.id(random.nextInt(2 * SemesterModel.STUDENTS));
        if (table.names().contains(edited)) {
            platform.put(lab, edited, "0.0" + ++exports + "1");
            foreign.add(edited + ", " + lab);
        }
        String named = SemesterModel.id(random.nextInt(SemesterModel.STUDENTS));
        you.write(
                "export.csv",
                "ID," + lab,
                table.rows().stream()
                        .map(row -> row.name() + "," + platform.row(lab).getOrDefault(row.name(), ""))
                        .collect(Collectors.joining("\n")));
        // naming a student would also accept a held change or a late commit
        boolean isNamed = table.rows().stream()
                .flatMap(row -> row.standings().values().stream())
                .map(Standing::proposal)
                .noneMatch(Optional::isPresent);
        String command = "table --gradebook book.csv --roster export.csv --lab " + lab
                + (isNamed ? " --accept-changes=" + named : "");
        you.run(command);
        List<String> book = you.lines("book.csv");
        you.run(command);
        assertThat(you.lines("book.csv")).as("the same export after %s", log).isEqualTo(book);

        table.rows()
                .forEach(row -> importRow(book, row, lab, isNamed && row.name().equals(named)));
    }

    /** The platform deducts from each cell that it imports for its late student, as Canvas does. */
    private void importRow(List<String> book, Row row, String lab, boolean isNamed) {
        String who = row.name() + ", " + lab;
        LabGrade grade = row.grade(lab);
        String old = platform.row(lab).getOrDefault(row.name(), "");
        List<String> lines =
                book.stream().filter(line -> line.startsWith(row.name() + ",")).toList();
        boolean isLeftAlone = grade.isOpen() || (foreign.contains(who) && !isNamed);
        List<String> change =
                isLeftAlone || old.equals(grade.text()) ? List.of() : List.of(row.name() + "," + grade.text());
        // a reduced cell looks like one that a person has entered, so it may stay
        assertThat(lines)
                .as("%s after %s", who, log)
                .isIn(change, reduced.contains(who) && !isNamed ? List.of() : change);
        if (!isLeftAlone) {
            foreign.remove(who);
        }
        if (!lines.isEmpty()) {
            boolean deducts = row.name().equals(SemesterModel.id(SemesterModel.WITHOUT_TIMES)) && grade.points() > 0;
            platform.put(lab, row.name(), deducts ? Numbers.text(grade.points() * KEPT_BY_PLATFORM) : grade.text());
            reduced.remove(who);
            if (deducts) {
                reduced.add(who);
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Lists;
import com.google.common.collect.Table;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * A semester in which the course file, the seed, the submissions and the marks change at random. After each command, the
 * table equals that of a fresh grading, or it names what is outdated. The instructor saves each download under the same name,
 * so it holds the uploads of either assignment when a printed command is followed.
 */
final class ChangingSemester {
    private static final List<String> NAMES = List.of("first", "second");
    private static final List<String> STUDENTS = List.of("1001", "1002");
    private static final String DOWNLOAD = "submissions";
    private static final List<String> STEPS = List.of("'1A'", "'1B'", "'1C'", "'1D'");

    private enum Action {
        CHANGE_COURSE,
        CHANGE_SEED,
        HAND_IN,
        ENTER_MARKS,
        GRADE_AGAIN,
        REPLACE_DOWNLOAD,
        FOLLOW_PRINTED_COMMANDS
    }

    private final Instructor you;
    private final Random random;
    private final List<String> log = new ArrayList<>();
    private final Map<String, Integer> seeds = new HashMap<>();

    /** The assignments that were graded with today's course file. */
    private final Set<String> current = new HashSet<>();

    /** The rows of each assignment's sheet, by student. */
    private final Table<String, String, String> marks = HashBasedTable.create();

    /** The assignments in which the code or the seed of a student with marks has changed. */
    private final Set<String> withOldMarks = new HashSet<>();

    private int uploads;

    ChangingSemester(Path folder, long seed) {
        you = new Instructor(folder);
        you.earnsPercentage = true;
        random = new Random(seed);
        you.write("roster.csv", "ID", String.join("\n", STUDENTS));
        changeCourse();
        for (String lab : NAMES) {
            seeds.put(lab, 1);
            STUDENTS.forEach(student -> upload(lab, student));
            gradeDownload(lab);
        }
        current.addAll(NAMES);
    }

    void step() {
        String lab = NAMES.get(random.nextInt(NAMES.size()));
        String student = STUDENTS.get(random.nextInt(STUDENTS.size()));
        Action action = Action.values()[random.nextInt(Action.values().length)];
        log.add(action + " " + lab + " " + student);
        switch (action) {
            case CHANGE_COURSE -> changeCourse();
            case CHANGE_SEED -> changeSeed(lab);
            case HAND_IN -> you.run("grade " + lab + " " + upload(lab, student) + " --accept-changes");
            case ENTER_MARKS -> marks.row(lab).putIfAbsent(student, student + ",2,1," + random.nextInt(3));
            case GRADE_AGAIN -> gradeAgain(lab);
            case REPLACE_DOWNLOAD -> replaceDownload(lab);
            case FOLLOW_PRINTED_COMMANDS -> followPrintedCommands();
        }
        check();
    }

    /** Changes the course once more, and does what the notes ask for. Then no result may be outdated. */
    void end() {
        log.add("end");
        replaceDownload(NAMES.get(1));
        changeCourse();
        followPrintedCommands();
        check();
    }

    private void followPrintedCommands() {
        you.followCommandsIn(you.run("table"));
        current.addAll(NAMES);
    }

    /** Saves the download of {@code lab} over the last one, and names it for the other assignment by mistake. */
    private void replaceDownload(String lab) {
        saveDownload(lab);
        you.run(2, "grade " + NAMES.get(1 - NAMES.indexOf(lab)) + " " + DOWNLOAD + " --change-settings");
    }

    private void saveDownload(String lab) {
        FileAccess.deleteFolder(you.path(DOWNLOAD));
        FileAccess.writeAll(you.path(DOWNLOAD), FileAccess.readAll(you.path("all-" + lab)));
    }

    private void gradeDownload(String lab) {
        saveDownload(lab);
        gradeAll(lab, DOWNLOAD, "results");
    }

    /** Divides the steps anew. Those from a random one on are a bonus. */
    private void changeCourse() {
        int border = 1 + random.nextInt(STEPS.size() - 1);
        int required = 1 + random.nextInt(STEPS.size());
        you.course(
                assignment("first", 0, border, required),
                assignment("second", border, STEPS.size(), required),
                "[points]",
                "1A = " + (30 + 10 * random.nextInt(2)),
                "1D = " + (30 + 10 * random.nextInt(2)));
        current.clear();
    }

    private static String assignment(String name, int from, int to, int required) {
        int firstBonus = Math.max(from, Math.min(to, required));
        return "[[assignments]]\nname = '" + name + "'\nsteps = " + STEPS.subList(from, firstBonus) + "\nbonus = "
                + STEPS.subList(firstBonus, to);
    }

    private void changeSeed(String lab) {
        seeds.merge(lab, 5, Integer::sum);
        gradeAgain(lab);
        if (marks.containsRow(lab)) {
            withOldMarks.add(lab);
        }
    }

    /** Adds new code to the download with all uploads, and returns a download that has only this code. */
    private String upload(String lab, String student) {
        uploads++;
        String file = "/L_" + student + "_attempt_2027-03-01-10-" + (10 + uploads) + "-00_" + lab + "-submission.zip";
        you.put(lab, "all-" + lab + file, 100 - 3 * uploads, 0);
        you.put(lab, "late" + uploads + file, 100 - 3 * uploads, 0);
        if (marks.contains(lab, student)) {
            withOldMarks.add(lab);
        }
        return "late" + uploads;
    }

    private void gradeAgain(String lab) {
        if (random.nextBoolean()) {
            gradeDownload(lab);
        } else {
            you.run("grade " + lab + " --change-settings --seed " + seeds.get(lab));
        }
        current.add(lab);
    }

    private void gradeAll(String lab, String download, String results) {
        you.run("grade " + lab + " " + download + " --roster roster.csv --change-settings --seed " + seeds.get(lab)
                + " --results " + results);
    }

    private GradeTable tableWithMarks(String results) {
        you.write(results + "/class.toml", "weights = { first = 3, second = 2, first-hunt = 1 }");
        marks.rowMap()
                .forEach((lab, rows) -> you.write(
                        results + "/" + lab + "/hunt/monday.csv",
                        "student,finds,explains,repairs",
                        String.join("\n", rows.values())));
        return you.table(results);
    }

    private void check() {
        String folder = "fresh" + log.size();
        NAMES.forEach(lab -> gradeAll(lab, "all-" + lab, folder));
        GradeTable fresh = tableWithMarks(folder);
        GradeTable table = tableWithMarks("results");
        String output = you.run("table");
        String context = log + "\n" + output;
        String explanations = you.run("explain 1001") + you.run("explain 1002");

        assertThat(table.columns()).as(context).contains("first-hunt").isEqualTo(fresh.columns());
        for (String column : table.columns()) {
            if (output.contains("results of " + column + " are outdated")) {
                assertThat(current).as(context).doesNotContain(column);
            } else {
                assertThat(cells(table, column)).as(context).isEqualTo(cells(fresh, column));
            }
        }
        if (!output.contains("are outdated")) {
            assertThat(Lists.transform(table.rows(), GradeTable.Row::totalText))
                    .as(context)
                    .isEqualTo(Lists.transform(fresh.rows(), GradeTable.Row::totalText));
        }
        for (String lab : NAMES) {
            assertThat(explanations.contains(lab + "-hunt: the marks of"))
                    .as(context)
                    .isEqualTo(withOldMarks.contains(lab));
        }
        for (GradeTable.Row row : table.rows()) {
            assertThat(countedSteps(table, row)).as(context).doesNotHaveDuplicates();
        }
    }

    private static List<String> cells(GradeTable table, String column) {
        return table.rows().stream()
                .map(row -> row.grades().get(column))
                .map(grade -> grade.text() + "/" + grade.max())
                .toList();
    }

    private static List<String> countedSteps(GradeTable table, GradeTable.Row row) {
        List<String> steps = new ArrayList<>();
        for (String lab : NAMES) {
            LabGrade grade = row.grades().get(lab);
            if (!grade.isOpen()) {
                steps.addAll(table.semester()
                        .lab(lab)
                        .store()
                        .scoringOf(grade.result())
                        .parts()
                        .keySet());
            }
        }
        return steps;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.Numbers;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.testing.RandomCourse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Enters random commands. After each of them, the table, the gradebook and the exports must have the grades of a {@link
 * SemesterModel}, which knows which grades are open, and which ones the instructor has set. Unless it is asked to, a command
 * must change no existing grade, and no result beneath a correction in points.
 */
final class RandomSemester {
    private static final String ACCEPT = " --accept-changes";
    private static final int KINDS_OF_STEPS = 13;

    private final Instructor you;
    private final Random random;
    private final SemesterModel model;

    private final Map<String, Integer> maxima;
    private final Map<String, Integer> bonuses = new HashMap<>();

    /** The two assignments that are graded, the earlier one first. */
    private final List<String> names;

    private final Map<String, List<SemesterModel.Upload>> downloads = new HashMap<>();
    private final List<Integer> unusedCode =
            new ArrayList<>(IntStream.rangeClosed(0, 100).boxed().toList());
    private final List<Integer> unusedKinds = new ArrayList<>();
    private final List<String> log = new ArrayList<>();

    /** The last grades that the instructor was told. */
    private final Map<String, String> told = new HashMap<>();

    /** The grades of which the instructor was last told that they have become open. */
    private final Set<String> toldOpen = new HashSet<>();

    RandomSemester(Path folder, long seed) {
        you = new Instructor(folder);
        random = new Random(seed);
        Collections.shuffle(unusedCode, random);
        maxima = random.nextInt(4) == 0 ? ImmutableMap.of("lab3", 100, "lab4", 100) : drawCourse();
        names = new ArrayList<>(maxima.keySet());
        while (names.size() > 2) {
            names.remove(random.nextInt(names.size()));
        }
        model = new SemesterModel(names);
        writeRules("");
    }

    /** Writes the rules of the model, and {@code oneMore} correction. */
    private void writeRules(String oneMore) {
        List<String> lines = new ArrayList<>(List.of(
                "deadlines = { %s = '2027-03-01 UTC', %s = '2027-03-01 UTC' }".formatted(names.get(0), names.get(1)),
                "late = { percent-per-day = 10, free-days = 1, max-days = 3 }"));
        StringBuilder corrections = new StringBuilder(oneMore);
        model.labs.forEach((name, lab) -> {
            if (lab.enteredDays != null) {
                lines.add("days-late." + name + "." + SemesterModel.id(SemesterModel.WITHOUT_TIMES) + " = "
                        + lab.enteredDays);
            }
            lab.percents.forEach(
                    (student, percent) -> corrections.append(correction(name, student, "percent = " + percent)));
        });
        you.rules(String.join("\n", lines), "corrections = [" + corrections + "]");
    }

    private static String correction(String lab, int student, String amount) {
        return "{ student = " + SemesterModel.id(student) + ", assignment = '" + lab + "', " + amount
                + ", why = 'appeal' },";
    }

    private Map<String, Integer> drawCourse() {
        List<RandomCourse> courses = RandomCourse.all();
        RandomCourse course = courses.get(random.nextInt(courses.size()));
        you.course(course.file());
        bonuses.putAll(course.bonuses());
        return course.maxima();
    }

    /** Ends the semester: completes the gradings, and compares the maxima of the results with those of the course. */
    void end() {
        for (String lab : names) {
            complete(lab, grade(lab));
            model.labs.get(lab).enteredDays = 1;
            changeRules();
        }
        assertThat(model.cells()).doesNotContainValue("");
        you.run("export --format prairielearn");
        for (String lab : names) {
            assertThat(you.table().rows())
                    .allSatisfy(row -> assertThat(row.grades().get(lab).max()).isEqualTo((long) maxima.get(lab)));
            assertThat(you.files("results/exports/prairielearn/" + lab).values())
                    .isNotEmpty()
                    .allSatisfy(export -> assertThat(export).contains(" of " + maxima.get(lab) + " points"));
        }
    }

    /** Installs a stricter grader, and grades a known download of each assignment again. No stored grade may change. */
    void updateGrader() {
        for (String lab : List.copyOf(model.labs.keySet())) {
            gradeKnownDownload(lab); // fills the gaps, which hold free days
        }
        Map<String, String> before = model.cells();
        installGrader();
        for (String lab : List.copyOf(model.labs.keySet())) {
            assertThat(gradeKnownDownload(lab))
                    .as("%s", log)
                    .contains("Another version of the grader")
                    .doesNotContain("changed grades");
        }
        assertThat(model.cells()).as("%s", log).isEqualTo(before);
    }

    /** Installs a stricter grader at any moment, also between an interrupted grading and its end. */
    private void installGrader() {
        you.strictness += 3;
        log.add("update of the grader");
    }

    private String gradeKnownDownload(String lab) {
        String download = Collections.min(Sets.filter(downloads.keySet(), name -> name.matches(lab + "-\\d")));
        model.labs.get(lab).useGrader(you.strictness, false);
        return complete(lab, "grade " + lab + " " + download + ACCEPT);
    }

    void step() {
        if (random.nextInt(8) == 0) {
            installGrader();
        }
        String lab = names.get(random.nextInt(2));
        String other = "results/" + names.get(1 - names.indexOf(lab));
        Map<String, String> untouched = withoutReports(other);
        int kind = model.labs.containsKey(lab) ? nextKind() : random.nextInt(4);
        switch (kind) {
            case 0, 1 -> complete(lab, grade(lab));
            case 2 -> complete(lab, grade(lab) + " --part " + (1 + random.nextInt(2)) + "/2");
            case 3 -> interrupt(lab);
            case 4 -> merge(lab);
            case 5, 6 -> regrade(lab);
            case 7, 8, 9 -> gradeUnasked(lab);
            case 10 -> gradeOnSlowMachine(lab);
            case 11 -> decide(lab);
            default -> correctInPoints(lab);
        }
        assertThat(withoutReports(other)).as("the other lab after %s", log).isEqualTo(untouched);
    }

    /** All kinds of steps occur in a random order before any occurs again, so that a short semester has each of them. */
    private int nextKind() {
        if (unusedKinds.isEmpty()) {
            IntStream.range(0, KINDS_OF_STEPS).forEach(unusedKinds::add);
        }
        return unusedKinds.remove(random.nextInt(unusedKinds.size()));
    }

    /** Free days can change the grade of a later lab, but not its facts. */
    private Map<String, String> withoutReports(String folder) {
        return Maps.filterKeys(you.files(folder), name -> !name.equals("unreported.json"));
    }

    private String grade(String name) {
        return grade(name, /* mayChangeSettings= */ true) + ACCEPT;
    }

    private String grade(String name, boolean mayChangeSettings) {
        SemesterModel.Lab lab = model.labs.computeIfAbsent(name, any -> new SemesterModel.Lab());
        lab.outOf = maxima.get(name) > 0 ? maxima.get(name) : bonuses.get(name);
        String command = "grade " + name + " " + download(name);
        if (lab.teams == null || random.nextInt(3) == 0) {
            lab.teams = IntStream.range(0, SemesterModel.STUDENTS)
                    .mapToObj(student -> student == SemesterModel.WITHOUT_TIMES ? 3 : random.nextInt(3))
                    .toList();
            writeRoster(lab);
            command += " --roster roster.csv --teams Team";
        }
        if (lab.seed == 0 || (mayChangeSettings && random.nextInt(3) == 0)) {
            lab.seed = 1 + 20 * random.nextInt(3);
            command += " --change-settings --seed " + lab.seed;
        }
        lab.useGrader(you.strictness, command.contains("--change-settings"));
        return command;
    }

    /** A download and a roster change no grade of an upload until they are accepted, and then nothing is graded again. */
    private void gradeUnasked(String lab) {
        Map<String, String> before = cellsOfTable(row -> row.choices().keySet());
        before.values().removeIf(String::isEmpty);
        String command = grade(lab, /* mayChangeSettings= */ false);
        String output = run(lab, command);
        assertThat(cellsOfTable(row -> row.grades().keySet()))
                .as("%s%n%s", log, output)
                .containsAllEntriesOf(before);
        before.forEach((who, cell) -> {
            if (!cell.equals(model.cells().get(who))) {
                assertThat(output).as("%s", log).contains(who + ": " + cell + " -> ");
                assertThat(you.exitCode).isOne();
            }
        });
        you.gradingsLeft = 0;
        assertThat(enter(lab, command + ACCEPT)).doesNotContain("would change");
        you.gradingsLeft = Integer.MAX_VALUE;
        assertThat(you.exitCode).as("%s", log).isZero();
        forgetReports();
    }

    private void gradeOnSlowMachine(String lab) {
        you.failure = random.nextBoolean() ? Status.TIMED_OUT : Status.ERROR;
        enter(lab, grade(lab));
        you.failure = null;
        forgetReports();
    }

    /** Enters the late days that the platform does not tell, or sets a grade that has a result. */
    private void decide(String lab) {
        int student = random.nextInt(SemesterModel.STUDENTS);
        if (student == SemesterModel.WITHOUT_TIMES) {
            model.labs.get(lab).enteredDays = random.nextInt(4);
        } else {
            model.labs.get(lab).percents.put(student, random.nextInt(101));
        }
        changeRules();
    }

    private void changeRules() {
        log.add("change of the rules");
        writeRules("");
        assertFollowsModel("");
        forgetReports();
    }

    /** A correction in points stops each command that would replace its result. The instructor then removes it. */
    private void correctInPoints(String lab) {
        int student = random.nextInt(SemesterModel.STUDENTS);
        SemesterModel.Grade grade = model.grades(student).get(lab);
        if (grade.upload() == null
                || grade.cell().isEmpty()
                || model.labs.get(lab).percents.containsKey(student)) {
            return;
        }
        writeRules(correction(lab, student, "points = 25"));
        for (String command : List.of(
                "regrade " + SemesterModel.id(student) + " --why appeal --lab " + lab,
                "grade " + lab + " --change-settings --seed 7")) {
            assertThat(you.run(2, command)).contains("a correction in points");
        }
        changeRules();
    }

    /** Begins the reports about changed grades anew, with today's grades. */
    private void forgetReports() {
        names.forEach(
                lab -> you.path("results/" + lab + "/unreported.json").toFile().delete());
        model.cells().forEach((who, cell) -> told.put(who, cell.isEmpty() ? null : cell));
        toldOpen.clear();
    }

    private void writeRoster(SemesterModel.Lab lab) {
        you.write(
                "roster.csv",
                "ID,Team",
                IntStream.range(0, SemesterModel.STUDENTS)
                        .mapToObj(student -> SemesterModel.id(student) + ",T" + lab.teams.get(student))
                        .collect(Collectors.joining("\n")));
    }

    /** A new download or a known one, with new uploads of any age and with some of another download. */
    private String download(String lab) {
        String name = lab + "-" + random.nextInt(4);
        if (!downloads.containsKey(name)) {
            List<SemesterModel.Upload> uploads =
                    new ArrayList<>(downloads.getOrDefault(lab + "-" + random.nextInt(4), List.of()));
            uploads.removeIf(upload -> random.nextBoolean());
            for (int i = random.nextInt(3); i >= 0; i--) {
                int code = unusedCode.remove(0);
                int student = random.nextInt(SemesterModel.STUDENTS);
                int daysLate = student == SemesterModel.WITHOUT_TIMES ? 0 : random.nextInt(6);
                uploads.add(new SemesterModel.Upload(student, daysLate, code * 37 % 101, code));
            }
            uploads.forEach(upload -> you.put(
                    lab,
                    upload.student() == SemesterModel.WITHOUT_TIMES
                            ? name + "/user-" + SemesterModel.id(upload.student()) + "_LATE_"
                                    + SemesterModel.id(upload.student()) + "_" + (5000 + upload.minute()) + "_a"
                            : String.format(
                                    Locale.ROOT,
                                    "%s/L_%s_attempt_2027-03-%02d-%02d-%02d-00_a",
                                    name,
                                    SemesterModel.id(upload.student()),
                                    1 + upload.daysLate(),
                                    10 + upload.minute() / 60,
                                    upload.minute() % 60),
                    upload.code(),
                    random.nextInt(3)));
            downloads.put(name, uploads);
        }
        model.labs.get(lab).uploads.addAll(downloads.get(name));
        return name;
    }

    private void interrupt(String lab) {
        you.gradingsLeft = random.nextInt(2);
        String output = enter(lab, grade(lab));
        you.gradingsLeft = Integer.MAX_VALUE;
        if (you.exitCode == 0) {
            assertChangesAreNamed(output);
        }
        model.cells().forEach((who, cell) -> told.putIfAbsent(who, cell.isEmpty() ? null : cell));
    }

    private void regrade(String lab) {
        int student = random.nextInt(SemesterModel.STUDENTS);
        SemesterModel.Upload upload = model.grades(student).get(lab).upload();
        if (upload != null) {
            int code = unusedCode.remove(0);
            you.correct(lab, SemesterModel.id(student), code);
            model.labs.get(lab).corrections.put(upload, code);
            model.labs.get(lab).graders.put(code, you.strictness);
            complete(lab, "regrade " + SemesterModel.id(student) + " --why appeal --lab " + lab);
        }
    }

    private void merge(String lab) {
        String machine = "machine" + log.size();
        writeRoster(model.labs.get(lab));
        you.run("grade " + lab + " " + download(lab) + " --roster roster.csv --seed " + model.labs.get(lab).seed
                + " --part 1/" + (1 + random.nextInt(2)) + " --results " + machine);
        boolean hasConflict = mergeGraders(model.labs.get(lab));
        String output = complete(lab, "merge " + machine + ACCEPT);
        assertThat(output).doesNotContain("different settings");
        assertThat(output.contains("different results"))
                .as("%s%n%s", log, output)
                .isEqualTo(hasConflict);
        assertThat(you.exitCode).isEqualTo(hasConflict || output.contains("no result: ") ? 1 : 0);
    }

    /** The other machine has today's grader, whose results only fill gaps. Returns whether one contradicts a stored one. */
    private boolean mergeGraders(SemesterModel.Lab lab) {
        boolean hasConflict = false;
        for (SemesterModel.Upload upload : lab.uploads) {
            int code = lab.codeOf(upload);
            lab.graders.putIfAbsent(code, you.strictness);
            if (you.gradings.contains(List.of(code, lab.seed))) {
                if (!lab.isGraded(code)) {
                    lab.graders.put(code, you.strictness);
                }
                hasConflict |= lab.points(code, lab.graders.get(code)) != lab.points(code, you.strictness);
            }
        }
        return hasConflict;
    }

    /** Enters a command, and then repeats it. */
    private String complete(String lab, String command) {
        String output = enter(lab, command);
        assertThat(you.exitCode).as(output).isLessThan(2);
        assertChangesAreNamed(output);
        Map<String, String> files = you.files("results");
        you.enter(command);
        assertThat(you.files("results"))
                .as("after repeating the last of %s", log)
                .isEqualTo(files);
        assertThat(you.gradings).hasSize(command.startsWith("regrade") ? 1 : 0);
        you.gradings.clear();
        return output;
    }

    private String enter(String lab, String command) {
        String output = run(lab, command);
        assertFollowsModel(output);
        return output;
    }

    /** Runs a command, and tells the model what was graded. */
    private String run(String name, String command) {
        log.add(command);
        String output = you.enter(command);
        SemesterModel.Lab lab = model.labs.get(name);
        for (List<Integer> codeAndSeed : you.gradings) {
            (you.failure == null ? lab.gradings : lab.failures)
                    .add(new SemesterModel.Grading(codeAndSeed.get(0), codeAndSeed.get(1), you.strictness));
        }
        you.gradings.clear();
        return output;
    }

    private Map<String, String> cellsOfTable(Function<Row, Set<String>> labs) {
        Map<String, String> cells = new TreeMap<>();
        for (Row row : you.table().rows()) {
            labs.apply(row)
                    .forEach(lab -> cells.put(
                            row.name() + ", " + lab, row.grades().get(lab).text()));
        }
        return cells;
    }

    private void assertFollowsModel(String output) {
        assertThat(cellsOfTable(row -> row.grades().keySet()))
                .as("%s%n%s", log, output)
                .isEqualTo(model.cells());
        int exitCode = you.exitCode;
        you.run("export --format gradescope --to exports");
        for (String lab : model.labs.keySet()) {
            String notes = you.run("table --gradebook book.csv --lab " + lab);
            for (int student = 0; student < SemesterModel.STUDENTS; student++) {
                String id = SemesterModel.id(student);
                SemesterModel.Grade grade = model.grades(student).get(lab);
                boolean isSet = model.labs.get(lab).percents.containsKey(student);
                Path export = you.path("exports/" + lab + "/" + id + ".json");
                assertThat(you.lines("book.csv")).as("%s", log).contains(id + "," + grade.cell());
                if (grade.cell().isEmpty() || (grade.upload() == null && !isSet)) {
                    assertThat(export).as("%s", log).doesNotExist();
                } else {
                    assertThat(Numbers.text(Json.read(export, JsonNode.class)
                                    .get("score")
                                    .asDouble()))
                            .as("%s", log)
                            .isEqualTo(grade.cell());
                }
                if (grade.cell().isEmpty() && grade.upload() != null) {
                    assertThat(notes).as("%s", log).containsPattern(lab + " is open for [^(]*" + id);
                }
            }
        }
        you.exitCode = exitCode;
    }

    private void assertChangesAreNamed(String output) {
        model.cells().forEach((who, cell) -> {
            String old = cell.isEmpty() ? told.get(who) : told.put(who, cell);
            if (!cell.isEmpty()) {
                toldOpen.remove(who);
            }
            if (old == null || old.equals(cell) || (cell.isEmpty() && !toldOpen.add(who))) {
                assertThat(output).as("%s", log).doesNotContain(who + ": ");
            } else {
                assertThat(output)
                        .as("%s", log)
                        .contains(who + ": " + old + " -> " + (cell.isEmpty() ? "open" : cell) + " (");
            }
        });
    }
}

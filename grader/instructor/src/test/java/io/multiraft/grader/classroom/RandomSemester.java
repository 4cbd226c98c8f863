// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.testing.RandomCourse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Enters random commands, and compares the table with a {@link SemesterModel} after each of them. */
final class RandomSemester {
    private final Instructor you;
    private final Random random;
    private final SemesterModel model;

    private final Map<String, Integer> maxima;

    /** The two assignments that are graded, the earlier one first. */
    private final List<String> names;

    private final Map<String, List<SemesterModel.Upload>> downloads = new HashMap<>();
    private final List<Integer> unusedCode =
            new ArrayList<>(IntStream.rangeClosed(0, 100).boxed().toList());
    private final List<String> log = new ArrayList<>();

    /** The last grades that the instructor was told. */
    private final Map<String, String> told = new HashMap<>();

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
        you.rules(
                "deadlines = { %s = '2027-03-01 UTC', %s = '2027-03-01 UTC' }".formatted(names.get(0), names.get(1)),
                "late = { percent-per-day = 10, free-days = 1, max-days = 3 }");
    }

    private Map<String, Integer> drawCourse() {
        List<RandomCourse> courses = RandomCourse.all();
        RandomCourse course = courses.get(random.nextInt(courses.size()));
        you.course(course.file());
        return course.maxima();
    }

    /** Ends the semester: completes the gradings, and compares the maxima of the results with those of the course. */
    void end() {
        names.forEach(lab -> assertNoGaps(lab, complete(lab, grade(lab))));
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
                    .contains("another version of the grader")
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
        return complete(lab, "grade " + lab + " " + download);
    }

    void step() {
        if (random.nextInt(8) == 0) {
            installGrader();
        }
        String lab = names.get(random.nextInt(2));
        String other = "results/" + names.get(1 - names.indexOf(lab));
        Map<String, String> untouched = withoutReports(other);
        int kind = random.nextInt(model.labs.containsKey(lab) ? 7 : 4);
        switch (kind) {
            case 0, 1 -> assertNoGaps(lab, complete(lab, grade(lab)));
            case 2 -> complete(lab, grade(lab) + " --part " + (1 + random.nextInt(2)) + "/2");
            case 3 -> interrupt(lab);
            case 4 -> merge(lab);
            default -> regrade(lab);
        }
        assertThat(withoutReports(other)).as("the other lab after %s", log).isEqualTo(untouched);
    }

    /** Free days can change the grade of a later lab, but not its facts. */
    private Map<String, String> withoutReports(String folder) {
        return Maps.filterKeys(you.files(folder), name -> !name.equals("unreported.json"));
    }

    private String grade(String name) {
        SemesterModel.Lab lab = model.labs.computeIfAbsent(name, any -> new SemesterModel.Lab());
        String command = "grade " + name + " " + download(name);
        if (lab.teams == null || random.nextInt(3) == 0) {
            lab.teams = random.ints(SemesterModel.STUDENTS, 0, 3).boxed().toList();
            writeRoster(lab);
            command += " --roster roster.csv --teams Team";
        }
        if (lab.seed == 0 || random.nextInt(3) == 0) {
            lab.seed = 1 + 20 * random.nextInt(3);
            command += " --change-settings --seed " + lab.seed;
        }
        lab.useGrader(you.strictness, command.contains("--change-settings"));
        return command;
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
                uploads.add(new SemesterModel.Upload(
                        random.nextInt(SemesterModel.STUDENTS), random.nextInt(6), code * 37 % 101, code));
            }
            uploads.forEach(upload -> you.put(
                    lab,
                    String.format(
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
        String output = complete(lab, "merge " + machine);
        assertThat(output).doesNotContain("different settings");
        assertThat(output.contains("different results"))
                .as("%s%n%s", log, output)
                .isEqualTo(hasConflict);
        assertThat(you.exitCode).isEqualTo(hasConflict || model.cells().containsValue("") ? 1 : 0);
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
        log.add(command);
        String output = you.enter(command);
        for (List<Integer> codeAndSeed : you.gradings) {
            model.labs
                    .get(lab)
                    .gradings
                    .add(new SemesterModel.Grading(codeAndSeed.get(0), codeAndSeed.get(1), you.strictness));
        }
        you.gradings.clear();
        Map<String, String> cells = new TreeMap<>();
        you.table()
                .rows()
                .forEach(row ->
                        row.grades().forEach((each, grade) -> cells.put(row.name() + ", " + each, grade.text())));
        assertThat(cells).as("%s%n%s", log, output).isEqualTo(model.cells());
        return output;
    }

    private void assertNoGaps(String lab, String output) {
        assertThat(Maps.filterKeys(model.cells(), who -> who.endsWith(lab)))
                .as(output)
                .doesNotContainValue("");
    }

    private void assertChangesAreNamed(String output) {
        model.cells().forEach((who, cell) -> {
            String old = cell.isEmpty() ? told.get(who) : told.put(who, cell);
            if (old == null || old.equals(cell)) {
                assertThat(output).as("%s", log).doesNotContain(who + ": ");
            } else {
                assertThat(output)
                        .as("%s", log)
                        .contains(who + ": " + old + " -> " + (cell.isEmpty() ? "not graded yet" : cell) + " (");
            }
        });
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static io.multiraft.grader.classroom.SemesterModel.STUDENTS;
import static io.multiraft.grader.classroom.SemesterModel.WITHOUT_TIMES;
import static io.multiraft.grader.classroom.SemesterModel.WITH_GIT;
import static io.multiraft.grader.classroom.SemesterModel.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.SemesterModel.Lab;
import io.multiraft.grader.classroom.SemesterModel.Upload;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.table.GradeRecord;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.classroom.table.Standing;
import io.multiraft.grader.testing.RandomCourse;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Enters random commands, also for a {@link RandomRepository}. After each of them, the computed grades must be those of a {@link
 * SemesterModel}, or open if something is unknown. Repeating a command changes nothing, and the record of returned grades
 * changes only held ones. A {@link ReturnedSemester} checks what reaches the students and the platform.
 */
final class RandomSemester {
    private static final String ACCEPT = " --accept-changes";
    private static final int KINDS_OF_STEPS = 18;
    private static final GradeRecord NO_RECORD = new GradeRecord("none.json");

    private final Instructor you;
    private final Random random;
    private final SemesterModel model;

    private final Map<String, Integer> maxima;
    private final Map<String, Integer> bonuses = new HashMap<>();

    /** The two assignments that are graded, the earlier one first. */
    private final List<String> names;

    private final Map<String, List<Upload>> downloads = new HashMap<>();
    private final List<Integer> unusedCode =
            new ArrayList<>(IntStream.rangeClosed(0, 100).boxed().toList());
    private final List<Integer> unusedKinds = new ArrayList<>();
    private final List<String> log = new ArrayList<>();

    private final ReturnedSemester returned;

    private final RandomRepository repository;

    private boolean haveExtensionsEnded;

    RandomSemester(Path folder, long seed, boolean hasLateRule) {
        you = new Instructor(folder);
        you.earnsPercentage = true;
        random = new Random(seed);
        Collections.shuffle(unusedCode, random);
        maxima = random.nextInt(4) == 0 ? ImmutableMap.of("lab3", 100, "lab4", 100) : drawCourse();
        names = new ArrayList<>(maxima.keySet());
        while (names.size() > 2) {
            names.remove(random.nextInt(names.size()));
        }
        model = new SemesterModel(names, hasLateRule);
        repository = new RandomRepository(you, random, names, () -> unusedCode.remove(0), model.history);
        returned = new ReturnedSemester(you, random, log);
        writeRules("");
    }

    /** Writes the rules of the model, and {@code oneMore} correction. */
    private void writeRules(String oneMore) {
        List<String> lines = new ArrayList<>(List.of(
                "deadlines = { %s = '2027-03-01 UTC', %s = '2027-03-01 UTC' }".formatted(names.get(0), names.get(1)),
                model.hasLateRule ? "late = { percent-per-day = 10, free-days = 1, max-days = 3 }" : ""));
        StringBuilder corrections = new StringBuilder(oneMore);
        model.labs.forEach((name, lab) -> {
            lab.enteredDays.forEach((upload, days) -> lines.add(
                    "days-late.%s.%s.%d = %d".formatted(name, id(upload.student()), 5000 + upload.minute(), days)));
            lab.confirmedRebases.forEach(commit ->
                    lines.add("days-late.%s.%s.%s = 0".formatted(name, id(WITH_GIT), model.history.ids.get(commit))));
            lab.extensions.forEach((student, day) -> lines.add("extensions.%s.%s = '2027-03-%02d 10:%d UTC'"
                    .formatted(name, id(student), 1 + day, SemesterModel.LAST_MINUTE_OF_EXTENSION)));
            lab.percents.forEach(
                    (student, percent) -> corrections.append(correction(name, student, "percent = " + percent)));
        });
        you.rules(String.join("\n", lines), "corrections = [" + corrections + "]");
    }

    private static String correction(String lab, int student, String amount) {
        return "{ student = " + id(student) + ", assignment = '" + lab + "', " + amount + ", why = 'appeal' },";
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
        you.now = you.now.plus(Duration.ofDays(SemesterModel.RUNNING_EXTENSION));
        haveExtensionsEnded = true;
        for (String lab : names) {
            String command = gradeAndAccept(lab);
            enterAllDays(model.labs.get(lab));
            writeRules("");
            complete(lab, command);
            complete(lab, gradeRepository(lab) + ACCEPT);
        }
        you.run("table" + ACCEPT);
        assertThat(computedCells()).as("%s", log).doesNotContainValue("");
        you.run("export --format prairielearn");
        for (String lab : names) {
            assertThat(you.table().rows())
                    .allSatisfy(row -> assertThat(row.grades().get(lab).max()).isEqualTo((long) maxima.get(lab)));
            assertThat(you.files("results/exports/prairielearn/" + lab).values())
                    .isNotEmpty()
                    .allSatisfy(export -> assertThat(export)
                            .containsAnyOf(
                                    " of " + maxima.get(lab) + " points",
                                    " of " + model.labs.get(lab).outOf + " points"));
        }
    }

    private void enterAllDays(Lab lab) {
        model.history.authored.keySet().stream()
                .filter(lab::needsEnteredDays)
                .toList()
                .forEach(lab.confirmedRebases::add);
        lab.candidates(WITHOUT_TIMES).forEach(upload -> lab.enteredDays.putIfAbsent(upload, upload.minute() % 5));
    }

    /** Installs a stricter grader, and grades a known download of each assignment again. No stored grade may change. */
    void updateGrader() {
        for (String lab : List.copyOf(model.labs.keySet())) {
            gradeKnownDownload(lab); // fills the gaps, which hold free days
        }
        Map<String, String> before = computedCells();
        installGrader();
        for (String lab : List.copyOf(model.labs.keySet())) {
            assertThat(gradeKnownDownload(lab)).as("%s", log).contains("Another version of the grader");
        }
        assertThat(computedCells()).as("%s", log).isEqualTo(before);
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
        Map<String, String> untouched = factsAndResults(other);
        int kind = model.labs.containsKey(lab) ? nextKind() : random.nextInt(4);
        switch (kind) {
            case 0, 1 -> complete(lab, gradeAndAccept(lab));
            case 2 -> complete(lab, gradeAndAccept(lab) + " --part " + (1 + random.nextInt(2)) + "/2");
            case 3 -> interrupt(lab);
            case 4 -> merge(lab);
            case 5, 6 -> regrade(lab);
            case 7, 8 -> gradeUnasked(lab);
            case 9, 12, 16 -> complete(lab, commitAndGrade(lab));
            case 17 -> extend(lab, SemesterModel.RUNNING_EXTENSION);
            case 13 -> extend(lab, 1 + random.nextInt(2));
            case 14 -> removeDeadlines();
            case 10 -> gradeOnSlowMachine(lab);
            case 11 -> decide(lab);
            default -> correctInPoints(lab);
        }
        assertThat(factsAndResults(other)).as("the other lab after %s", log).isEqualTo(untouched);
        if (random.nextInt(3) == 0) {
            log.add("return");
            returned.returnGrades();
        }
    }

    /** All kinds of steps occur in a random order before any occurs again, so that a short semester has each of them. */
    private int nextKind() {
        if (unusedKinds.isEmpty()) {
            IntStream.range(0, KINDS_OF_STEPS).forEach(unusedKinds::add);
        }
        return unusedKinds.remove(random.nextInt(unusedKinds.size()));
    }

    /** Free days can change the grade of a later lab, but not its facts. */
    private Map<String, String> factsAndResults(String folder) {
        return Maps.filterKeys(you.files(folder), name -> name.matches("facts.json|(code|graded)/.*"));
    }

    private String gradeAndAccept(String name) {
        return grade(name) + ACCEPT;
    }

    private String grade(String name) {
        Lab lab = model.labs.computeIfAbsent(name, any -> model.new Lab());
        lab.outOf = maxima.get(name) > 0 ? maxima.get(name) : bonuses.get(name);
        lab.allPoints = maxima.get(name) + bonuses.getOrDefault(name, 0);
        String command = "grade " + name + " " + download(name);
        if (lab.teams == null || random.nextInt(3) == 0) {
            lab.teams = IntStream.range(0, STUDENTS)
                    .mapToObj(student -> student >= WITH_GIT ? student : random.nextInt(2))
                    .toList();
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

    /** An import without consent stores everything, so accepting its changes grades nothing. */
    private void gradeUnasked(String lab) {
        complete(lab, grade(lab));
        if (random.nextBoolean()) {
            enter(lab, "table" + ACCEPT);
        }
    }

    private String commitAndGrade(String lab) {
        log.add(repository.work());

        return gradeRepository(lab);
    }

    /** The import is for one assignment, but all that are handed in with the repository see its commits. */
    private String gradeRepository(String name) {
        Lab lab = model.labs.get(name);
        lab.seesRepository = repository.exists();

        for (Lab each : Iterables.filter(model.labs.values(), each -> each.seesRepository)) {
            model.history.published.stream().map(model.history::sourceOf).forEach(each.uploads::add);
            each.uploads.forEach(upload -> each.graders.putIfAbsent(upload.code(), you.strictness));
        }
        lab.useGrader(you.strictness, false);
        return "grade " + name + (repository.exists() ? " " + RandomRepository.DOWNLOAD : "");
    }

    /** In the first assignment, whose free days are always the same, an extension lowers no grade. */
    private void extend(String name, int days) {
        int student = random.nextBoolean() ? WITH_GIT : random.nextInt(WITH_GIT);
        Lab lab = model.labs.get(name);
        complete(name, gradeRepository(name));
        String before = computedCells().get(id(student) + ", " + name);
        lab.extensions.merge(student, days, (old, more) -> Math.max(Math.max(old, more), Math.min(5, old + more)));

        changeRules();
        complete(name, gradeRepository(name));
        boolean isKnown = !before.isEmpty()
                && !computedCells().get(id(student) + ", " + name).isEmpty();
        if (name.equals(model.labs.firstKey()) && !lab.percents.containsKey(student) && isKnown) {
            assertThat(Double.valueOf(computedCells().get(id(student) + ", " + name)))
                    .as("%s", log)
                    .isGreaterThanOrEqualTo(Double.valueOf(before));
        }
    }

    /** Without the deadlines and extensions, no grade is higher than with them, except that the checked-out commit counts if it needs no date. */
    private void removeDeadlines() {
        boolean chargesAllCommits =
                model.hasLateRule && model.labs.values().stream().allMatch(lab -> lab.confirmedRebases.isEmpty());
        Map<String, String> before = computedCells();
        you.rules(you.lines("results/class.toml").stream()
                .filter(line -> !line.matches("(deadlines|extensions).*"))
                .toArray(String[]::new));
        computedCells().forEach((who, cell) -> {
            if (!cell.isEmpty() && !before.get(who).isEmpty() && (chargesAllCommits || !who.startsWith(id(WITH_GIT)))) {
                assertThat(Double.valueOf(cell))
                        .as("%s after %s", who, log)
                        .isLessThanOrEqualTo(Double.valueOf(before.get(who)));
            }
        });
        changeRules();
    }

    private void gradeOnSlowMachine(String lab) {
        you.failure = random.nextBoolean() ? Status.TIMED_OUT : Status.ERROR;
        enter(lab, gradeAndAccept(lab));
        you.failure = null;
    }

    /** Enters the late days that the platform does not tell, or sets a grade. */
    private void decide(String lab) {
        int student = random.nextInt(STUDENTS);
        if (student == WITHOUT_TIMES) {
            enterAllDays(model.labs.get(lab));
        } else {
            model.labs.get(lab).percents.put(student, random.nextInt(101));
            returned.allow(id(student), lab);
        }
        changeRules();
    }

    private void changeRules() {
        log.add("change of the rules");
        writeRules("");
        assertFollowsModel("");
    }

    /** A correction in points holds its result while all others are graded again, even if all changes are accepted. The instructor then removes it. */
    private void correctInPoints(String lab) {
        int student = random.nextInt(STUDENTS);
        Standing standing = you.table().rows().get(student).standings().get(lab);
        if (standing.choice() == null
                || standing.computed().isOpen()
                || standing.isHeld()
                || standing.computed().isSet()
                || standing.choice().needsGrading()) {
            return;
        }
        returned.allow(id(student), lab);
        writeRules(correction(lab, student, "points = 25"));
        String before = you.table().rows().get(student).grade(lab).text();
        Lab own = model.labs.get(lab);
        own.seed = 1 + (own.seed + 19) % 60;
        own.useGrader(you.strictness, true);
        String output = run(lab, "grade " + lab + " --change-settings --seed " + own.seed + ACCEPT);
        assertThat(you.exitCode).as(output).isLessThan(2);
        if (lab.equals(model.labs.firstKey())) {
            assertThat(you.table().rows().get(student).grade(lab).text())
                    .as("%s%n%s", log, output)
                    .isEqualTo(before);
        }
        changeRules();
    }

    private void writeRoster(Lab lab) {
        you.write(
                "roster.csv",
                "ID,Team",
                IntStream.range(0, STUDENTS)
                        .mapToObj(student -> id(student) + ",T" + lab.teams.get(student))
                        .collect(Collectors.joining("\n")));
    }

    /** A new download or a known one, with new uploads of any age and with some of another download. */
    private String download(String lab) {
        String name = lab + "-" + random.nextInt(4);
        if (!downloads.containsKey(name)) {
            List<Upload> uploads = new ArrayList<>(downloads.getOrDefault(lab + "-" + random.nextInt(4), List.of()));
            uploads.removeIf(upload -> random.nextBoolean());
            for (int i = random.nextInt(3); i >= 0; i--) {
                int code = unusedCode.remove(0);
                int student = random.nextInt(STUDENTS - 1);
                student += student == WITH_GIT ? 1 : 0;
                int daysLate = student == WITHOUT_TIMES ? 0 : random.nextInt(6);
                uploads.add(new Upload(student, daysLate, code * 37 % 101, code));
            }
            uploads.forEach(upload -> you.put(lab, name + "/" + fileName(upload), upload.code(), random.nextInt(3)));
            downloads.put(name, uploads);
        }
        model.labs.get(lab).uploads.addAll(downloads.get(name));
        return name;
    }

    /** The name that Canvas gives an upload has no time, and that of Blackboard has one. */
    private static String fileName(Upload upload) {
        String student = id(upload.student());
        int minute = upload.minute();
        return upload.student() == WITHOUT_TIMES
                ? "user-" + student + "_LATE_" + student + "_" + (5000 + minute) + "_a"
                : String.format(
                        Locale.ROOT,
                        "L_%s_attempt_2027-03-%02d-%02d-%02d-00_a",
                        student,
                        1 + upload.daysLate(),
                        10 + minute / 60,
                        minute % 60);
    }

    private void interrupt(String lab) {
        you.gradingsLeft = random.nextInt(2);
        enter(lab, gradeAndAccept(lab));
        you.gradingsLeft = Integer.MAX_VALUE;
    }

    private void regrade(String lab) {
        int student = random.nextInt(STUDENTS);
        Standing standing = you.table().rows().get(student).standings().get(lab);
        Choice choice = standing.choice();
        if (choice != null
                && choice.attempt().code() != null
                && !standing.isHeld()
                && new ResultFolder(you.path("results")).copies(lab).isCurrent(choice)) {
            String source = SampleFiles.text(you.table()
                    .semester()
                    .lab(lab)
                    .store()
                    .code(choice.attempt().code())
                    .firstEntry()
                    .getValue());
            Upload upload = Iterables.find(
                    model.labs.get(lab).uploads, each -> source.contains("// " + each.code() + " points"));
            int code = unusedCode.remove(0);
            String sources = "results/" + lab + "/sources/" + id(student);
            you.files(sources)
                    .forEach((file, text) ->
                            you.write(sources + "/" + file, text.replaceFirst("\\d+ points", code + " points")));
            model.labs.get(lab).corrections.put(upload, code);
            model.labs.get(lab).graders.put(code, you.strictness);
            returned.assertChangesAreNamed(enter(lab, "regrade " + id(student) + " --why appeal --lab " + lab));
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
        assertThat(you.exitCode)
                .isEqualTo(hasConflict || output.contains("no result: ") || output.contains("held") ? 1 : 0);
    }

    /** The other machine has today's grader, whose results only fill gaps. Returns whether one contradicts a stored one. */
    private boolean mergeGraders(Lab lab) {
        boolean hasConflict = false;
        for (Upload upload : lab.uploads) {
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
        returned.assertChangesAreNamed(output);
        Map<String, String> files = you.files("results");
        int exitCode = you.exitCode;
        you.enter(command.replace(ACCEPT, ""));
        you.exitCode = exitCode;
        assertThat(you.files("results"))
                .as("after repeating the last of %s", log)
                .isEqualTo(files);
        assertThat(you.gradings).isEmpty();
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
        Lab lab = model.labs.get(name);
        for (List<Integer> codeAndSeed : you.gradings) {
            if (you.failure == null) {
                lab.gradings.add(new SemesterModel.Grading(codeAndSeed.get(0), codeAndSeed.get(1), you.strictness));
            }
        }
        Pattern.compile("accepted: (\\d+), (\\S+): ").matcher(output).results().forEach(line -> {
            returned.allow(line.group(1), line.group(2));
            model.labs.get(line.group(2)).hasConsent |= line.group(1).equals(id(WITH_GIT));
        });
        assertThat(command.contains(ACCEPT) || !output.contains("accepted: "))
                .as(output)
                .isTrue();
        you.gradings.clear();
        return output;
    }

    /** The cells of the table without the record, by a text such as {@code 1001, lab3}. */
    private Map<String, String> computedCells() {
        Map<String, String> cells = new TreeMap<>();
        you.table("results", NO_RECORD)
                .rows()
                .forEach(row -> row.grades().forEach((lab, grade) -> cells.put(row.name() + ", " + lab, grade.text())));
        return cells;
    }

    private void assertFollowsModel(String output) {
        Map<String, String> computed = computedCells();
        List<Row> rows = you.table().rows();
        if (!model.hasLateRule) {
            model.labs.keySet().forEach(this::assertOffersBestCommit);
        }
        for (int student = 0; student < STUDENTS; student++) {
            Row row = rows.get(student);
            boolean hasHeldGrade = row.standings().values().stream().anyMatch(Standing::isHeld);
            for (String lab : model.labs.keySet()) {
                String who = row.name() + ", " + lab;
                assertCell(student, lab, computed.get(who), who + " after " + log + "\n" + output);
                boolean mayHaveLateCommit = student == WITH_GIT && !model.hasLateRule && model.labs.get(lab).hasConsent;
                assertThat(hasHeldGrade
                                || mayHaveLateCommit
                                || row.grades().get(lab).text().equals(computed.get(who)))
                        .as("%s after %s", who, log)
                        .isTrue();
            }
        }
    }

    /** The instructor is asked for consent if, and only if, a late commit is better. */
    private void assertOffersBestCommit(String lab) {
        Standing standing = you.table("results", NO_RECORD).rows().get(WITH_GIT).standing(lab);
        LabGrade best = standing.offer() == null
                ? standing.computed()
                : standing.offer().computed();
        if (best.isFinal() && !best.isSet() && standing.computed().isFinal()) {
            assertThat(best.points())
                    .as("%s after %s", lab, log)
                    .isEqualTo(model.labs.get(lab).bestPoints(WITH_GIT));
        }
    }

    /** A grade that is not open is right, whatever the unknown days and the missing results are. */
    private void assertCell(int student, String lab, String cell, String context) {
        boolean isSet = model.labs.get(lab).percents.containsKey(student);
        Lab first = model.labs.get(model.labs.firstKey());
        Lab own = model.labs.get(lab);
        if (own.hasRunningExtension(student) && !haveExtensionsEnded && !isSet) {
            assertThat(cell).as(context).isIn("", Integer.toString(own.allPoints));
        }
        if (cell.isEmpty()) {
            // the folder learns the maximum, of which a percentage is taken, from a result
            assertThat(
                            isSet
                                    ? you.table("results", NO_RECORD).highest(lab, LabGrade::max) == 0
                                    : model.mayBeOpen(student, lab))
                    .as(context)
                    .isTrue();
        } else if (isSet || !first.percents.containsKey(student) || first.knowsAllOf(student)) {
            for (int unknownDays : List.of(0, 1, 9)) {
                assertThat(cell)
                        .as(context)
                        .isEqualTo(model.grades(student, unknownDays).get(lab));
            }
        }
    }
}

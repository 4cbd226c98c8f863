// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.cli.ClassCommand;
import io.multiraft.grader.classroom.table.GradeRecord;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradingRules;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.Release;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Enters {@code ./lab class} commands in a folder, with a stand-in for the grading: code earns the points that a
 * comment in it names, minus {@code seed - 1} unless the seed is a secret, and minus {@link #strictness}.
 */
final class Instructor {
    private static final Pattern POINTS = Pattern.compile("// (\\d+) points");
    private static final Pattern PRINTED_COMMAND = Pattern.compile("(?m)\\./lab class (grade .*)$");
    private static final Set<String> PATH_OPTIONS =
            Set.of("--roster", "--results", "--to", "--csv", "--gradebook", "--html", "--seed-file");
    private static final Instant NOW = Instant.parse("2027-03-10T00:00:00Z");

    private final Path folder;

    /** Changing it is like updating the grader, or changing the points of tests. */
    int strictness;

    /** Whether the points in a comment are a percentage of all points of the assignment, including the bonus. */
    boolean earnsPercentage;

    /** After so many gradings, a command is stopped. */
    int gradingsLeft = Integer.MAX_VALUE;

    /** The points in the comment and the seed of each grading. */
    final List<List<Integer>> gradings = new ArrayList<>();

    /** The notes of each report. */
    List<Text> notes = List.of();

    /** If it is set, each report has one test, which passes if the code earns at least these points. */
    Integer pointsToPass;

    /** If it is set, each grading ends with this status instead of a verdict. */
    SubmissionResult.Status failure;

    /** The time of the next command. Each takes a second. */
    Instant now = NOW;

    int exitCode;

    Instructor(Path folder) {
        this.folder = folder;
    }

    Path path(String name) {
        return folder.resolve(name);
    }

    void write(String name, String... lines) {
        FileAccess.write(path(name), String.join("\n", lines) + "\n");
    }

    List<String> lines(String name) {
        return FileAccess.read(path(name)).replace("\uFEFF", "").lines().toList();
    }

    /** Makes the folder a repository with this course file. */
    void course(String... lines) {
        write(Course.PATH, lines);
        if (!Files.exists(path(Puzzles.FOLDER))) {
            FileAccess.writeAll(path(Puzzles.FOLDER), SampleFiles.filesIn(SampleFiles.HOME.resolve(Puzzles.FOLDER)));
        }
        // a repository has only the tests and puzzles of the labs whose folders exist
        List.of(Layer.values()).forEach(layer -> write(layer.module() + "/pom.xml"));
    }

    void rules(String... lines) {
        write("results/class.toml", lines);
    }

    String packageOf(String assignment) {
        return assignment.startsWith("lab")
                ? assignment
                : Scope.of(folder, assignment).lastLab();
    }

    private String source(String lab, int points) {
        return "package io.multiraft." + packageOf(lab) + "; class A {} // " + points + " points";
    }

    void put(String name, int points) {
        put("lab3", name, points, 0);
    }

    /** The upload is a folder even if it is named like an archive, because another process reads archives. */
    void put(String lab, String name, int points, int ageDays) {
        write(name + "/A.java", source(lab, points));
        FileAccess.runUnchecked(() ->
                Files.setLastModifiedTime(path(name + "/A.java"), FileTime.from(NOW.minus(Duration.ofDays(ageDays)))));
    }

    /** Runs a script in the folder. It can use {@code commit TIME}, which commits all files of its repository, and {@code at TIME COMMAND} for any other command of Git. */
    String shell(String script) {
        String functions = """
        commit() {
          [ -d .git ] || git init -qb main
          git add -A
          at "$1" commit -qm "$1"
                }
                at() {
                  GIT_AUTHOR_DATE=$1 GIT_COMMITTER_DATE=$1 git -c user.name=A -c user.email=a@example.org -c commit.gpgsign=false "${@:2}"
                }
        """;
        return FileAccess.unchecked(() -> Programs.run(0, folder, "bash", "-ec", functions + script));
    }

    /** Commits code that earns these {@code points} to {@code repository}, at a time in March such as {@code 07T12:00}. */
    void commit(String lab, String repository, int points, String time) {
        put(lab, repository, points, 0);
        shell("cd " + repository + "; commit 2027-03-" + time + ":00Z");
    }

    void correct(String lab, String student, int points) {
        write(
                "results/" + lab + "/sources/" + student + "/" + StudentCode.folderOf(packageOf(lab)) + "A.java",
                source(lab, points));
    }

    /** Runs a command, in which {@code +} stands for a space within a word, and returns all that it prints. */
    String enter(String line) {
        String home = System.getProperty("lab.home");
        System.setProperty("lab.home", Files.exists(path(Course.PATH)) ? folder.toString() : home);
        try {
            return execute(line);
        } finally {
            System.setProperty("lab.home", home);
        }
    }

    private String execute(String line) {
        List<String> words = new ArrayList<>(Stream.of((line
                                + (line.startsWith("grade") ? " --no-isolated --jobs 1" : "")
                                + (line.contains("--results") ? "" : " --results results"))
                        .split(" "))
                .map(word -> word.replace('+', ' '))
                .toList());
        for (int i = 1; i < words.size(); i++) {
            if (PATH_OPTIONS.contains(words.get(i - 1))
                    || (line.startsWith("grade") && i == 2 && !words.get(i).startsWith("-"))
                    || (line.startsWith("merge") && !words.get(i).startsWith("-"))) {
                words.set(i, path(words.get(i)).toString());
            }
        }
        now = now.plusSeconds(1);
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        exitCode = new CommandLine(new ClassCommand(lab -> new StandIn(lab), () -> now))
                .setOut(out)
                .setErr(out)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((exception, command, parsed) -> {
                    if (!(exception instanceof IllegalArgumentException
                            || exception instanceof CancellationException)) {
                        throw new AssertionError(line, exception);
                    }
                    out.println(exception.getMessage());
                    return 2;
                })
                .execute(words.toArray(String[]::new));
        return text.toString().replace(System.lineSeparator(), "\n");
    }

    String run(int expectedExitCode, String line) {
        String output = enter(line);
        assertThat(exitCode).as("%s%n%s", line, output).isEqualTo(expectedExitCode);
        return output;
    }

    String run(String line) {
        return run(0, line);
    }

    /** Writes all grades to a file, so that they count as returned. */
    String returnGrades() {
        return run("table --csv returned.csv");
    }

    /** Runs each {@code class grade} command in {@code output}, as it is printed there. Returns how many there were. */
    int followCommandsIn(String output) {
        List<String> commands = PRINTED_COMMAND
                .matcher(output)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
        commands.forEach(this::run);
        return commands.size();
    }

    GradeTable table() {
        return table("results");
    }

    GradeTable table(String name) {
        return table(name, GradeRecord.USUAL);
    }

    GradeTable table(String name, GradeRecord record) {
        ResultFolder results = new ResultFolder(path(name));
        return GradeTable.of(
                results.read(),
                Files.exists(results.rulesFile())
                        ? GradingRules.read(results.rulesFile(), results.assignmentNames(Course.of(folder)))
                        : GradingRules.NONE,
                record,
                Course.of(folder));
    }

    /** The cells of {@code lab} in the table, separated by commas. */
    String grades(String lab) {
        return table().rows().stream().map(row -> row.grades().get(lab).text()).collect(Collectors.joining(","));
    }

    /** The texts of all files in a folder. */
    Map<String, String> files(String name) {
        return new TreeMap<>(Maps.transformValues(SampleFiles.filesIn(path(name)), SampleFiles::text));
    }

    private final class StandIn implements CodeGrader {
        private final String lab;
        private final long max;
        private final Scoring scoring;

        StandIn(String lab) {
            this.lab = lab;
            if (Course.of(folder).hasFile()) {
                GradedWork work = GradedWork.of(folder, lab);
                max = work.maxPoints();
                scoring = Scoring.of(work);
            } else {
                max = 100;
                scoring = Scoring.UNKNOWN;
            }
        }

        @Override
        public Release release() {
            return new Release("2." + strictness + ".0", "c0ffee" + strictness);
        }

        @Override
        public long maxPoints() {
            return max;
        }

        @Override
        public Scoring scoring() {
            return scoring;
        }

        @Override
        public long defaultSchedules() {
            return 1;
        }

        @Override
        public List<String> warnings() {
            return List.of();
        }

        @Override
        public Set<String> hiddenTests() {
            return Set.of();
        }

        @Override
        public String version() {
            return "strictness " + strictness + (scoring.hasDetails() ? scoring : "");
        }

        @Override
        public SubmissionResult grade(SortedMap<String, byte[]> code, LabOptions options, Sandbox.Mode sandbox) {
            if (gradingsLeft == 0) {
                throw new CancellationException();
            }
            gradingsLeft--;

            Matcher points =
                    POINTS.matcher(code.values().stream().map(SampleFiles::text).collect(Collectors.joining()));
            int named = points.find() ? Integer.parseInt(points.group(1)) : 0;
            int seed = options.hasSecretSeed() ? 1 : (int) options.seed();
            gradings.add(List.of(named, seed));
            if (failure != null) {
                return SubmissionResult.withoutPoints(
                        lab,
                        failure,
                        Text.of("feedback.time-limit-reached"),
                        max,
                        StudentCode.hash(code),
                        options.settings(version()),
                        null);
            }
            long score = Math.max(0, named - (seed - 1) - strictness);
            if (earnsPercentage) {
                score = score * (max + scoring.bonus()) / 100;
            }
            return SubmissionResult.graded(
                    lab,
                    StudentCode.hash(code),
                    options.settings(version()),
                    new GradeReport(
                            score,
                            max,
                            options.seed(),
                            Map.of(),
                            Lists.transform(notes, Text::toString),
                            pointsToPass == null ? List.of() : labWithOneTest(score),
                            StoredText.all(notes)));
        }

        private List<GradeReport.Lab> labWithOneTest(long score) {
            GradeReport.Status status = score >= pointsToPass ? GradeReport.Status.PASSED : GradeReport.Status.FAILED;
            GradeReport.Test test = new GradeReport.Test(
                    "aTest", "a test", max, score, status, 1, 1, 1, 1, Map.of(), null, null, null, null, 0);
            GradeReport.Step step = GradeReport.Step.of("3A", status, List.of(test), List.of());
            return List.of(new GradeReport.Lab(lab, score, max, Map.of(), List.of(step)));
        }
    }
}

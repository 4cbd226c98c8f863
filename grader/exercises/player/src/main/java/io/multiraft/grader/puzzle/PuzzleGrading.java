// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import com.google.common.collect.Multimaps;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.PlayerProcess;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Grades answers. In a report, each puzzle is a test, and the puzzles of a lab are its step P. No code of a student
 * runs, so this needs no isolation.
 *
 * @param selected the puzzles to grade
 */
public record PuzzleGrading(Path home, List<Puzzle> selected) {
    private static final String TEST_PREFIX = "puzzle-";

    /** Grades the puzzles that {@code targets} name, and those that count for the assignments and labs among them. */
    public static PuzzleGrading of(Path home, List<String> targets) {
        Course course = Course.of(home);
        if (targets.stream()
                .noneMatch(target -> namesOnlyPuzzles(target)
                        || course.find(target).isPresent()
                        || target.matches("(?i)all|lab\\d"))) {
            return new PuzzleGrading(home, List.of());
        }
        List<Puzzle> all = new Puzzles(home).all();
        List<String> names = all.stream()
                .flatMap(puzzle -> namesOf(puzzle, course))
                .distinct()
                .toList();
        targets.stream()
                .filter(PuzzleGrading::namesOnlyPuzzles)
                .forEach(target -> Line.choose(0, target, names, name -> name));
        return new PuzzleGrading(
                home,
                all.stream()
                        .filter(puzzle -> namesOf(puzzle, course)
                                .anyMatch(name -> targets.stream().anyMatch(name::equalsIgnoreCase)))
                        .toList());
    }

    private static Stream<String> namesOf(Puzzle puzzle, Course course) {
        List<String> names = new ArrayList<>(List.of(stepOf(labOf(puzzle)), TEST_PREFIX + puzzle.name()));
        if (puzzle.gradedWith().isPresent()) {
            names.add(puzzle.gradedWith().get());
            names.add("all");
            if (course.find(labOf(puzzle)).isEmpty()) { // otherwise, the name of the lab means that assignment
                names.add(labOf(puzzle));
            }
        }
        return names.stream();
    }

    /** Whether {@code target} is a step such as {@code 1P} or a test such as {@code puzzle-figure-8}. */
    public static boolean namesOnlyPuzzles(String target) {
        return target.matches("(?i)\\dP|" + TEST_PREFIX + ".*")
                && LabStep.find(target).isEmpty();
    }

    /** The step with the puzzles that are reported under {@code lab}. */
    public static String stepOf(String lab) {
        return lab.substring("lab".length()) + "P";
    }

    private static String labOf(Puzzle puzzle) {
        return puzzle.scoring().lab();
    }

    /** The points of the required puzzles. */
    public long maxPoints() {
        return selected.stream()
                .filter(puzzle -> !puzzle.scoring().isBonus())
                .mapToLong(Puzzle::points)
                .sum();
    }

    /** All that decides the points, besides the grader and the reference; empty without puzzles. */
    public String version() {
        return selected.stream()
                .map(puzzle -> List.of(
                                puzzle.name(),
                                puzzle.points(),
                                puzzle.scoring(),
                                puzzle.harm(),
                                puzzle.setup().text(),
                                Files.exists(puzzle.patch()) ? TextFile.read(puzzle.patch()) : "")
                        .toString())
                .collect(Collectors.joining());
    }

    /** Adds the results of the answers in {@code implementation}: {@code mine}, {@code reference} or a folder. */
    public GradeReport addTo(GradeReport report, String implementation) {
        try (PlayerProcess player = new PlayerProcess(List.of())) {
            return addTo(report, implementation, player);
        }
    }

    GradeReport addTo(GradeReport report, String implementation, Player player) {
        PuzzleCode code = new PuzzleCode(home);
        GradeReport extended = report;
        for (var lab : Multimaps.index(selected, PuzzleGrading::labOf).asMap().entrySet()) {
            List<GradeReport.Test> tests = lab.getValue().stream()
                    .map(puzzle -> grade(puzzle, fileOf(puzzle, implementation), code, player))
                    .toList();
            List<Status> statuses = tests.stream().map(GradeReport.Test::status).toList();
            // a report does not list the tests of a step that is not started
            boolean isPartlySolved = Status.worst(statuses) == Status.NOT_STARTED && statuses.contains(Status.PASSED);
            Status status = isPartlySolved ? Status.FAILED : Status.worst(statuses);
            extended = extended.with(lab.getKey(), GradeReport.Step.of(stepOf(lab.getKey()), status, tests, List.of()));
        }
        return extended;
    }

    private Path fileOf(Puzzle puzzle, String implementation) {
        return switch (implementation) {
            case "reference" -> home.resolve(puzzle.referenceAnswerPath());
            case "mine" -> home.resolve(puzzle.answerPath());
            default -> Path.of(implementation).resolve(puzzle.answerPath());
        };
    }

    private static GradeReport.Test grade(Puzzle puzzle, Path file, PuzzleCode code, Player player) {
        List<String> missing = code.missingFiles(puzzle);
        if (!missing.isEmpty()) {
            return notStarted(puzzle, Text.of("explore.not-published", puzzle.name(), Text.list(missing)));
        } else if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.isSymbolicLink(file.getParent())) {
            // a link could lead to the answer of somebody else
            return notStarted(puzzle, Text.of("explore.no-answer", puzzle.name(), puzzle.answerPath()));
        }
        try {
            Answer answer = Answer.of(puzzle, RunFile.read(file), code, player);
            return result(
                    puzzle,
                    answer.counts() ? Status.PASSED : Status.FAILED,
                    Text.of("explore.at", puzzle.answerPath(), answer.verdict()),
                    Optional.of(answer.faulty()));
        } catch (InvalidRunException e) {
            return result(
                    puzzle, Status.FAILED, Text.of("explore.at", puzzle.answerPath(), e.text()), Optional.empty());
        }
    }

    private static GradeReport.Test notStarted(Puzzle puzzle, Text reason) {
        // like every task in a report, it begins with its step
        Text message = Text.of("explore.at", stepOf(labOf(puzzle)), reason);
        return result(puzzle, Status.NOT_STARTED, message, Optional.empty());
    }

    private static GradeReport.Test result(Puzzle puzzle, Status status, Text message, Optional<Position> run) {
        GradeReport.Test test = new GradeReport.Test(
                TEST_PREFIX + puzzle.name(),
                puzzle.name(),
                puzzle.points(),
                status == Status.PASSED ? puzzle.points() : 0,
                status,
                run.isPresent() ? 1 : 0,
                run.map(Position::events).orElse(0L),
                run.map(Position::micros).orElse(0L) / 1e6,
                0,
                Map.of(),
                run.map(Position::traceHash).orElse(HexFormat.of().toHexDigits(0L)),
                status == Status.PASSED ? null : GradeReport.Failure.of(message),
                stepOf(labOf(puzzle)),
                TestKind.SCENARIO,
                0);
        return puzzle.scoring().isBonus() ? test.asBonus() : test;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.grading;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The tests and puzzles that some targets select in a course. All commands take their points from here.
 */
public record GradedWork(TestCatalogue catalogue, List<TestCase> tests, PuzzleGrading puzzles) {
    /** What {@code targets} select in the repository {@code home}, whose tests are in {@code catalogue}. */
    public static GradedWork of(Path home, TestCatalogue catalogue, List<String> targets) {
        PuzzleGrading puzzles = PuzzleGrading.of(home, targets);
        List<String> others = targets.stream()
                .filter(target -> !PuzzleGrading.namesOnlyPuzzles(target))
                .toList();
        return new GradedWork(catalogue, others.isEmpty() ? List.of() : catalogue.select(others), puzzles);
    }

    /** What is handed in as the assignment {@code name}. */
    public static GradedWork of(Path home, String name) {
        TestCatalogue catalogue = new TestCatalogue(home);
        return of(home, catalogue, List.of(catalogue.course().named(name).name()));
    }

    /** The points that are required. */
    public long maxPoints() {
        return tests.stream()
                        .filter(test -> !isBonus(test))
                        .mapToLong(TestCase::points)
                        .sum()
                + puzzles.maxPoints();
    }

    /** The points that can be earned above the maximum. */
    public long bonusPoints() {
        return tests.stream().mapToLong(TestCase::points).sum()
                + puzzles.selected().stream().mapToLong(Puzzle::points).sum()
                - maxPoints();
    }

    private boolean isBonus(TestCase test) {
        return catalogue.course().isBonus(test.step());
    }

    /** All that decides the points, besides the grader and the reference. */
    public String version() {
        List<List<Object>> withoutTitles = tests.stream()
                .map(test ->
                        List.<Object>of(test.step(), test.name(), test.points(), test.runs(), test.requiredCoverage()))
                .toList();
        return withoutTitles
                + puzzles.version()
                + tests.stream().map(this::isBonus).toList();
    }

    /** The number of random runs for a submission. Each test gets about as many as when its whole lab is handed in. */
    public long classSchedules() {
        long runs = 0;
        for (LabDescription lab : LabDescription.ALL) {
            long ofWholeLab = randomRuns(catalogue.ofLab(lab.name(), ""), lab);
            runs += lab.classSchedules() * randomRuns(tests, lab) / Math.max(1, ofWholeLab);
        }
        return Math.max(1, runs);
    }

    private static long randomRuns(List<TestCase> tests, LabDescription lab) {
        return tests.stream()
                .filter(test -> test.hasRandomRuns() && test.lab().equals(lab.name()))
                .mapToLong(TestCase::runs)
                .sum();
    }

    /**
     * Executes {@code request}, which selects the tests of this work, and checks the answers to the puzzles. With a course
     * file, a lab that is missing or does not compile costs only its own points.
     *
     * @throws ImplementationException if there is such a lab, and nothing else earns points
     */
    public Grading.Result grade(GradingRequest request, GradingProgress progress) {
        Course course = catalogue.course();
        Grading.Result ofCode =
                Grading.execute(course.goesLabByLab() ? request : request.skippingBrokenLabs(), progress);
        GradeReport report =
                puzzles.addTo(withBonus(ofCode.report()), request.code().defaultImplementation());
        boolean ranNothing = report.allSteps().allMatch(step -> step.status() == GradeReport.Status.INCONCLUSIVE);
        for (ImplementationException problem : ofCode.brokenLabs()) {
            if (report.score() == 0 && (ranNothing || problem.kind() == ImplementationException.Kind.CODE)) {
                throw problem;
            }
        }
        return ofCode.with(report);
    }

    /** {@code report}, in which the points of the course's bonus steps are a bonus. */
    public GradeReport withBonus(GradeReport report) {
        return report.mapTests(test -> catalogue.course().isBonus(test.step()) ? test.asBonus() : test);
    }

    /**
     * Whether {@code report} has all required points, and each selected test that counts for no assignment has passed. A
     * missed bonus is a failure only if nothing required was selected, and a check without points only if nothing
     * else was.
     */
    public boolean isSuccess(GradeReport report) {
        boolean requiresNothing = report.max() == 0;
        if (requiresNothing && tests.isEmpty()) { // only puzzles were selected
            return report.allTests().allMatch(test -> test.status() == GradeReport.Status.PASSED);
        }
        boolean hasOnlyChecks = tests.stream().map(TestCase::name).allMatch(catalogue.points()::isMereCheck);
        Set<String> mustPass = new HashSet<>();
        for (TestCase test : tests) {
            if (hasOnlyChecks || test.isOnlyInCheck() || countsForNothing(test) || (requiresNothing && isBonus(test))) {
                mustPass.add(test.name());
            }
        }
        return report.hasFullMarks()
                && report.allTests()
                        .filter(test -> mustPass.contains(test.name()))
                        .allMatch(test -> test.status() == GradeReport.Status.PASSED);
    }

    private boolean countsForNothing(TestCase test) {
        Course course = catalogue.course();
        return test.isScenario()
                || course.leavesOut(test.step())
                || (test.optional() && course.assignmentOf(test.step()).isEmpty());
    }

    /** The selected steps and puzzles that the course file leaves out. */
    public List<String> leftOut() {
        Course course = catalogue.course();
        Set<String> names = new LinkedHashSet<>();
        for (TestCase test : tests) {
            if (course.leavesOut(test.step())) {
                names.add(test.step());
            }
        }
        for (Puzzle puzzle : puzzles.selected()) {
            if (course.leavesOutUnassignedWork() && puzzle.gradedWith().isEmpty()) {
                names.add(puzzle.name());
            }
        }
        return List.copyOf(names);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * All graded tests, ordered by lab and step. Within a step, tests of single rules come first, then model-based tests,
 * scenarios, and randomized tests. {@link Order} annotations of the test classes order the tests of one kind.
 */
public final class TestCatalogue {
    private static final String TESTS = "io.multiraft.grader.tests";

    private final List<TestCase> tests;
    private final List<TestCase> withChecks;
    private final Scenarios scenarios;
    private final Course course;
    private final Points points;

    /** Finds the graded tests of the labs in the repository to which this grader belongs. */
    public TestCatalogue() {
        this(Path.of(System.getProperty("lab.home", ".")));
    }

    /**
     * Finds the graded tests of the labs in the repository of {@code folder}, where instructors may have changed the points.
     *
     * @throws IllegalArgumentException if the course file or the {@link Points} are invalid
     */
    public TestCatalogue(Path folder) {
        Path home = LabHome.repositoryOf(folder);
        scenarios = new Scenarios(home);
        List<TestCase> all =
                ReflectionSupport.findAllClassesInPackage(TESTS, type -> true, name -> name.endsWith("Tests")).stream()
                        .flatMap(TestCatalogue::gradedMethods)
                        .map(TestCase::of)
                        .toList();
        course = Course.of(home);
        points = new Points(
                home,
                course,
                all.stream()
                        .map(test -> new Points.Usual(test.name(), test.step(), test.points()))
                        .toList());
        withChecks = all.stream()
                .filter(test -> !isOmitted(home, test.lab()))
                .map(test -> test.with(course.leavesOut(test.step()) ? 0 : points.pointsOf(test.name()), test.runs()))
                .sorted(Comparator.comparing(TestCase::lab)
                        .thenComparing(TestCatalogue::positionOfStep)
                        .thenComparing(TestCase::step)
                        .thenComparing(TestCase::kind)
                        .thenComparing(TestCase::order)
                        .thenComparing(TestCase::className)
                        .thenComparing(TestCase::name))
                .toList();
        tests = withChecks.stream().filter(test -> !test.isOnlyInCheck()).toList();
    }

    private static int positionOfStep(TestCase test) {
        return LabStep.find(test.step()).map(LabStep.ALL::indexOf).orElse(LabStep.ALL.size());
    }

    /** Whether the repository {@code home} leaves out {@code lab}, because its students do only earlier labs. */
    private static boolean isOmitted(Path home, String lab) {
        return Files.isDirectory(home.resolve(
                        Layer.firstOf(LabDescription.ALL.get(0).name()).module()))
                && !Files.isDirectory(home.resolve(Layer.firstOf(lab).module()));
    }

    private static Stream<Method> gradedMethods(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods()).filter(method -> method.isAnnotationPresent(Graded.class));
    }

    public Course course() {
        return course;
    }

    public Points points() {
        return points;
    }

    /** The assignments whose labs this repository has. */
    public List<Assignment> assignments() {
        Set<String> labs = tests.stream().map(TestCase::lab).collect(Collectors.toSet());
        return course.assignments().stream()
                .filter(each -> labs.containsAll(each.labs()))
                .toList();
    }

    /** The points of all tests of {@code step}. */
    public long pointsOf(LabStep step) {
        return course.leavesOut(step.name()) ? 0 : points.sumOf(step.name());
    }

    /** The next required step that has points; empty if there is none in this repository. */
    public Optional<LabStep> stepAfter(LabStep step) {
        return course.steps().stream()
                .dropWhile(each -> !each.equals(step))
                .skip(1)
                .filter(each -> course.isRequired(each.name())
                        && pointsOf(each) > 0
                        && !ofLab(each.lab(), "").isEmpty())
                .findFirst();
    }

    /** All graded tests, including those of steps that are optional or left out. */
    public List<TestCase> all() {
        return tests;
    }

    /** {@link #all} tests, and those that are {@linkplain TestCase#isOnlyInCheck only in checks}. */
    public List<TestCase> allWithChecks() {
        return withChecks;
    }

    /** The checks of all tasks that {@code step} builds on in its own lab, in the order of these tasks. */
    public List<TestCase> checksBefore(LabStep step) {
        return step.ownPrerequisites().stream()
                .filter(earlier -> earlier.lab().equals(step.lab()))
                .flatMap(earlier -> LabTask.of(earlier.name()).stream())
                .flatMap(task -> checkOf(task).stream())
                .toList();
    }

    /** The tests that form the check of {@code task}, in its order. */
    public List<TestCase> checkOf(LabTask task) {
        return task.tests().stream()
                .flatMap(name -> withChecks.stream().filter(test -> test.name().equals(name)))
                .toList();
    }

    /** The tests of the usual steps of {@code lab} and, if {@code step} is optional, those of all its optional steps. */
    public List<TestCase> ofLab(String lab, String step) {
        boolean withOptional =
                tests.stream().anyMatch(test -> test.optional() && test.step().equals(step));
        return tests.stream()
                .filter(test -> test.lab().equals(lab) && (withOptional || !test.optional()))
                .toList();
    }

    /** The names of the hidden tests. */
    public Set<String> hiddenNames() {
        return all().stream().filter(TestCase::hidden).map(TestCase::name).collect(Collectors.toSet());
    }

    /**
     * The tests that {@code targets} select. A target is {@code all}, an assignment, a lab, a step, a task, or the name or
     * title of a test.
     * The name may be that of one of the {@link Scenarios}.
     * Neither {@code all} nor a lab selects a step that does not count.
     * The words of a single title may also be separate targets, so that users need no quotation marks.
     *
     * @throws IllegalArgumentException if a target matches no test
     */
    public List<TestCase> select(List<String> targets) {
        return select(targets, false);
    }

    /** Like {@link #select(List)}, but {@code all} and a lab also select the optional steps. */
    public List<TestCase> selectWithOptional(List<String> targets) {
        return select(targets, true);
    }

    private List<TestCase> select(List<String> targets, boolean withOptional) {
        List<TestCase> matchingAllWords = matching(String.join(" ", targets), withOptional);
        if (!matchingAllWords.isEmpty()) {
            return matchingAllWords;
        }
        Set<TestCase> selected = new LinkedHashSet<>();
        for (String target : targets) {
            List<TestCase> matching = matching(target, withOptional);
            if (matching.isEmpty() && !course.defines(target)) {
                throw new IllegalArgumentException(
                        Text.format("run.no-such-target", target, Names.didYouMean(target, allNames())));
            }
            selected.addAll(matching);
        }
        return Stream.concat(
                        withChecks.stream().filter(selected::contains),
                        selected.stream().filter(TestCase::isScenario))
                .sorted(Comparator.comparing(TestCase::lab).thenComparing(TestCatalogue::positionOfStep))
                .toList();
    }

    private List<TestCase> matching(String name, boolean withOptional) {
        if (course.defines(name)) { // it may have the name of a lab or a test
            if (!assignments().contains(course.named(name))) {
                throw new IllegalArgumentException(Text.format("run.assignment-not-published", name));
            }
            List<String> parts = course.named(name).parts();
            return tests.stream().filter(test -> parts.contains(test.step())).toList();
        }
        Optional<LabTask> task = LabTask.named(name);
        if (task.isPresent()) {
            return checkOf(task.get());
        }
        List<TestCase> graded = withChecks.stream()
                .filter(test -> namesOf(test, withOptional).anyMatch(name::equalsIgnoreCase))
                .toList();
        // several targets such as "1A 1B" are also tried as one title, which must not make a grading read the scenarios
        boolean beginsWithTarget =
                name.contains(" ") && allNames().anyMatch(name.substring(0, name.indexOf(' '))::equalsIgnoreCase);
        if (!graded.isEmpty() || beginsWithTarget || !scenarios.mayContain(name)) {
            return graded;
        }
        return scenarios.compile(tests.stream().map(TestCase::name).collect(Collectors.toSet())).stream()
                .filter(test ->
                        Stream.of(Scenarios.NAME, test.name(), test.title()).anyMatch(name::equalsIgnoreCase))
                .toList();
    }

    private Stream<String> namesOf(TestCase test, boolean withOptional) {
        if (test.isOnlyInCheck()) {
            return Stream.of(test.name(), test.title(), test.shownTitle());
        }
        Stream<String> own = Stream.of(test.step(), test.name(), test.title(), test.shownTitle());
        if (course.leavesOut(test.step())) {
            boolean isWholeLab =
                    course.assignments().stream().noneMatch(each -> each.labs().contains(test.lab()));
            return isWholeLab && !test.optional() ? Stream.concat(Stream.of(test.lab()), own) : own;
        }
        return test.optional() && course.assignmentOf(test.step()).isEmpty() && !withOptional
                ? own
                : Stream.concat(Stream.of("all", test.lab()), own);
    }

    private Stream<String> allNames() {
        return Stream.concat(course.namesInFile().stream(), tests.stream().flatMap(test -> namesOf(test, true)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.compat.TestNames;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.PointsFile;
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
    private final Scenarios scenarios;

    /** Finds the graded tests of the labs in the repository to which this grader belongs. */
    public TestCatalogue() {
        this(Path.of(System.getProperty("lab.home", ".")));
    }

    /**
     * Finds the graded tests of the labs in the repository {@code home}, where instructors may have changed the points.
     *
     * @throws IllegalArgumentException if the {@link PointsFile} is invalid
     */
    public TestCatalogue(Path home) {
        scenarios = new Scenarios(home);
        List<TestCase> all =
                ReflectionSupport.findAllClassesInPackage(TESTS, type -> true, name -> name.endsWith("Tests")).stream()
                        .flatMap(TestCatalogue::gradedMethods)
                        .map(TestCase::of)
                        .toList();
        PointsFile points =
                new PointsFile(home, all.stream().map(TestCase::name).toList());
        tests = all.stream()
                .filter(test -> !isOmitted(home, test.lab()))
                .map(test -> test.with(points.pointsOf(test.name(), test.points()), test.runs()))
                .sorted(Comparator.comparing(TestCase::lab)
                        .thenComparing(TestCatalogue::positionOfStep)
                        .thenComparing(TestCase::step)
                        .thenComparing(TestCase::kind)
                        .thenComparing(TestCase::order)
                        .thenComparing(TestCase::className)
                        .thenComparing(TestCase::name))
                .toList();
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

    /** All graded tests, including those of optional steps. */
    public List<TestCase> all() {
        return tests;
    }

    /** The tests that count for {@code lab} and, if {@code step} is optional, those of all its optional steps. */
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
     * The tests that {@code targets} select. A target is {@code all}, a lab, a step, or the name or title of a test.
     * The name may be that of an earlier release, or of one of the {@link Scenarios}.
     * Neither {@code all} nor a lab selects an optional step.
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
            if (matching.isEmpty()) {
                throw new IllegalArgumentException(Text.format(
                        "run.no-such-target",
                        target,
                        Names.didYouMean(target, tests.stream().flatMap(test -> namesOf(test, true)))));
            }
            selected.addAll(matching);
        }
        return Stream.concat(
                        tests.stream().filter(selected::contains),
                        selected.stream().filter(TestCase::isScenario))
                .sorted(Comparator.comparing(TestCase::lab).thenComparing(TestCatalogue::positionOfStep))
                .toList();
    }

    private List<TestCase> matching(String name, boolean withOptional) {
        String target = tests.stream().anyMatch(test -> test.name().equals(name)) ? name : TestNames.current(name);
        List<TestCase> graded = tests.stream()
                .filter(test -> namesOf(test, withOptional).anyMatch(target::equalsIgnoreCase))
                .toList();
        // several targets such as "1A 1B" are also tried as one title, which must not make a grading read the scenarios
        boolean beginsWithTarget = name.contains(" ")
                && tests.stream()
                        .flatMap(test -> namesOf(test, true))
                        .anyMatch(name.substring(0, name.indexOf(' '))::equalsIgnoreCase);
        if (!graded.isEmpty() || beginsWithTarget || !scenarios.mayContain(name)) {
            return graded;
        }
        return scenarios.compile(tests.stream().map(TestCase::name).collect(Collectors.toSet())).stream()
                .filter(test ->
                        Stream.of(Scenarios.NAME, test.name(), test.title()).anyMatch(name::equalsIgnoreCase))
                .toList();
    }

    private static Stream<String> namesOf(TestCase test, boolean withOptional) {
        Stream<String> own = Stream.of(test.step(), test.name(), test.title(), test.shownTitle());
        return test.optional() && !withOptional ? own : Stream.concat(Stream.of("all", test.lab()), own);
    }
}

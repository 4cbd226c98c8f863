// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.compat.TestNames;
import io.multiraft.grader.course.PointsFile;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.text.Names;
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
        List<TestCase> all =
                ReflectionSupport.findAllClassesInPackage(TESTS, type -> true, name -> name.endsWith("Tests")).stream()
                        .flatMap(TestCatalogue::gradedMethods)
                        .map(TestCase::of)
                        .toList();
        PointsFile points =
                new PointsFile(home, all.stream().map(TestCase::name).toList());
        tests = all.stream()
                .filter(test -> !isOmitted(home, test.lab()))
                .map(test -> test.withPoints(points.pointsOf(test.name(), test.points())))
                .sorted(Comparator.comparing(TestCase::step)
                        .thenComparing(TestCase::kind)
                        .thenComparing(TestCase::order)
                        .thenComparing(TestCase::className)
                        .thenComparing(TestCase::name))
                .toList();
    }

    /** Whether the repository {@code home} leaves out {@code lab}, because its students do only earlier labs. */
    private static boolean isOmitted(Path home, String lab) {
        return Files.isDirectory(home.resolve(Layer.RAFT.module()))
                && !Files.isDirectory(home.resolve(Layer.firstOf(lab).module()));
    }

    private static Stream<Method> gradedMethods(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods()).filter(method -> method.isAnnotationPresent(Graded.class));
    }

    /** All graded tests. */
    public List<TestCase> all() {
        return tests;
    }

    /** The names of the hidden tests. */
    public Set<String> hiddenNames() {
        return all().stream().filter(TestCase::hidden).map(TestCase::name).collect(Collectors.toSet());
    }

    /**
     * The tests that {@code targets} select. A target is {@code all}, a lab, a step, or the name or title of a test.
     * The name may be that of an earlier release.
     * The words of a single title may also be separate targets, so that users need no quotation marks.
     *
     * @throws IllegalArgumentException if a target matches no test
     */
    public List<TestCase> select(List<String> targets) {
        List<TestCase> matchingAllWords = matching(String.join(" ", targets));
        if (!matchingAllWords.isEmpty()) {
            return matchingAllWords;
        }
        Set<TestCase> selected = new LinkedHashSet<>();
        for (String target : targets) {
            List<TestCase> matching = matching(target);
            if (matching.isEmpty()) {
                throw new IllegalArgumentException("there is no lab, step or test named " + target + suggestion(target)
                        + "; ./lab tests lists all names");
            }
            selected.addAll(matching);
        }
        return tests.stream().filter(selected::contains).toList();
    }

    private List<TestCase> matching(String name) {
        String target = tests.stream().anyMatch(test -> test.name().equals(name)) ? name : TestNames.current(name);
        return tests.stream()
                .filter(test -> target.equalsIgnoreCase("all") || namesOf(test).anyMatch(target::equalsIgnoreCase))
                .toList();
    }

    private static Stream<String> namesOf(TestCase test) {
        return Stream.of(test.lab(), test.step(), test.name(), test.title());
    }

    private String suggestion(String target) {
        return Names.suggestion(
                target, Stream.concat(Stream.of("all"), tests.stream().flatMap(TestCatalogue::namesOf)));
    }
}

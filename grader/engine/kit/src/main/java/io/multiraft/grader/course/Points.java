// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The points of the graded tests in a course. Instructors change those of a test or a whole step in the table {@code
 * [points]} of the course file. The file {@link #PROPERTIES} has the same lines, and is applied first.
 */
public final class Points {
    /** Path of a file in the repository. */
    public static final String PROPERTIES = "grader/points.properties";

    /** A graded test with its usual points. */
    public record Usual(String name, String step, int points) {}

    /** A line of {@code file}. {@code name} is today's name of a test of {@code step}, or the step itself. */
    public record Setting(String file, String name, String step, int points) {}

    private final List<Usual> tests;
    private final Map<String, Integer> pointsByTest = new HashMap<>();
    private final List<Setting> settings = new ArrayList<>();

    /**
     * Reads the settings of the repository {@code home}.
     *
     * @throws IllegalArgumentException if a line is invalid or names nothing
     */
    public Points(Path home, Course course, List<Usual> tests) {
        this.tests = tests;
        tests.forEach(test -> pointsByTest.put(test.name, test.points));
        apply(
                PROPERTIES,
                properties(home.resolve(PROPERTIES)),
                List.of(),
                (key, message) -> new IllegalArgumentException(PROPERTIES + ": " + message));
        TomlValue table = course.file().get("points");
        if (!table.isMissing()) {
            Map<String, String> lines = new LinkedHashMap<>();
            table.entries().forEach(entry -> lines.put(entry.key(), Integer.toString(entry.wholeNumber(0))));
            List<String> puzzles = CourseFile.puzzleNames(home);
            puzzles.forEach(lines::remove);
            apply(Course.PATH, lines, puzzles, (key, message) -> table.get(key).mistake(message));
        }
    }

    private void apply(
            String file,
            Map<String, String> lines,
            List<String> puzzles,
            BiFunction<String, String, IllegalArgumentException> mistake) {
        Map<String, String> keys = new HashMap<>();
        Map<String, Integer> chosen = new HashMap<>();
        for (String key : lines.keySet()) {
            String points = lines.get(key);
            String name = currentName(key);
            List<Usual> meant = testsOf(name);
            if (meant.isEmpty()) {
                Stream<String> known = Stream.concat(pointsByTest.keySet().stream(), puzzles.stream());
                throw mistake.apply(
                        key, Text.format("course.points-unknown-test", name, Names.didYouMean(name, known)));
            }
            if (!points.matches("\\d{1,6}")) {
                throw mistake.apply(key, Text.format("course.points-invalid", name, points));
            }
            String otherKey = keys.put(name, key);
            Integer otherPoints = chosen.put(name, Integer.valueOf(points));
            if (otherPoints != null && !otherPoints.equals(chosen.get(name))) {
                throw mistake.apply(key, Text.format("course.points-differ", otherKey, key));
            }
            settings.add(new Setting(file, name, meant.get(0).step, chosen.get(name)));
        }
        pointsByTest.replaceAll(chosen::getOrDefault);
        for (String step : Sets.difference(chosen.keySet(), pointsByTest.keySet())) {
            List<String> all = testsOf(step).stream().map(Usual::name).sorted().toList();
            List<String> others = all.stream()
                    .filter(test -> !chosen.containsKey(test) && !(isMereCheck(test) && pointsOf(test) == 0))
                    .toList();
            int fixed =
                    all.stream().mapToInt(test -> chosen.getOrDefault(test, 0)).sum();
            if (fixed > chosen.get(step) || (others.isEmpty() && fixed < chosen.get(step))) {
                throw mistake.apply(
                        keys.get(step), Text.format("course.points-of-step-differ", step, chosen.get(step), fixed));
            }
            divide(chosen.get(step) - fixed, others);
        }
    }

    /** Whether the test exists only as the check of a task. It gets no share of the points of its step. */
    public boolean isMereCheck(String name) {
        return LabTask.isCheck(name) && testsOf(name).stream().allMatch(test -> test.points == 0);
    }

    /** Today's name of the test or step that {@code key} means. */
    private String currentName(String key) {
        if (pointsByTest.containsKey(key)) {
            return key;
        }
        Optional<LabStep> step = LabStep.find(key);
        return step.isPresent() ? step.get().name() : TestNames.current(key);
    }

    /** The test with this name, or the tests of the step with this name. */
    private List<Usual> testsOf(String name) {
        return tests.stream()
                .filter(test -> test.name.equals(name) || test.step.equals(name))
                .toList();
    }

    /**
     * Divides {@code total} among tests in proportion to their present points. This is Adams's method of apportionment: no
     * test gets a second point before each that had points has one.
     */
    private void divide(int total, List<String> names) {
        boolean havePoints = names.stream().anyMatch(name -> pointsOf(name) > 0);
        Map<String, Integer> weights = Maps.toMap(names, name -> havePoints ? pointsOf(name) : 1);
        names.forEach(name -> pointsByTest.put(name, 0));
        List<String> candidates =
                names.stream().filter(name -> weights.get(name) > 0).toList();
        Comparator<String> byShare = Comparator.comparingDouble(
                        (String name) -> (double) pointsOf(name) / weights.get(name))
                .thenComparingInt(name -> -weights.get(name));
        for (int i = 0; i < total; i++) {
            pointsByTest.merge(Collections.min(candidates, byShare), 1, Integer::sum);
        }
    }

    private static Map<String, String> properties(Path file) {
        if (!Files.exists(file)) {
            return Map.of();
        }
        Properties properties = new Properties();
        String text = TextFile.read(file).replaceAll("[\\h&&[^\\t]]", " ");
        FileAccess.runUnchecked(() -> properties.load(new StringReader(text)));
        return new TreeMap<>(Maps.transformValues(Maps.fromProperties(properties), String::strip));
    }

    public int pointsOf(String test) {
        return pointsByTest.get(test);
    }

    /** The points of the test or step {@code name}. */
    public int sumOf(String name) {
        return testsOf(name).stream().mapToInt(test -> pointsOf(test.name)).sum();
    }

    /** The lines about tests and steps in both files. */
    public List<Setting> settings() {
        return Collections.unmodifiableList(settings);
    }

    /** The tests of {@code step} that usually have points, and have none now although no line names them. */
    public List<String> roundedToZero(String step) {
        return tests.stream()
                .filter(test -> test.step.equals(step) && test.points > 0 && pointsOf(test.name) == 0)
                .map(Usual::name)
                .filter(name -> settings.stream().map(Setting::name).noneMatch(name::equals))
                .sorted()
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.compat.TestNames;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The file {@code grader/points.properties}, with which instructors change the points of graded tests. Each line has
 * the form {@code TEST = POINTS}. Tests that the file does not contain keep their usual points.
 */
public final class PointsFile {
    /** Path of the file in the repository. */
    public static final String PATH = "grader/points.properties";

    private final Map<String, Integer> pointsByTest = new TreeMap<>();

    /**
     * Reads the file in the repository {@code home}. The file may be missing.
     *
     * @throws IllegalArgumentException if a line is invalid or names none of {@code tests}
     */
    public PointsFile(Path home, Collection<String> tests) {
        Map<String, String> namesByTest = new TreeMap<>();
        properties(home.resolve(PATH)).forEach((name, points) -> {
            String test = tests.contains(name) ? name : TestNames.current(name);
            if (!tests.contains(test)) {
                throw new IllegalArgumentException(
                        Text.format("course.points-unknown-test", PATH, test, Names.didYouMean(test, tests.stream())));
            } else if (!points.matches("\\d{1,6}")) {
                throw new IllegalArgumentException(Text.format("course.points-invalid", PATH, test, points));
            }
            String otherName = namesByTest.put(test, name);
            Integer otherPoints = pointsByTest.put(test, Integer.valueOf(points));
            if (otherPoints != null && !otherPoints.equals(pointsByTest.get(test))) {
                throw new IllegalArgumentException(Text.format("course.points-differ", PATH, otherName, name));
            }
        });
    }

    private static Map<String, String> properties(Path file) {
        if (!Files.exists(file)) {
            return Map.of();
        }
        Properties properties = new Properties();
        try (Reader text = new StringReader(TextFile.read(file).replaceAll("[\\h&&[^\\t]]", " "))) {
            properties.load(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> sorted = new TreeMap<>();
        properties
                .stringPropertyNames()
                .forEach(name -> sorted.put(name, properties.getProperty(name).strip()));
        return sorted;
    }

    /** The points that the file assigns to {@code test}, or {@code usualPoints} if the file does not list it. */
    public int pointsOf(String test, int usualPoints) {
        return pointsByTest.getOrDefault(test, usualPoints);
    }
}

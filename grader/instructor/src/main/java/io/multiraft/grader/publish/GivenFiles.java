// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.CourseFile;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.submission.GivenSources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The files in a student's repository that students must not change. The grader uses its own copy of the source files
 * among them.
 */
final class GivenFiles {
    private static final String OTHER_POINTS = ", so students may see other points than you; run ./lab course update";

    /** The files that decide the points. */
    private static final List<String> COURSE = List.of(Course.PATH, Points.PROPERTIES);

    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /** Finds the given code in {@code files}, which maps the paths in a student's repository to file contents. */
    GivenFiles(SortedMap<String, byte[]> files) {
        files.forEach((name, content) -> {
            if (GivenSources.isGivenSource(name)
                    || isOfCourse(name)
                    || name.endsWith("pom.xml")
                    || name.matches("lab(\\.cmd)?")
                    || name.endsWith(".jar")) {
                this.files.put(name, content);
            }
        });
    }

    /** The given source files of a module, as paths in the repository {@code home}. */
    static List<String> sources(Path home, String module) {
        return FileAccess.filesIn(home.resolve(module).resolve("src/main")).stream()
                .map(file -> FileAccess.relativePath(home, file))
                .filter(GivenSources::isGivenSource)
                .toList();
    }

    /**
     * Returns a line for each given file that is missing in {@code repository} or was changed, and for each source file
     * that was added to the given code.
     */
    List<String> problemsIn(Path repository) {
        List<String> problems = new ArrayList<>();
        files.forEach((name, expected) -> {
            Path file = repository.resolve(name);
            String advice = isOfCourse(name) ? OTHER_POINTS : "";
            if (!Files.isRegularFile(file)) {
                problems.add(name + " is missing" + advice);
            } else if (!hasSameCode(name, expected, FileAccess.readBytes(file))) {
                problems.add(name + " was changed" + advice);
            }
        });
        COURSE.stream()
                .filter(name -> !files.containsKey(name) && Files.exists(repository.resolve(name)))
                .forEach(name -> problems.add(name + " is not in your own repository" + OTHER_POINTS));
        for (String module : modules()) {
            if (Files.isDirectory(repository.resolve(module).resolve("src/main"))) {
                sources(repository, module).stream()
                        .filter(name -> !files.containsKey(name))
                        .forEach(name -> problems.add(name + " was added to the given code"));
            }
        }
        return problems;
    }

    private static boolean isOfCourse(String name) {
        return COURSE.contains(name) || name.startsWith(CourseFile.PUZZLES + "/");
    }

    private Set<String> modules() {
        Set<String> modules = new TreeSet<>();
        files.keySet().stream()
                .filter(GivenSources::isGivenSource)
                .forEach(name -> modules.add(name.substring(0, name.indexOf('/'))));
        return modules;
    }

    /** Like {@link #isUnchanged}, but in a source file, comments and layout do not count. */
    private static boolean hasSameCode(String name, byte[] expected, byte[] actual) {
        return isUnchanged(name, expected, actual)
                || (GivenSources.isGivenSource(name) && GivenSources.haveSameCode(expected, actual));
    }

    /**
     * Whether two versions of a file have the same meaning. Git and editors may change the line ends and the encoding, and jars with the same
     * entries can have different bytes.
     */
    static boolean isUnchanged(String name, byte[] expected, byte[] actual) {
        if (Arrays.equals(expected, actual)) {
            return true;
        }
        return name.endsWith(".jar")
                ? Jar.of(expected).hasSameEntriesAs(Jar.of(actual))
                : lines(expected).equals(lines(actual));
    }

    private static List<String> lines(byte[] text) {
        return TextFile.decode(text)
                .text()
                .stripTrailing()
                .lines()
                .map(String::stripTrailing)
                .toList();
    }
}

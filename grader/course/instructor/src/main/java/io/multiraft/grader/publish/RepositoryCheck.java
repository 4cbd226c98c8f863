// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Maps;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.CourseFile;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.submission.GivenSources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks that a repository can be given to students: it contains no code of the reference and no hidden tests, and
 * its given code is unchanged.
 *
 * @param home the repository to compare with, which must contain the reference
 */
public record RepositoryCheck(Path home) {
    private static final String OTHER_POINTS = ", so students may see other points than you; run ./lab course update";

    /** The files that decide the points. */
    private static final List<String> COURSE = List.of(Course.PATH, Points.PROPERTIES);
    /**
     * Returns one line for each problem of the repository in {@code folder}. The jars with which instructors publish
     * the reference are no problem, but cause {@code notes}.
     *
     * @throws IllegalArgumentException if {@code folder} is not a repository for students
     */
    public List<String> problemsOf(Path folder, Consumer<String> notes) {
        if (folder.toAbsolutePath().normalize().equals(home)) {
            throw new IllegalArgumentException(folder + " is your own repository, which contains the reference; name"
                    + " the repository for your students, which ./lab course new creates");
        }
        List<String> labs = Skeleton.labs(home).stream()
                .filter(lab -> Files.isDirectory(folder.resolve(Skeleton.moduleOf(home, lab))))
                .toList();
        if (labs.isEmpty()) {
            throw new IllegalArgumentException(folder + " is not a repository for students: it has no folder "
                    + Layer.RAFT.module() + "; ./lab course new creates one");
        }
        List<String> problems = new ArrayList<>(new LeakSearch(home, folder, notes).leaks());
        Map<String, byte[]> given =
                Maps.filterKeys(StudentRepository.like(folder, home, labs).files(), RepositoryCheck::isGiven);
        given.forEach((name, expected) -> {
            Path file = folder.resolve(name);
            String advice = isOfCourse(name) ? OTHER_POINTS : "";
            if (!Files.isRegularFile(file)) {
                problems.add(name + " is missing" + advice);
            } else if (!hasSameCode(name, expected, FileAccess.readBytes(file))) {
                problems.add(name + " was changed" + advice);
            }
        });
        COURSE.stream()
                .filter(name -> !given.containsKey(name) && Files.exists(folder.resolve(name)))
                .forEach(name -> problems.add(name + " is not in your own repository" + OTHER_POINTS));
        labs.stream()
                .flatMap(lab -> StudentRepository.givenSources(folder, Skeleton.moduleOf(home, lab)).stream())
                .filter(name -> !given.containsKey(name))
                .forEach(name -> problems.add(name + " was added to the given code"));
        return problems;
    }

    /** Whether students must not change the file. The grader uses its own copy of the source files among these. */
    private static boolean isGiven(String name) {
        return GivenSources.isGivenSource(name)
                || isOfCourse(name)
                || name.endsWith("pom.xml")
                || name.matches("lab(\\.cmd)?")
                || name.endsWith(".jar");
    }

    private static boolean isOfCourse(String name) {
        return COURSE.contains(name) || name.startsWith(CourseFile.PUZZLES + "/");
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

    private static List<String> lines(byte[] content) {
        String text = TextFile.decode(content).text().stripTrailing();
        return text.lines().map(String::stripTrailing).toList();
    }
}

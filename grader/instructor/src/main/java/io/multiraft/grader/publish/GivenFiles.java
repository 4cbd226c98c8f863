// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.CourseFile;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.JavaTokens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The files in a student's repository that students must not change. The grader uses its own copy of the source files
 * among them.
 */
public final class GivenFiles {
    private static final Pattern SOURCE =
            Pattern.compile("lab\\d-\\w+/src/main/(?!java/io/multiraft/lab\\d/).*\\.(java|proto)");

    private static final Pattern IMPORT = Pattern.compile(" import [^;]*+;?");

    private static final String OTHER_POINTS = ", so students may see other points than you; run ./lab course update";

    /** The files that decide the points. */
    private static final List<String> COURSE = List.of(Course.PATH, Points.PROPERTIES);

    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /** Finds the given code in {@code files}, which maps the paths in a student's repository to file contents. */
    GivenFiles(SortedMap<String, byte[]> files) {
        files.forEach((name, content) -> {
            if (isGivenSource(name)
                    || isOfCourse(name)
                    || name.endsWith("pom.xml")
                    || name.matches("lab(\\.cmd)?")
                    || name.endsWith(".jar")) {
                this.files.put(name, content);
            }
        });
    }

    /**
     * Whether {@code name}, the path of a file in a repository, is the name of a source file that students must not
     * change.
     */
    public static boolean isGivenSource(String name) {
        return SOURCE.matcher(name).matches() && !SolutionFiles.isLeftover(name);
    }

    /** The same for a repository that is in any folder of a submission. */
    public static boolean isGivenSourceInAnyFolder(String path) {
        return isGivenSource(inRepository(path));
    }

    private static String inRepository(String path) {
        return path.replaceFirst("^.*/(?=lab\\d-\\w+/src/main/)", "");
    }

    /** The given source files of a module, as paths in the repository {@code home}. */
    static List<String> sources(Path home, String module) {
        return FileAccess.filesIn(home.resolve(module).resolve("src/main")).stream()
                .map(file -> FileAccess.relativePath(home, file))
                .filter(GivenFiles::isGivenSource)
                .toList();
    }

    /**
     * The given source files among {@code submitted} files that differ from the original in the repository {@code
     * home}. The submission may contain the student's repository in any folder.
     *
     * @param labs the labs whose given code is compared
     */
    public static List<String> changedIn(SortedMap<String, byte[]> submitted, Path home, List<String> labs) {
        List<String> changed = new ArrayList<>();
        submitted.forEach((path, content) -> {
            String name = inRepository(path);
            Path original = home.resolve(name);
            if (isGivenSource(name)
                    && labs.contains(name.substring(0, name.indexOf('-')))
                    && Files.isRegularFile(original)
                    && !hasSameCode(name, FileAccess.readBytes(original), content)
                    && !ReleasedFiles.contains(content)) {
                changed.add(name);
            }
        });
        return changed;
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
                .filter(GivenFiles::isGivenSource)
                .forEach(name -> modules.add(name.substring(0, name.indexOf('/'))));
        return modules;
    }

    /** Like {@link #isUnchanged}, but in a source file, comments and layout do not count. */
    private static boolean hasSameCode(String name, byte[] expected, byte[] actual) {
        return isUnchanged(name, expected, actual)
                || (isGivenSource(name) && codeOf(expected).equals(codeOf(actual)));
    }

    /** A source file without its comments and its layout, which includes the order of the imports. */
    private static String codeOf(byte[] source) {
        String tokens = JavaTokens.of(TextFile.decode(source).text()).stream()
                .filter(token -> !token.isComment() && !token.text().isEmpty())
                .map(token -> token.text().stripIndent()) // a text block has several lines
                .collect(Collectors.joining(" ", " ", ""));
        return IMPORT.matcher(tokens).results().map(MatchResult::group).sorted().collect(Collectors.joining())
                + IMPORT.matcher(tokens).replaceAll("");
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

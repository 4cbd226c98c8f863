// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The source files of the graded tests and their fixtures that students may read. */
public record TestSources(Path home) {
    /** Where they are in a repository that has only the compiled grader. */
    public static final String FOLDER = "grader/sources";

    private static final String PACKAGE = "io/multiraft/grader/tests";

    public TestSources {
        home = LabHome.repositoryOf(home);
    }

    /** The files by their path in a source folder. Hidden tests are left out, and so are models of a solution. */
    public SortedMap<String, Path> files() {
        SortedMap<String, Path> files = new TreeMap<>();
        Stream.concat(Stream.of("", "engine/kit/"), LabDescription.ALL.stream().map(lab -> lab.name() + "/"))
                .map(module -> home.resolve("grader/" + module + "src/main/java"))
                .forEach(root -> add(root, files));
        add(home.resolve(FOLDER), files);
        return files;
    }

    private static void add(Path root, SortedMap<String, Path> files) {
        for (Path file : FileAccess.filesIn(root.resolve(PACKAGE))) {
            String name = FileAccess.relativePath(root, file);
            if (name.endsWith(".java")
                    && !SolutionFiles.isLeftover(name)
                    && !name.startsWith(PACKAGE + "/hidden/")
                    && !name.endsWith("ModelTest.java")) {
                files.putIfAbsent(name, file);
            }
        }
    }

    /** The file that declares {@code test}; empty if the test is hidden, or if the file is missing. */
    public Optional<Path> fileOf(TestCase test) {
        String name = test.className().replaceFirst("\\$.*", "").replace('.', '/') + ".java";
        return test.isScenario()
                ? Optional.of(new Scenarios(home).sources().root().resolve(name))
                        .filter(Files::exists)
                : Optional.ofNullable(files().get(name));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Catalogue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The source files of all modules of the grader, without the host, the client library and its own tests. */
public final class GraderSources {
    public static final Path HOME =
            Path.of(System.getProperty("lab.home")).toAbsolutePath().normalize();

    /** Whether tests write the generated files, which they otherwise only check. */
    static final boolean UPDATES = "update".equals(System.getProperty("handouts"));

    private GraderSources() {}

    /** The folders of the modules. */
    public static List<Path> modules() {
        return allModules().stream()
                .filter(folder -> Stream.of("host", "client", "testing").noneMatch(folder::endsWith))
                .toList();
    }

    /** The same, with the modules that the other methods leave out. */
    public static List<Path> allModules() {
        Path grader = HOME.resolve("grader");
        return Stream.concat(FileAccess.list(grader).stream(), Stream.of(grader))
                .filter(Files::isDirectory)
                .flatMap(folder -> folder.resolve("pom.xml").toFile().isFile()
                        ? Stream.of(folder)
                        : FileAccess.list(folder).stream())
                .filter(folder -> folder.resolve("pom.xml").toFile().isFile())
                .toList();
    }

    /** The files whose path below {@code src/main} matches {@code regex}. */
    public static List<Path> files(String regex) {
        return modules().stream()
                .map(module -> module.resolve("src/main"))
                .flatMap(main -> FileAccess.filesIn(main).stream()
                        .filter(file -> FileAccess.relativePath(main, file).matches(regex)))
                .toList();
    }

    /** The whole catalogue, by key. */
    public static SortedMap<String, Catalogue.Entry> catalogue() {
        SortedMap<String, Catalogue.Entry> entries = new TreeMap<>();
        for (Path file : files("resources/io/multiraft/grader/text/[^_]+")) {
            Map<String, Catalogue.Entry> area =
                    Catalogue.area(file.getFileName().toString().replace(".properties", ""));
            entries.putAll(area);
        }
        return entries;
    }

    /** The text of a file in the repository. */
    static String read(String path) {
        return FileAccess.read(HOME.resolve(path));
    }

    /** Checks a generated {@code file}, after writing it if {@link #UPDATES} is set. */
    static void assertIsUpToDate(Path file, String expected) {
        if (UPDATES) {
            FileAccess.write(file, expected);
        }
        assertThat(FileAccess.read(file))
                .as("to update %s, run .ci/regenerate", file)
                .isEqualTo(expected);
    }

    /** Passes the syntax tree of each of the {@code files} to {@code action}. */
    static void parse(List<Path> files, Consumer<CompilationUnitTree> action) throws IOException {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) javac.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(files));
            task.parse().forEach(action);
        }
    }
}

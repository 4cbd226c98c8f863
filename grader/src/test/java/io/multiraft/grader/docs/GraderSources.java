// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Catalogue;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The source files of all modules of the grader, without the host, the client library and its own tests. */
public final class GraderSources {
    public static final Path HOME =
            Path.of(System.getProperty("lab.home")).toAbsolutePath().normalize();

    private GraderSources() {}

    /** The folders of the modules. */
    public static List<Path> modules() {
        Path grader = HOME.resolve("grader");
        return Stream.concat(
                        Stream.of(grader.toFile().listFiles()).map(File::toPath).sorted(), Stream.of(grader))
                .filter(folder -> folder.resolve("pom.xml").toFile().isFile())
                .filter(folder -> Stream.of("host", "client", "testing").noneMatch(folder::endsWith))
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
}

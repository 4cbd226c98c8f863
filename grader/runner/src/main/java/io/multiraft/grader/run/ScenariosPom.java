// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The Maven module of a student's {@link Scenarios}. Only an IDE needs it: it names the jars of the grader. */
public final class ScenariosPom {
    /** The place of the module in a repository. */
    public static final String PATH = Scenarios.NAME + "/pom.xml";

    private static final Pattern VERSION = Pattern.compile("<version>([^<]*)</version>");

    private static final String DEPENDENCY = """
            <dependency>
              <groupId>io.multiraft.jars</groupId>
              <artifactId>%s</artifactId>
              <version>${project.version}</version>
              <scope>system</scope>
              <systemPath>${repository}/%s</systemPath>
            </dependency>
            """.indent(4);

    private ScenariosPom() {}

    /** Adds the module to the repository {@code home}, unless it has one. A students' repository has one. */
    public static void addTo(Path home) {
        if (!Files.exists(home.resolve(PATH))) {
            Path libraries =
                    home.resolve(Files.exists(home.resolve("grader/pom.xml")) ? "grader/target/lab/lib" : "grader/lib");
            FileAccess.write(
                    home.resolve(PATH),
                    text(
                            home,
                            FileAccess.filesIn(libraries).stream()
                                    .map(jar -> FileAccess.relativePath(home, jar))
                                    .toList()));
        }
    }

    /** The text for these {@code jars}, which are paths in the repository. */
    public static String text(Path home, Collection<String> jars) {
        String version = VERSION.matcher(TextFile.read(home.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return FileAccess.resource(ScenariosPom.class, "scenarios-pom.xml")
                .replace("{version}", version)
                .replace(
                        "{dependencies}\n",
                        jars.stream()
                                .map(jar -> DEPENDENCY.formatted(jar.replaceAll(".*/|\\.jar$", ""), jar))
                                .collect(Collectors.joining()));
    }
}

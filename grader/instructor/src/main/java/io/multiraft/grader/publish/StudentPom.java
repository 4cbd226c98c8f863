// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Adapts the {@code pom.xml} of a lab for students. An IDE would mark all uses of the messages and services as errors
 * until Maven has generated their classes. So the module takes these classes from the grader's jars instead.
 */
final class StudentPom {
    private static final Pattern UNUSED_PLUGINS = Pattern.compile("(?s) *<plugin>\\s*<groupId>[^<]*</groupId>\\s*"
            + "<artifactId>(protobuf-maven-plugin|maven-dependency-plugin)</artifactId>.*?</plugin>\n");

    /** Maven warns if the path of a dependency names the folder of the project directly. */
    private static final String PROPERTIES = """
              <properties>
                <grader.libraries>${project.basedir}/../grader/lib</grader.libraries>
              </properties>

            """;

    private static final String DEPENDENCY = """
                <!-- compiled given code, with the classes that were generated from the .proto files -->
                <dependency>
                  <groupId>io.multiraft</groupId>
                  <artifactId>%s-generated</artifactId>
                  <version>${project.version}</version>
                  <scope>system</scope>
                  <systemPath>${grader.libraries}/%s</systemPath>
                </dependency>
            """;

    private static final Pattern HOST = Pattern.compile(
            " *<dependency>\\s*<groupId>io.multiraft</groupId>\\s*<artifactId>host</artifactId>(?s:.*?)</dependency>\n");

    private static final Pattern LIBRARY =
            Pattern.compile("(?s) *<dependency>\\s*<groupId>(?!io.multiraft<).*?</dependency>\n");

    private StudentPom() {}

    /** Students get the host as a jar, so their lab 1 needs no bundle and has the name of its folder. */
    static String withoutHostModule(String pom) {
        return HOST.matcher(pom).replaceAll("").replace("lab1-raft-core", "lab1-raft");
    }

    /** Adds the libraries that {@code hostPom} declares, because a jar in a folder brings none with it. */
    static String withLibrariesOf(String hostPom, String pom) {
        String missing = LIBRARY.matcher(hostPom)
                .results()
                .map(MatchResult::group)
                .filter(library -> !pom.contains(library))
                .collect(Collectors.joining());
        return pom.replace("\n  </dependencies>\n", "\n" + missing + "  </dependencies>\n");
    }

    /** Removes the plugins that only the grader's own build needs. */
    static String withoutUnusedPlugins(String pom) {
        return UNUSED_PLUGINS
                .matcher(pom)
                .replaceAll("")
                .replaceFirst("\n  <build>\\s*<plugins>\\s*</plugins>\\s*</build>\n", "");
    }

    /**
     * Returns the adapted text. A text that is already adapted remains unchanged.
     *
     * @param jars names of the jars in {@code grader/lib} of this module, of the labs before it, and of the host
     */
    static String withGeneratedClasses(String pom, List<String> jars) {
        if (pom.contains("<grader.libraries>")) {
            return pom;
        }
        StringBuilder dependencies = new StringBuilder();
        jars.forEach(jar -> dependencies.append(DEPENDENCY.formatted(jar.substring(0, "lab1".length()), jar)));
        return withoutUnusedPlugins(withoutHostModule(pom))
                .replace("\n  <dependencies>\n", "\n" + PROPERTIES + "  <dependencies>\n")
                .replace("\n  </dependencies>\n", "\n" + dependencies + "  </dependencies>\n");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import java.util.List;
import java.util.regex.Pattern;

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
                <!-- the classes that were generated from the .proto files -->
                <dependency>
                  <groupId>io.multiraft</groupId>
                  <artifactId>%s-generated</artifactId>
                  <version>${project.version}</version>
                  <scope>system</scope>
                  <systemPath>${grader.libraries}/%s</systemPath>
                </dependency>
            """;

    private StudentPom() {}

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
     * @param jars names of the jars in {@code grader/lib} of this module and of the labs before it
     */
    static String withGeneratedClasses(String pom, List<String> jars) {
        if (pom.contains("<grader.libraries>")) {
            return pom;
        }
        StringBuilder dependencies = new StringBuilder();
        jars.forEach(jar -> dependencies.append(DEPENDENCY.formatted(jar.substring(0, "lab1".length()), jar)));
        return withoutUnusedPlugins(pom)
                .replace("\n  <dependencies>\n", "\n" + PROPERTIES + "  <dependencies>\n")
                .replace("\n  </dependencies>\n", "\n" + dependencies + "  </dependencies>\n");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import com.google.common.xml.XmlEscapers;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The files with which an IDE resolves the types in the copy of a hunt. They refer to the jars of this grader. */
final class MavenProject {
    private static final String POM = """
            <?xml version="1.0" encoding="UTF-8"?>
            <!-- For IDEs. Each ./lab command in the folder of the hunt brings this file up to date. -->
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              <groupId>io.multiraft.hunt</groupId>
              <artifactId>%s</artifactId>
              <version>1</version>
            %s</project>
            """;

    private static final String ROOT = """
              <packaging>pom</packaging>
              <modules>
            %s  </modules>
            """;

    /** Maven warns if the path of a dependency names the folder of the project directly. */
    private static final String MODULE = """
              <properties>
                <maven.compiler.release>25</maven.compiler.release>
                <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                <hunt>${project.basedir}/..</hunt>
              </properties>
              <dependencies>
            %s  </dependencies>
            """;

    private static final String DEPENDENCY = """
                <dependency>
                  <groupId>io.multiraft.given</groupId>
                  <artifactId>%s</artifactId>
                  <version>1</version>
                  <scope>system</scope>
                  <systemPath>%s</systemPath>
                </dependency>
            """;

    private MavenProject() {}

    /** Writes the files into the folder {@code hunt}, unless they fit its present place. */
    static void update(Path hunt) {
        String dependencies = dependencies(FileAccess.unchecked(() -> hunt.toRealPath()));
        StringBuilder modules = new StringBuilder();
        for (String module :
                Stream.of(Layer.values()).map(Layer::module).distinct().toList()) {
            if (Files.isDirectory(hunt.resolve(module))) {
                modules.append("    <module>").append(module).append("</module>\n");
                write(hunt.resolve(module), POM.formatted(module, MODULE.formatted(dependencies)));
            }
        }
        write(hunt, POM.formatted("bug-hunt", ROOT.formatted(modules)));
    }

    private static String dependencies(Path hunt) {
        StringBuilder dependencies = new StringBuilder();
        for (Path jar : LayerCompiler.frameworkClassPath()) {
            boolean isOnSameDrive = jar.getRoot().equals(hunt.getRoot());
            String path = isOnSameDrive ? "${hunt}/" + FileAccess.relativePath(hunt, jar) : jar.toString();
            dependencies.append(DEPENDENCY.formatted(
                    jar.getFileName(), XmlEscapers.xmlContentEscaper().escape(path)));
        }
        return dependencies.toString();
    }

    private static void write(Path folder, String pom) {
        Path file = folder.resolve("pom.xml");
        if (!Files.exists(file) || !FileAccess.read(file).equals(pom)) {
            FileAccess.write(file, pom);
        }
    }
}

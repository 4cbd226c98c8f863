// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.maven;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that make a folder with the sources of some labs a Maven project. The project needs nothing but libraries from
 * the central repository, because it includes the sources that were generated from the {@code .proto} files.
 */
public final class StudentProject {
    private static final String SCENARIOS = "scenarios";
    private static final String CLIENT_EXAMPLE = "docs/examples/client";
    private static final String GRADER_JAR = "grader/grader.jar";

    /** The folder in the jar of a lab into which its build copies the generated sources. */
    private static final String GENERATED = "generated-sources";

    private final SortedMap<String, byte[]> files = new TreeMap<>();

    private StudentProject() {}

    /**
     * The files for a repository with a compiled grader, by their paths.
     *
     * @param modules the folders of the labs, in their order
     * @param jars the names of the files in {@code grader/lib}
     */
    public static SortedMap<String, byte[]> withGrader(List<String> modules, Collection<String> jars) {
        StudentProject project = new StudentProject();
        project.addLabs("multi-raft-labs", modules, List.of(SCENARIOS, CLIENT_EXAMPLE), template("root-profiles"));
        project.addScenarios(GRADER_JAR);
        project.addPom(CLIENT_EXAMPLE, template("client").replace("{grader-jar}", GRADER_JAR));
        project.addPom(
                "grader/ide",
                template("ide")
                        .replace(
                                "{jars}\n",
                                each(jars, jar -> template("ide-jar").replace("{jar}", jar))));
        return project.files;
    }

    /** The files for the copy of a bug hunt. */
    public static SortedMap<String, byte[]> onlyLabs(List<String> modules) {
        StudentProject project = new StudentProject();
        project.addLabs("bug-hunt", modules, List.of(), "");
        return project.files;
    }

    /** Adds the module of the scenarios to a clone of this project. All other repositories have it already. */
    public static void addScenariosTo(Path home) {
        if (Files.exists(home.resolve("grader/pom.xml"))) {
            StudentProject project = new StudentProject();
            project.addScenarios("grader/target/lab/grader.jar");
            FileAccess.writeAll(home, project.files);
        }
    }

    /**
     * Writes the files for the archive of {@code mvn package}.
     *
     * @param args the folder with the libraries of the grader, and the folder to write
     */
    public static void main(String[] args) {
        List<String> jars = FileAccess.list(Path.of(args[0])).stream()
                .map(jar -> jar.getFileName().toString())
                .toList();
        FileAccess.deleteFolder(Path.of(args[1]));
        FileAccess.writeAll(Path.of(args[1]), withGrader(allModules(), jars));
    }

    /** The folders of all labs, in their order. */
    public static List<String> allModules() {
        return Stream.of(Layer.values()).map(Layer::module).distinct().toList();
    }

    private void addScenarios(String graderJar) {
        addPom(SCENARIOS, template("scenarios").replace("{grader-jar}", graderJar));
        add(SCENARIOS + "/src/main/resources/.gitkeep", ""); // Maven warns if a module has nothing but tests
    }

    private void addLabs(String name, List<String> labs, List<String> otherModules, String profiles) {
        List<String> modules = new ArrayList<>(labs);
        modules.addAll(otherModules);
        add(
                "pom.xml",
                template("root")
                        .replace("{name}", name)
                        .replace("{modules}\n", each(modules, module -> "    <module>" + module + "</module>\n"))
                        .replace("{profiles}\n", profiles));
        String earlierLab = "";
        for (String module : labs) {
            addPom(
                    module,
                    template("lab")
                            .replace("{name}", name)
                            .replace("{module}", module)
                            .replace("{earlier-lab}\n", earlierLab));
            generatedSources(module).forEach((path, source) -> files.put(module + "/src/main/java/" + path, source));
            earlierLab = template("earlier-lab").replace("{module}", module);
        }
    }

    private static SortedMap<String, byte[]> generatedSources(String module) {
        Path classes = Stream.of(Layer.values())
                .filter(layer -> layer.module().equals(module))
                .map(layer -> LayerCompiler.locationOf(layer.factories().getFirst()))
                .findFirst()
                .orElseThrow();
        if (Files.isDirectory(classes)) {
            return FileAccess.readAll(classes.resolve(GENERATED));
        }
        return FileAccess.unchecked(() -> {
            try (FileSystem jar = FileSystems.newFileSystem(classes)) {
                return FileAccess.readAll(jar.getPath("/", GENERATED));
            }
        });
    }

    private static String each(Collection<String> items, Function<String, String> text) {
        return items.stream().map(text).collect(Collectors.joining());
    }

    private static String template(String name) {
        return FileAccess.resource(StudentProject.class, name + ".xml");
    }

    private void addPom(String folder, String text) {
        add(folder + "/pom.xml", text);
    }

    private void add(String path, String text) {
        files.put(path, text.getBytes(StandardCharsets.UTF_8));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.base.Splitter;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.LayerCompiler;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * The compiled grader with its libraries, as a student's repository contains it. It is made from the class path of this
 * process, so that students get exactly the grader that their instructor uses.
 */
final class GraderProgram {
    private static final String MAIN_CLASS = "io.multiraft.grader.cli.Main";
    private static final String MANIFEST = "META-INF/MANIFEST.MF";
    private static final String OWN_CODE = "io/multiraft/";

    /**
     * The file that lists the classes that the launcher puts into a class data sharing archive, so that commands start
     * faster.
     */
    private static final String CLASS_LIST = "classes.txt";

    private GraderProgram() {}

    /** The files by their path in the folder {@code grader}. */
    static SortedMap<String, byte[]> files() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        Jar grader = null;
        for (Path element : classPath()) {
            Jar content = Files.isDirectory(element) ? Jar.ofFolder(element) : Jar.of(FileAccess.readBytes(element));
            if (content.containsPrefix(MAIN_CLASS.replace('.', '/'))) {
                grader = forStudents(content);
            } else if (content.containsPrefix(OWN_CODE)) {
                files.put("lib/" + nameOf(element), forStudents(content).toBytes());
            } else if (Files.isRegularFile(element) && !onlyRefersToGrader(element)) {
                files.put("lib/" + nameOf(element), FileAccess.readBytes(element));
            }
        }
        if (grader == null) {
            throw new IllegalStateException("the class path does not contain " + MAIN_CLASS);
        }
        files.put("grader.jar", grader.with(MANIFEST, manifest(files.keySet())).toBytes());
        Path classList = LayerCompiler.locationOf(GraderProgram.class).resolveSibling(CLASS_LIST);
        if (Files.exists(classList)) {
            files.put(CLASS_LIST, FileAccess.readBytes(classList));
        }
        return files;
    }

    /** The jars and folders of the class path, without the tests of this project. */
    private static List<Path> classPath() {
        Set<Path> elements = new LinkedHashSet<>();
        for (String name : Splitter.on(File.pathSeparatorChar).split(System.getProperty("java.class.path"))) {
            Path element = Path.of(name).toAbsolutePath().normalize();
            if (Files.exists(element) && !element.endsWith("test-classes")) {
                addWithLibraries(element, elements);
            }
        }
        return List.copyOf(elements);
    }

    private static void addWithLibraries(Path element, Set<Path> elements) {
        if (elements.add(element)) {
            librariesOf(element).forEach(library -> addWithLibraries(library, elements));
        }
    }

    /** On Windows, the launcher may start a temporary jar that has nothing but a manifest. */
    private static boolean onlyRefersToGrader(Path jar) {
        return librariesOf(jar).contains(LayerCompiler.locationOf(GraderProgram.class));
    }

    /** The jars that the manifest of a jar adds to the class path. */
    private static List<Path> librariesOf(Path element) {
        if (Files.isDirectory(element)) {
            return List.of();
        }
        try (JarFile jar = new JarFile(element.toFile())) {
            Manifest manifest = jar.getManifest();
            String names =
                    manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            return names == null
                    ? List.of()
                    : Splitter.on(' ')
                            .splitToStream(names)
                            .map(name ->
                                    name.startsWith("file:") ? Path.of(URI.create(name)) : element.resolveSibling(name))
                            .filter(Files::isRegularFile)
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Name of the jar for {@code element}; the classes of a module are in {@code MODULE/target/classes}. */
    private static String nameOf(Path element) {
        return Files.isDirectory(element)
                ? element.getParent().getParent().getFileName() + ".jar"
                : element.getFileName().toString();
    }

    /**
     * Removes the hidden tests, the packages that students write, and the reference. The students' packages may contain
     * an instructor's own solution. The reference is on the class path when this project's tests run.
     */
    private static Jar forStudents(Jar code) {
        return code.without(name -> name.matches("io/multiraft/(lab\\d|solutions)/.*") || HiddenTests.contains(name));
    }

    private static byte[] manifest(Iterable<String> libraries) {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, MAIN_CLASS);
        attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", libraries));
        attributes.putValue("Enable-Native-Access", "ALL-UNNAMED");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            manifest.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}

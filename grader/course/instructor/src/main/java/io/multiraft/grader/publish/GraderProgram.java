// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.base.Splitter;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ClassList;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * The compiled grader with its libraries, as a student's repository contains it. It is made from the class path of this
 * process, so that students get exactly the grader that their instructor uses.
 */
public final class GraderProgram {
    /** The folder of the graded tests that students do not get. */
    static final String HIDDEN_TESTS = "io/multiraft/grader/tests/hidden/";

    private static final String MAIN_CLASS = "io.multiraft.grader.cli.Main";
    private static final String MANIFEST = "META-INF/MANIFEST.MF";
    private static final String OWN_CODE = "io/multiraft/";
    private static final Pattern SOLUTION = Pattern.compile(OWN_CODE + "(lab\\d|solutions)/.*");

    private GraderProgram() {}

    /** The files by their path in the folder {@code grader}. */
    static SortedMap<String, byte[]> files() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        Jar grader = null;
        for (Map.Entry<Path, Jar> entry : classPath().entrySet()) {
            Path element = entry.getKey();
            Jar content = entry.getValue();
            if (content.containsPrefix(MAIN_CLASS.replace('.', '/'))) {
                grader = forStudents(content);
                Path classList = ClassList.of(element);
                if (Files.exists(classList)) {
                    files.put(classList.getFileName().toString(), FileAccess.readBytes(classList));
                }
            } else if (content.containsPrefix(OWN_CODE)) {
                files.put("lib/" + nameOf(element), forStudents(content).toBytes());
            } else if (Files.isRegularFile(element) && !hasOnlyManifest(content)) {
                files.put("lib/" + nameOf(element), FileAccess.readBytes(element));
            }
        }
        if (grader == null) {
            throw new IllegalStateException("the class path does not contain " + MAIN_CLASS);
        }
        files.put(
                "grader.jar",
                grader.with(MANIFEST, manifest(files.subMap("lib/", "lib0"))).toBytes());
        return files;
    }

    /** The jars and folders of the class path, without the tests of this project. */
    private static Map<Path, Jar> classPath() {
        Map<Path, Jar> elements = new LinkedHashMap<>();
        for (String name : Splitter.on(File.pathSeparatorChar).split(System.getProperty("java.class.path"))) {
            Path element = Path.of(name).toAbsolutePath().normalize();
            if (Files.exists(element) && !element.endsWith("test-classes")) {
                addWithLibraries(element, elements);
            }
        }
        return elements;
    }

    /** The manifest of a jar can add other jars to the class path. */
    private static void addWithLibraries(Path element, Map<Path, Jar> elements) {
        if (Files.isDirectory(element)) {
            elements.put(element, new Jar(FileAccess.readAll(element)));
        } else if (!elements.containsKey(element)) {
            elements.put(element, Jar.of(FileAccess.readBytes(element)));
            byte[] text = elements.get(element).entries().getOrDefault(MANIFEST, new byte[0]);
            Manifest manifest = FileAccess.unchecked(() -> new Manifest(new ByteArrayInputStream(text)));
            Splitter.on(' ')
                    .splitToStream(Objects.toString(manifest.getMainAttributes().get(Attributes.Name.CLASS_PATH), ""))
                    .map(name -> name.startsWith("file:") ? Path.of(URI.create(name)) : element.resolveSibling(name))
                    .filter(Files::isRegularFile)
                    .forEach(library -> addWithLibraries(library, elements));
        }
    }

    /** On Windows, the launcher may start a temporary jar that has nothing but a manifest. */
    private static boolean hasOnlyManifest(Jar jar) {
        return jar.entries().keySet().equals(Set.of(MANIFEST));
    }

    /** Name of the jar for {@code element}; the classes of a module are in {@code MODULE/target/classes}. */
    private static String nameOf(Path element) {
        if (!Files.isDirectory(element)) {
            return element.getFileName().toString();
        }
        Path module = element.getParent().getParent();
        return module.getFileName() + ".jar";
    }

    /**
     * Removes the hidden tests, the packages that students write, and the reference. The students' packages may contain
     * an instructor's own solution. The reference is on the class path when this project's tests run.
     */
    private static Jar forStudents(Jar code) {
        return code.without(name -> SOLUTION.matcher(name).matches() || name.contains(HIDDEN_TESTS));
    }

    private static byte[] manifest(Map<String, byte[]> libraries) {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, MAIN_CLASS);
        attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", libraries.keySet()));
        // the launcher renews its caches when grader.jar changes, so this jar must change whenever a library does
        Hasher hasher = Hashing.sha256().newHasher();
        libraries.values().forEach(hasher::putBytes);
        attributes.putValue("Libraries-Hash", hasher.hash().toString());
        attributes.putValue("Enable-Native-Access", "ALL-UNNAMED");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FileAccess.runUnchecked(() -> manifest.write(bytes));
        return bytes.toByteArray();
    }
}

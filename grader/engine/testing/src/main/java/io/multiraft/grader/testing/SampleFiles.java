// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Builds the files that students hand in. */
public final class SampleFiles {
    /** The root of this repository. */
    public static final Path HOME = Path.of(System.getProperty("lab.home"));

    /** The folder of the package of lab 1 in a repository. */
    public static final String LAB1 = "lab1-raft/src/main/java/io/multiraft/lab1/";

    private static final List<String> MODULES = List.of("lab1-raft", "lab2-kv", "lab3-configserver", "lab4-shardkv");

    private SampleFiles() {}

    /** The reference of {@code lab} as a student's package, by file name. */
    public static Map<String, byte[]> solved(String lab) {
        Map<String, byte[]> files = filesIn(HOME.resolve("solutions/src/main/java/io/multiraft/solutions/" + lab));
        files.replaceAll(
                (name, content) -> bytes(text(content).replace("io.multiraft.solutions.lab", "io.multiraft.lab")));
        return files;
    }

    /** Writes {@link #solved} into a student's {@code repository}, with an {@code edit} of each file. Returns the folder. */
    public static Path writeSolved(Path repository, String lab, UnaryOperator<String> edit) {
        String module = MODULES.stream()
                .filter(name -> name.startsWith(lab))
                .findFirst()
                .orElseThrow();
        Path folder = repository.resolve(module + "/src/main/java/io/multiraft/" + lab);
        try {
            Files.createDirectories(folder);
            for (Map.Entry<String, byte[]> file : solved(lab).entrySet()) {
                Files.writeString(folder.resolve(file.getKey()), edit.apply(text(file.getValue())));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder;
    }

    /** The same with a {@code replacement} for {@code text}, which must occur in exactly one file. */
    public static Path writeSolved(Path repository, String lab, String text, String replacement) {
        assertThat(solved(lab).values().stream()
                        .filter(file -> text(file).contains(text))
                        .count())
                .as(text)
                .isOne();
        return writeSolved(repository, lab, source -> source.replace(text, replacement));
    }

    /** The skeleton of lab 1, by file name. */
    public static Map<String, byte[]> skeleton() {
        return filesIn(HOME.resolve(LAB1));
    }

    /** All files in {@code folder}, by their paths. */
    public static Map<String, byte[]> filesIn(Path folder) {
        Map<String, byte[]> files = new TreeMap<>();
        if (!Files.isDirectory(folder)) {
            return files;
        }
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                files.put(
                        folder.relativize(file).toString().replace(File.separatorChar, '/'), Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    /** {@code files} with {@code prefix} before each name. */
    public static Map<String, byte[]> below(String prefix, Map<String, byte[]> files) {
        Map<String, byte[]> moved = new TreeMap<>();
        files.forEach((name, content) -> moved.put(prefix + name, content));
        return moved;
    }

    /** A zip archive with {@code files}. */
    public static byte[] zip(Map<String, byte[]> files) {
        return zip(files, StandardCharsets.UTF_8);
    }

    /** A zip archive whose names have the given encoding. */
    public static byte[] zip(Map<String, byte[]> files, Charset names) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes, names)) {
            for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** A zip archive that an earlier release has written. */
    public static Path fixture(String name) {
        return HOME.resolve("grader/src/test/resources/classes").resolve(name);
    }

    /** {@code text} in UTF-8. */
    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** The text of a file in UTF-8. */
    public static String text(byte[] content) {
        return new String(content, StandardCharsets.UTF_8);
    }
}

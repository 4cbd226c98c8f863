// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.submission.DownloadArchive;
import io.multiraft.grader.classroom.submission.StudentCode;
import io.multiraft.grader.files.FileAccess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Builds the files that students hand in. */
public final class SampleFiles {
    /** The root of this repository. */
    public static final Path HOME = Path.of(System.getProperty("lab.home"));

    /** The folder of the package of lab 1 in a repository. */
    public static final String LAB1 = StudentCode.folderOf("lab1");

    private SampleFiles() {}

    /** The reference of {@code lab} as a student's package, by file name. */
    public static Map<String, byte[]> solved(String lab) {
        Map<String, byte[]> files = filesIn(HOME.resolve("solutions/src/main/java/io/multiraft/solutions/" + lab));
        files.replaceAll(
                (name, content) -> bytes(text(content).replace("io.multiraft.solutions.lab", "io.multiraft.lab")));
        return files;
    }

    /** The skeleton of lab 1, by file name. */
    public static Map<String, byte[]> skeleton() {
        return filesIn(HOME.resolve(LAB1));
    }

    /** All files in {@code folder}, by their paths. */
    public static Map<String, byte[]> filesIn(Path folder) {
        Map<String, byte[]> files = new TreeMap<>();
        FileAccess.filesIn(folder)
                .forEach(file -> files.put(FileAccess.relativePath(folder, file), FileAccess.readBytes(file)));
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

    /** Unpacks a fixture that an earlier release has written. */
    public static void unpackFixture(String name, Path folder) {
        DownloadArchive.unpack(HOME.resolve("grader/src/test/resources/classes").resolve(name), folder);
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

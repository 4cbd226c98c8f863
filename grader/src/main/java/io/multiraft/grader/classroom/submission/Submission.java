// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

import com.google.common.hash.Hashing;
import io.multiraft.grader.load.Layer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one student or team has handed in.
 *
 * @param name identifies the submission in all reports; it is also a valid file name
 * @param path folder or archive
 */
public record Submission(String name, Path path) {
    private static final String ARCHIVE_ENDINGS = "(?i)(\\.tar)?\\.[a-z0-9]+$";

    /** File names can have 255 bytes. This limit leaves room for the file extensions of results and exports. */
    private static final int MAX_NAME_BYTES = 200;

    /**
     * All submissions in {@code folder}, sorted by name. Each folder and each archive is one submission, and so is each
     * symbolic link, which is rejected later. Other files and hidden ones are ignored.
     *
     * @throws IllegalArgumentException if there are none, or if {@code folder} is the repository of one student
     */
    public static List<Submission> in(Path folder) {
        return in(folder, Map.of());
    }

    /**
     * Like {@link #in(Path)}, but submissions keep their names from an earlier grading. Results are stored by name, so
     * a new file with a similar name could otherwise take over the result of another student.
     *
     * @param earlierFiles the {@link #fileName} of each earlier submission, by its name
     */
    public static List<Submission> in(Path folder, Map<String, String> earlierFiles) {
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException("there is no folder " + folder);
        }
        // the folder alone proves nothing, because a student can give a submission any name
        if (Files.isDirectory(folder.resolve(Layer.RAFT.module())) && Files.isRegularFile(folder.resolve("pom.xml"))) {
            throw new IllegalArgumentException(
                    folder + " is a single repository; name the folder that contains all submissions");
        }
        List<Path> paths;
        try (Stream<Path> content = Files.list(folder)) {
            paths = content.filter(Submission::isSubmission).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (paths.isEmpty()) {
            throw new IllegalArgumentException(
                    folder + " contains no submissions; each folder or archive in it is one submission");
        }
        return assignNames(paths, earlierFiles);
    }

    private static List<Submission> assignNames(List<Path> paths, Map<String, String> earlierFiles) {
        Map<String, String> earlierNames = new HashMap<>();
        earlierFiles.forEach((name, file) -> earlierNames.put(file, name));
        Map<String, Long> uses = paths.stream()
                .collect(
                        Collectors.groupingBy(path -> shortName(path).toLowerCase(Locale.ROOT), Collectors.counting()));
        Set<String> used = new HashSet<>();
        return paths.stream()
                .sorted(Comparator.comparing((Path path) ->
                                !earlierNames.containsKey(path.getFileName().toString()))
                        .thenComparing(Submission::isRenamed)
                        .thenComparing(Comparator.naturalOrder()))
                .map(path -> {
                    boolean isUnique = uses.get(shortName(path).toLowerCase(Locale.ROOT)) == 1;
                    String name = earlierNames.getOrDefault(
                            path.getFileName().toString(), isUnique ? shortName(path) : fullName(path));
                    return new Submission(unusedName(name, used), path);
                })
                .sorted(Comparator.comparing(Submission::name))
                .toList();
    }

    /** The name of the folder or archive. */
    public String fileName() {
        return path.getFileName().toString();
    }

    /**
     * Returns a variant of {@code name} that is not in {@code used}, and adds it to this set. Two submissions with the
     * same name would share a result.
     */
    private static String unusedName(String name, Set<String> used) {
        String unused = name;
        while (!used.add(shortened(unused).toLowerCase(Locale.ROOT))) {
            unused += "_";
        }
        return shortened(unused);
    }

    /** Replaces the end of a name that is too long by a hash. */
    private static String shortened(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_NAME_BYTES
                ? name
                : name.substring(0, name.offsetByCodePoints(0, 40)) + "-"
                        + Hashing.sha256().hashBytes(bytes).toString().substring(0, 16);
    }

    private static boolean isRenamed(Path path) {
        return !fullName(path).equals(path.getFileName().toString());
    }

    private static boolean isSubmission(Path path) {
        String name = path.getFileName().toString();
        return !name.startsWith(".")
                && !name.equals("__MACOSX")
                && (Files.isDirectory(path) || ArchiveReader.isArchive(path) || Files.isSymbolicLink(path));
    }

    /** The name of a folder or archive without its file extension. */
    private static String shortName(Path path) {
        String name = fullName(path);
        return name.replaceFirst(
                Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) ? "(?<=.)\\.git$" : ARCHIVE_ENDINGS, "");
    }

    /**
     * The name of a file in Unicode normalization form NFC (macOS may use NFD), with underscores in place of invisible
     * characters.
     */
    private static String fullName(Path path) {
        return Normalizer.normalize(path.getFileName().toString(), Normalizer.Form.NFC)
                .replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "_");
    }
}

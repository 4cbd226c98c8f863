// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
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

/**
 * What one student or team has handed in.
 *
 * @param name identifies the submission in all reports; it is also a valid file name
 * @param path folder or archive
 */
public record Submission(String name, Path path) {
    private static final String ARCHIVE_ENDINGS = "(?i)(\\.tar)?\\.[a-z0-9]+$";

    /**
     * All submissions in {@code folder}, sorted by name. Each folder and each archive is one submission, and so is each
     * symbolic link, which is rejected later. Other files and hidden ones are ignored.
     *
     * <p>Submissions keep their names from an earlier grading. Results are stored by name, so
     * a new file with a similar name could otherwise take over the result of another student.
     *
     * @param earlierFiles the {@link #fileName} of each earlier submission, by its name
     * @throws IllegalArgumentException if there are none, or if {@code folder} is the repository of one student
     */
    public static List<Submission> in(Path folder, Map<String, String> earlierFiles) {
        if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException("there is no folder " + folder);
        }
        requireNoSingleRepository(folder);
        List<Path> paths = FileAccess.list(folder).stream()
                .filter(Submission::isSubmission)
                .toList();
        if (paths.isEmpty()) {
            throw new IllegalArgumentException(
                    folder
                            + " contains no submissions; each folder or archive in it is one submission, and single files need --roster");
        }
        return assignNames(paths, earlierFiles);
    }

    /** Rejects a folder that is the repository of one student. */
    public static void requireNoSingleRepository(Path folder) {
        // the folder alone proves nothing, because a student can give a submission any name
        if (Files.isDirectory(folder.resolve(Layer.RAFT.module())) && Files.isRegularFile(folder.resolve("pom.xml"))) {
            throw new IllegalArgumentException(
                    folder + " is a single repository; name the folder that contains all submissions");
        }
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
                    return new Submission(FileNames.unused(FileNames.portable(name), used), path);
                })
                .sorted(Comparator.comparing(Submission::name))
                .toList();
    }

    /** The name of the folder or archive. */
    public String fileName() {
        return path.getFileName().toString();
    }

    private static boolean isRenamed(Path path) {
        return !fullName(path).equals(path.getFileName().toString());
    }

    private static boolean isSubmission(Path path) {
        String name = path.getFileName().toString();
        return !name.startsWith(".")
                && !name.equals("__MACOSX")
                && (Files.isDirectory(path) || isArchive(name) || Files.isSymbolicLink(path));
    }

    /** Whether a file is named like an archive, even if its format is not supported. */
    public static boolean isArchive(String fileName) {
        return fileName.matches("(?is).+\\.(zip|jar|tar|tgz|tbz2?|txz|gz|bz2|xz|zst|7z|rar)");
    }

    /** Whether a file is named like a run, perhaps with the extension that Notepad adds. */
    public static boolean isRun(String fileName) {
        return fileName.matches("(?is).*\\.run(\\.txt)?");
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

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.explore.RunFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The source files and runs of one submission, by path. All other files are ignored. The number and size of the source
 * files are limited, so that no submission can fill the memory.
 */
final class SourceFiles {
    private static final int MAX_FILES = 5_000;
    static final int MAX_FILE_BYTES = 2_000_000;
    private static final long MAX_TOTAL_BYTES = 50_000_000;
    private static final int MAX_PATH_LENGTH = 1_000;

    private final SortedMap<String, byte[]> contents = new TreeMap<>();
    private final List<Text> problems = new ArrayList<>();
    private final List<Text> remarks = new ArrayList<>();
    private long totalBytes;
    private Path repository;
    private String workingTree;

    /** What the instructor should know, although all files were read. */
    List<Text> remarks() {
        return Collections.unmodifiableList(remarks);
    }

    void addRemark(Text remark) {
        remarks.add(remark);
    }

    /** Names the Git repository with these files, and the path of its working tree; null if the files are those of its last commit. */
    void setRepository(Path gitFolder, String pathOfWorkingTree) {
        repository = gitFolder;
        workingTree = pathOfWorkingTree;
    }

    /**
     * The last commit that has changed the files at these {@code paths}, or has deleted one in the {@code folders} of
     * their packages. It is empty unless all of this is committed.
     */
    Optional<Commit> lastCommitOf(Set<String> paths, Collection<String> folders) {
        String prefix = Objects.requireNonNullElse(workingTree, "");
        if (repository == null
                || paths.isEmpty()
                || !paths.stream().allMatch(path -> path.startsWith(prefix))
                || (workingTree != null && !areCommitted(paths, folders))) {
            return Optional.empty();
        }
        List<String> patterns = Stream.concat(
                        paths.stream()
                                .filter(path -> path.endsWith(RunFile.EXTENSION))
                                .map(path -> GitRepository.escaped(path.substring(prefix.length()))),
                        folders.stream()
                                .filter(folder -> folder.startsWith(prefix))
                                .map(folder -> GitRepository.escaped(folder.substring(prefix.length())) + "*.java"))
                .toList();
        return GitRepository.lastChangeOf(repository, patterns);
    }

    /** Git may change the line ends of a working tree. */
    private boolean areCommitted(Set<String> paths, Collection<String> folders) {
        SourceFiles lastCommit = new SourceFiles();
        try {
            GitRepository.readLastCommit(repository, lastCommit, GitRepository.TIME_LIMIT);
        } catch (RejectedSubmissionException e) {
            return false;
        }
        Map<String, byte[]> committed = new HashMap<>();
        lastCommit.contents.forEach((path, content) -> committed.put(workingTree + path, content));
        boolean lacksFile = committed.keySet().stream()
                .anyMatch(
                        path -> !contents.containsKey(path) && folders.stream().anyMatch(path::startsWith));
        return !lacksFile
                && paths.stream()
                        .allMatch(path -> committed.containsKey(path)
                                && linesOf(contents.get(path)).equals(linesOf(committed.get(path))));
    }

    private static List<String> linesOf(byte[] content) {
        return new String(content, StandardCharsets.ISO_8859_1).lines().toList();
    }

    /** Why archives within the submission were not read, one line each. */
    List<Text> problems() {
        return Collections.unmodifiableList(problems);
    }

    void addProblem(Text problem) {
        problems.add(problem);
    }

    /** The contents of all source files by path. The separator is {@code /} on every machine. */
    SortedMap<String, byte[]> contents() {
        return Collections.unmodifiableSortedMap(contents);
    }

    boolean isEmpty() {
        return contents.keySet().stream().allMatch(path -> path.endsWith(RunFile.EXTENSION));
    }

    /** Adds the file {@code name} if it is a source file. Only then is its content read. */
    void add(String name, InputStream content) throws IOException, RejectedSubmissionException {
        String path = name.replaceFirst("(?i)\\.run(\\.txt)?$", RunFile.EXTENSION); // Notepad adds its own extension
        List<String> segments = segments(path);
        if (!isSourceFile(segments)) {
            return;
        }
        if (segments.contains("..")) {
            throw new RejectedSubmissionException(Text.of("feedback.path-leaves-archive", path));
        } else if (path.indexOf('\0') >= 0) {
            throw new RejectedSubmissionException(Text.of("feedback.invalid-path", path.replace('\0', '?')));
        } else if (path.length() > MAX_PATH_LENGTH) {
            throw new RejectedSubmissionException(Text.of("feedback.path-too-long", path));
        }
        // a run that is too long, or an installer with this extension, is no reason to reject the code
        byte[] bytes = content.readNBytes((path.endsWith(RunFile.EXTENSION) ? RunFile.MAX_BYTES : MAX_FILE_BYTES) + 1);
        if (bytes.length > MAX_FILE_BYTES
                || totalBytes + bytes.length > MAX_TOTAL_BYTES
                || contents.size() == MAX_FILES) {
            throw new RejectedSubmissionException(Text.of(
                    "feedback.too-much-code", MAX_FILES, MAX_FILE_BYTES / 1_000_000, MAX_TOTAL_BYTES / 1_000_000));
        }
        totalBytes += bytes.length;
        contents.put(String.join("/", segments), bytes);
    }

    private static List<String> segments(String path) {
        return Arrays.stream(path.replace('\\', '/').split("/"))
                .filter(segment -> !segment.isEmpty() && !segment.equals("."))
                .toList();
    }

    /** Whether the file {@code path} is an archive that may contain source files. Jars are usually libraries. */
    static boolean isInnerArchive(String path) {
        return Submission.isArchive(path)
                && !path.toLowerCase(Locale.ROOT).endsWith(".jar")
                && !isGeneratedOrHidden(segments(path));
    }

    private static boolean isSourceFile(List<String> segments) {
        if (segments.isEmpty() || isGeneratedOrHidden(segments)) {
            return false;
        }
        String name = segments.get(segments.size() - 1);
        return name.endsWith(".java") || name.endsWith(".proto") || name.endsWith(RunFile.EXTENSION);
    }

    /** Whether a file is hidden, or was created by macOS or Maven. */
    private static boolean isGeneratedOrHidden(List<String> segments) {
        // "target" is Maven's output folder if it comes before "src". After "src", it is the name of a package.
        boolean isMavenOutput =
                segments.stream().takeWhile(segment -> !segment.equals("src")).anyMatch("target"::equals);
        return isMavenOutput
                || segments.contains("__MACOSX")
                || segments.stream().anyMatch(segment -> segment.startsWith(".") && !segment.equals(".."));
    }
}

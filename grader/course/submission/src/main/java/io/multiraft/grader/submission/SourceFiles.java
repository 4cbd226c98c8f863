// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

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

    private long totalBytes;
    private String fileWithLink;

    /** Why code of the submission may be missing, one line each. */
    List<Text> problems() {
        return problems.isEmpty() && isEmpty() && fileWithLink != null
                ? List.of(Links.problem(fileWithLink))
                : Collections.unmodifiableList(problems);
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

    /** Adds the file {@code name} if it is a source file. Of other files, only links are noted. */
    void add(String name, InputStream content) throws IOException, RejectedSubmissionException {
        String path = name.replaceFirst("(?i)\\.run(\\.txt)?$", RunFile.EXTENSION); // Notepad adds its own extension
        List<String> segments = segments(path);
        if (!isSourceFile(segments)) {
            if (fileWithLink == null && isEmpty() && !isGeneratedOrHidden(segments) && Links.isIn(path, content)) {
                fileWithLink = path;
            }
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
        String name = segments.getLast();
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

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.submission.RejectedSubmissionException;
import io.multiraft.grader.classroom.submission.StudentCode;
import io.multiraft.grader.files.FileAccess;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the code in the uploads of one download, each of them once. Several threads may use it. */
public final class UploadReader {
    /** Either {@code code} or {@code failure} is null. */
    record Content(StudentCode code, Throwable failure) {}

    private final String download;
    private final String lab;
    private final Path home;
    private final Map<List<Path>, Content> contents = new ConcurrentHashMap<>();
    private final Map<String, SortedMap<String, byte[]>> skeletons = new ConcurrentHashMap<>();

    /**
     * Creates a reader for the code of {@code lab} and the labs before it.
     *
     * @param download as in {@link Origin#download}
     * @param home root of this repository
     */
    public UploadReader(String download, String lab, Path home) {
        this.download = download;
        this.lab = lab;
        this.home = home;
    }

    String download() {
        return download;
    }

    String lab() {
        return lab;
    }

    /** Reads one folder or archive, or several Java files. */
    Content read(List<Upload> uploads) {
        return contents.computeIfAbsent(uploads.stream().map(Upload::path).toList(), paths -> {
            try {
                if (!uploads.get(0).mayContainCode()) {
                    return new Content(null, RejectedSubmissionException.empty());
                }
                return new Content(
                        uploads.get(0).isJavaFile()
                                ? StudentCode.inLooseFiles(paths, lab, home)
                                : StudentCode.in(paths.get(0), lab, home),
                        null);
            } catch (RejectedSubmissionException | UncheckedIOException | OutOfMemoryError e) {
                return new Content(null, e);
            }
        });
    }

    /** The hash of the code in {@code upload}, however it is packed; or the size of a file that cannot be read. */
    String fingerprint(Upload upload) {
        StudentCode code = read(List.of(upload)).code();
        return code != null
                ? code.hash()
                : Long.toString(upload.isFolder() ? 0 : upload.path().toFile().length());
    }

    /** The files with which students begin {@code packageLab}, by their paths in a repository. */
    SortedMap<String, byte[]> skeleton(String packageLab) {
        return skeletons.computeIfAbsent(StudentCode.folderOf(packageLab), folder -> {
            SortedMap<String, byte[]> files = new TreeMap<>();
            FileAccess.readAll(home.resolve(folder)).forEach((name, content) -> files.put(folder + name, content));
            files.keySet().removeIf(name -> !name.endsWith(".java") || name.endsWith("package-info.java"));
            return files;
        });
    }
}

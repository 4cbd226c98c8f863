// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.submission.Links;
import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.StudentCode;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the code in the uploads of one download, each of them once. Several threads may use it. */
public final class UploadReader {
    /** Either {@code code} or {@code failure} is null. */
    record Content(StudentCode code, Throwable failure) {}

    private final String download;
    private final Scope scope;
    private final Instant time;
    private final Map<List<Path>, Content> contents = new ConcurrentHashMap<>();

    /**
     * Creates a reader for the submissions for the assignment of {@code scope}.
     *
     * @param download as in {@link Origin#download}
     * @param time when the download is imported
     */
    public UploadReader(String download, Scope scope, Instant time) {
        this.download = download;
        this.scope = scope;
        this.time = time;
    }

    String download() {
        return download;
    }

    Instant time() {
        return time;
    }

    Scope scope() {
        return scope;
    }

    /** Reads one folder or archive, or several Java files. */
    Content read(List<Upload> uploads) {
        return contents.computeIfAbsent(uploads.stream().map(Upload::path).toList(), paths -> {
            Upload first = uploads.get(0);
            if (!first.mayContainCode()) {
                return new Content(
                        null, first.isLink() ? Links.rejection(first.name()) : RejectedSubmissionException.empty());
            }
            try {
                StudentCode code = first.isLooseFile()
                        ? StudentCode.inLooseFiles(paths, scope)
                        : StudentCode.in(first.path(), scope);
                return new Content(code, null);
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

    /** The repository that {@code upload} is; empty if it has no history that can be read. */
    Optional<Repository> repositoryIn(Upload upload) {
        try {
            return upload.history()
                    .map(clone -> Repository.of(
                            upload.name(), download, clone, scope.assignment().name(), null, 0));
        } catch (RejectedSubmissionException e) {
            return Optional.empty(); // its attempt has a remark about this
        }
    }
}

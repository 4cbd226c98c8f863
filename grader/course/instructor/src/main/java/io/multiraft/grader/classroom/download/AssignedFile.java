// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import java.util.List;
import java.util.stream.Stream;

/**
 * The instructor's decision whose a file is. It does not apply to another file with the same name, but to all commits of a repository.
 *
 * @param file the path in the download
 * @param fingerprint of the content, or {@link #ANY_COMMIT}; null in the old layout, where the download identifies the file
 * @param who a student, a team, or {@link DownloadContents#NOBODY}
 */
public record AssignedFile(String download, String file, String fingerprint, String who) {
    /** The fingerprint of a Git repository, whose content changes during the term. */
    static final String ANY_COMMIT = "any commit";

    /** Whether two paths are the same, apart from folders around one of them. */
    public static boolean isSamePath(String first, String second) {
        return first.equals(second) || first.endsWith("/" + second) || second.endsWith("/" + first);
    }

    /** All decisions, the newest last. One that is repeated becomes a {@code later} one. */
    public static List<AssignedFile> united(List<AssignedFile> earlier, List<AssignedFile> later) {
        return Stream.concat(earlier.stream().filter(each -> !later.contains(each)), later.stream())
                .toList();
    }

    /** A name that contains a platform's number for the student stands for this student, whatever the content is. */
    boolean appliesTo(Upload upload, UploadReader reader) {
        if (!isSamePath(file, upload.name())) {
            return false;
        } else if (!who.equals(DownloadContents.NOBODY)
                && !Label.inPath(file).account().isEmpty()) {
            return true;
        } else if (ANY_COMMIT.equals(fingerprint)) {
            return isSamePath(download, reader.download());
        }
        return fingerprint == null
                ? isSamePath(download, reader.download()) || upload.label().platform() != Label.Platform.OTHER
                : fingerprint.equals(reader.fingerprint(upload));
    }
}

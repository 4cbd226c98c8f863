// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import java.util.List;
import java.util.stream.Stream;

/**
 * The instructor's decision whose a file is. It does not apply to another file with the same name.
 *
 * @param file the path in the download
 * @param fingerprint of the content; null in the old layout, where the download identifies the file
 * @param who a student, a team, or {@link DownloadContents#NOBODY}
 */
public record AssignedFile(String download, String file, String fingerprint, String who) {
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
        }
        return fingerprint == null
                ? isSamePath(download, reader.download()) || upload.label().platform() != Label.Platform.OTHER
                : fingerprint.equals(reader.fingerprint(upload));
    }
}

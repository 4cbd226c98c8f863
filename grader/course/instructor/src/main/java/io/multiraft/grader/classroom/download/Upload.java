// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.submission.GitClone;
import io.multiraft.grader.submission.Links;
import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.Submission;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A file or folder of a download, and whose it is.
 *
 * @param name its path in the download
 * @param isAssigned whether the instructor has named its owner
 */
record Upload(Path path, String name, Label label, Match match, boolean isAssigned) {
    /** Tools that pack reproducibly, such as {@code ./lab submit}, give all files a time before this one. */
    private static final long FIRST_REAL_MILLIS =
            Instant.parse("2001-01-01T00:00:00Z").toEpochMilli();

    Upload(Path path, String name, Label label, Match match) {
        this(path, name, label, match, false);
    }

    /** When its newest file was changed. The time of a folder only says when it was unpacked. */
    Optional<Long> modifiedMillis() {
        try (Stream<Path> files =
                Files.find(path, Integer.MAX_VALUE, (file, attributes) -> attributes.isRegularFile())) {
            return files.filter(file -> !path.relativize(file).toString().startsWith("."))
                    .map(file -> file.toFile().lastModified())
                    .filter(millis -> millis >= FIRST_REAL_MILLIS)
                    .max(Comparator.naturalOrder());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // reading its code reports the problem
        }
    }

    Upload with(Match other) {
        return new Upload(path, name, label, other, isAssigned);
    }

    boolean isFolder() {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    boolean isLooseFile() {
        return !isFolder() && name.matches("(?is).*\\.(java|run)(\\.txt)?");
    }

    /** Whether it is a folder or an archive. A file without an extension may be an archive, too. */
    boolean isContainer() {
        return isFolder()
                || Files.isSymbolicLink(path)
                || Submission.isArchive(name)
                || (!path.getFileName().toString().contains(".") && Files.isRegularFile(path));
    }

    /** Its Git history. Students can set the date of a commit, so it counts only where no platform says anything. */
    Optional<GitClone> history() throws RejectedSubmissionException {
        boolean isFromPlatform =
                Label.inPath(name).platform() != Label.Platform.OTHER || label.time() != null || label.isLate();
        return isFromPlatform ? Optional.empty() : GitClone.in(path);
    }

    boolean isLink() {
        return Links.isIn(path);
    }

    /** Whether it is the text that a student has typed into Moodle. */
    boolean isOnlineText() {
        return name.contains("_assignsubmission_onlinetext");
    }

    boolean mayContainCode() {
        return isLooseFile() || isContainer();
    }
}

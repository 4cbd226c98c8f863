// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.classroom.submission.Submission;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * A file or folder of a download, and whose it is.
 *
 * @param name its path in the download
 */
record Upload(Path path, String name, Label label, Match match) {

    Upload with(Match other) {
        return new Upload(path, name, label, other);
    }

    boolean isFolder() {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    boolean isJavaFile() {
        return !isFolder() && name.matches("(?is).*\\.java(\\.txt)?");
    }

    /** Whether it is a folder or an archive. A file without an extension may be an archive, too. */
    boolean isContainer() {
        return isFolder()
                || Files.isSymbolicLink(path)
                || Submission.isArchive(name)
                || (!path.getFileName().toString().contains(".") && Files.isRegularFile(path));
    }

    boolean mayContainCode() {
        return isJavaFile() || isContainer();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.download.DownloadContents.Group;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The uploads of a download that are named for another assignment than the one that is graded. A few of them are mistakes
 * of students. Many mean that the instructor has named the wrong download.
 *
 * @param stored the origins of the attempts that {@code assignment} has already. These need no new decision
 */
public record MisnamedUploads(DownloadContents contents, String assignment, List<Origin> stored) {
    /** Those of one student or team. */
    public List<HandIn> of(Group group) {
        return group.attempts().stream()
                .filter(handIn -> !handIn.namedFor().orElse(assignment).equals(assignment))
                .filter(handIn -> handIn.origin().ownership() != Ownership.INSTRUCTOR)
                .filter(handIn -> stored.stream()
                        .noneMatch(old -> !old.owners().isEmpty()
                                && old.files().equals(handIn.origin().files())))
                .toList();
    }

    /**
     * Refuses the download {@code path} if they concern at least half of the submissions whose names tell an assignment. A single
     * one must be at least half of all submissions.
     */
    public void requireRightDownload(Path path) {
        List<Group> all = contents.groups();
        long count = all.stream().filter(group -> !of(group).isEmpty()).count();
        long named = all.stream()
                .map(Group::attempts)
                .filter(attempts -> attempts.stream().map(HandIn::namedFor).anyMatch(Optional::isPresent))
                .count();
        if (count > 0 && 2 * count >= (count == 1 ? all.size() : named)) {
            Set<String> others = new TreeSet<>();
            all.forEach(group -> of(group).forEach(handIn -> handIn.namedFor().ifPresent(others::add)));
            throw new IllegalArgumentException(
                    "the uploads in " + path + " are named for " + String.join(" or ", others) + " (" + count + " of "
                            + all.size() + "), so nothing was graded; name the download of " + assignment
                            + (stored.isEmpty() ? "" : ", or leave it out to grade the stored code")
                            + "; if they are meant for " + assignment + ", add --accept-other-names");
        }
    }
}

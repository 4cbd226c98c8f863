// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.download.Origin.Ownership;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The uploads of a download that are named for another assignment than the one that is graded. A few of them are mistakes
 * of students. Many mean that the instructor has named the wrong download.
 */
public final class MisnamedUploads {
    private final DownloadContents contents;
    private final String assignment;
    private final Set<Map<String, String>> storedFiles;

    /** {@code stored} are the origins of the attempts that {@code assignment} has already. These need no new decision. */
    public MisnamedUploads(DownloadContents contents, String assignment, List<Origin> stored) {
        this.contents = contents;
        this.assignment = assignment;
        storedFiles = stored.stream()
                .filter(origin -> !origin.owners().isEmpty())
                .map(Origin::files)
                .collect(Collectors.toSet());
    }

    /** Those of one student or team. */
    public List<HandIn> of(DownloadContents.Group group) {
        return group.attempts().stream()
                .filter(handIn -> handIn.namedFor()
                        .filter(name -> !name.equals(assignment))
                        .isPresent())
                .filter(handIn -> handIn.origin().ownership() != Ownership.INSTRUCTOR)
                .filter(handIn -> !storedFiles.contains(handIn.origin().files()))
                .toList();
    }

    /** The assignments that they are named for. */
    public Set<String> assignments() {
        return contents.groups().stream()
                .flatMap(group -> of(group).stream())
                .flatMap(handIn -> handIn.namedFor().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The number of students or teams who have such an upload. */
    public long count() {
        return contents.groups().stream().filter(group -> !of(group).isEmpty()).count();
    }

    /**
     * Whether they concern at least half of the submissions whose names tell an assignment. A single one must be at least
     * half of all submissions.
     */
    public boolean suggestWrongDownload() {
        long count = count();
        long named = contents.groups().stream()
                .filter(group -> group.attempts().stream()
                        .anyMatch(handIn -> handIn.namedFor().isPresent()))
                .count();
        return count > 0 && 2 * count >= (count == 1 ? contents.groups().size() : named);
    }
}

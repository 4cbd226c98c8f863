// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Iterables;
import io.multiraft.grader.submission.Commit;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Where an attempt comes from, and whose it is.
 *
 * @param download the download in which it was first seen; empty for an attempt of the old layout
 * @param files the fingerprint of each upload that is part of it, by its name, the newest last
 * @param owners the keys of those whom the upload names, without their teams; empty if it is left out
 * @param team the team that the upload is named after; null if it names students
 * @param modifiedMillis the age of the files; null if it means nothing
 * @param commit null unless the code is committed in a Git repository
 * @param importedMillis when it was first imported; 0 in the formats without this key
 * @param uncertainties null in the formats without this key
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Origin(
        String download,
        Map<String, String> files,
        Ownership ownership,
        List<String> owners,
        String team,
        Long modifiedMillis,
        Commit commit,
        long importedMillis,
        SortedSet<Uncertainty> uncertainties) {
    /** Files that were copied or unpacked together differ by less than this. */
    public static final long MIN_AGE_DIFFERENCE_MILLIS = 60_000;

    /** How the owners were found. */
    public enum Ownership {
        /** The owner is the name of a submission, so the teams of the roster do not apply. */
        NAME,
        ROSTER,
        INSTRUCTOR
    }

    /** The student or team that the instructor has named as the owner; null if there is none. */
    public String namedOwner() {
        if (ownership != Ownership.INSTRUCTOR || owners.isEmpty()) {
            return null;
        }
        return team == null ? owners.get(0) : team;
    }

    /** The same origin with other owners. */
    public Origin ownedBy(Ownership newOwnership, List<String> newOwners) {
        return new Origin(
                download, files, newOwnership, newOwners, null, modifiedMillis, commit, importedMillis, uncertainties);
    }

    /** The origin of {@code other}, which is a commit of the same repository, and whose code has this {@code fingerprint}. */
    public Origin at(Commit other, String fingerprint) {
        Map<String, String> repository = Map.of(Iterables.getLast(files.keySet()), fingerprint);
        return new Origin(download, repository, ownership, owners, team, null, other, importedMillis, uncertainties);
    }

    /** This origin of an attempt that was seen before as {@code first}. A new download makes no file newer. */
    public Origin repeating(Origin first) {
        return new Origin(
                first.download.isEmpty() ? download : first.download,
                files,
                ownership,
                owners,
                team,
                first.modifiedMillis,
                commit == null ? first.commit : commit,
                first.importedMillis,
                uncertainties);
    }
}

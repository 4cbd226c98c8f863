// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.roster.Roster;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the results folder knows about a lab, besides code and results. It contains no grade.
 *
 * @param roster the students and teams of this lab; null if submissions are known by the names of their files
 * @param ownsRoster false if the roster was given for another lab, so that its times and numbers are that lab's
 * @param attempts in the order in which they were first seen
 * @param strays the files without an owner that may contain code
 * @param hiddenTests all tests that were hidden in any grading. A later grader may not know them any more
 * @param checksUploads whether a doubt about an upload, such as its owner or its time, leaves a grade open. It is false in the
 *     format without this key, whose grades have been returned despite such doubts
 * @param choosesBest whether the best attempt counts, unless the rules say otherwise. It is false in the formats without this
 *     key, whose grades are those of the last attempt
 * @param separatesLateWork whether a deadline also matters without a late penalty, and keeps grades open until it has passed. It
 *     is false in the formats without this key, until the assignment is graded again
 * @param imports null until a download is imported with its time
 */
public record AssignmentFacts(
        LabOptions options,
        Roster roster,
        boolean ownsRoster,
        List<Attempt> attempts,
        List<AssignedFile> assignments,
        List<UnownedFile> strays,
        Set<String> hiddenTests,
        boolean checksUploads,
        boolean choosesBest,
        boolean separatesLateWork,
        Imports imports) {
    /** A file without an owner. Its {@code fingerprint} is empty if it is not known. */
    public record UnownedFile(String download, String name, String fingerprint) {}

    public AssignmentFacts {
        hiddenTests = new TreeSet<>(hiddenTests);
    }

    /** The facts of a lab that has not been graded. */
    static AssignmentFacts of(LabOptions options) {
        return new AssignmentFacts(
                options,
                null,
                false,
                List.of(),
                List.of(),
                List.of(),
                Set.of(),
                /* checksUploads= */ true,
                /* choosesBest= */ true,
                /* separatesLateWork= */ true,
                /* imports= */ null);
    }

    /** The revisions of all attempts. */
    public List<Revision> revisions() {
        return attempts.stream()
                .flatMap(attempt -> attempt.revisions().stream())
                .distinct()
                .toList();
    }

    /** These facts with another roster. */
    public AssignmentFacts with(Roster other, boolean isOwn) {
        return with(other, isOwn, attempts);
    }

    AssignmentFacts with(List<Attempt> others) {
        return with(roster, ownsRoster, others);
    }

    private AssignmentFacts with(Roster other, boolean isOwn, List<Attempt> all) {
        return new AssignmentFacts(
                options,
                other,
                isOwn,
                all,
                assignments,
                strays,
                hiddenTests,
                checksUploads,
                choosesBest,
                separatesLateWork,
                imports);
    }
}

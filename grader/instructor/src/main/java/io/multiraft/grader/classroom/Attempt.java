// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.download.Uncertainty;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.UploadDetails;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What was handed in at one time. If it has neither a rejection nor code, only its name or its time is known.
 *
 * @param rejection the result of an attempt that the tests are not run on; null for the others
 * @param revisions the code that was handed in, and then each regrade; empty if no code was found
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Attempt(Origin origin, UploadDetails arrival, SubmissionResult rejection, List<Revision> revisions) {
    /** The hash of the code that was handed in; null if none was found. */
    public String code() {
        return revisions.isEmpty() ? null : revisions.get(0).code();
    }

    /** The revision that the tests are run on. A regrade overrules a rejection. */
    public Optional<Revision> graded() {
        return revisions.size() > (rejection == null ? 0 : 1) ? Optional.of(revisions.getLast()) : Optional.empty();
    }

    /** Whether it may have code that the grader cannot read. */
    @JsonIgnore
    public boolean isUnreadable() {
        return rejection != null && rejection.status() == Status.UNREADABLE;
    }

    /** Whether its name leaves {@code what} unclear. */
    public boolean has(Uncertainty what) {
        return (origin.uncertainties() == null ? Uncertainty.inStored(arrival) : origin.uncertainties()).contains(what);
    }

    /** An attempt of the same owners, of which only the time is known. {@code commit} is null outside of Git. */
    Attempt unreadAt(String time, Commit commit) {
        return new Attempt(
                origin.at(commit, ""), UploadDetails.of(arrival.file(), time, false, null, List.of()), null, List.of());
    }

    /** Whether nobody knows yet what it contains. */
    @JsonIgnore
    public boolean isUnread() {
        return revisions.isEmpty() && (rejection == null || !rejection.isVerdict());
    }

    boolean sharesOwnerWith(Attempt other) {
        return !Collections.disjoint(origin.owners(), other.origin.owners());
    }

    /** Whether both are the same upload, seen twice. */
    public boolean isSameAs(Attempt other) {
        if (!Objects.equals(code(), other.code()) || !AssignedFile.isSamePath(arrival.file(), other.arrival.file())) {
            return false;
        } else if (arrival.time() != null
                && other.arrival.time() != null
                && !arrival.time().equals(other.arrival.time())) {
            return false;
        } else if (sharesOwnerWith(other)) {
            return true;
        } else if (other.origin.ownership() == Ownership.INSTRUCTOR && isAssignedOutside(other.origin.download())) {
            return false;
        }
        return (origin.ownership() == Ownership.NAME) != (other.origin.ownership() == Ownership.NAME)
                || (origin.ownership() != Ownership.NAME && arrival.file().equals(other.arrival.file()));
    }

    /** Two students can mail equal files, so a decision about one of them says nothing about the other. */
    boolean isAssignedOutside(String download) {
        return origin.ownership() == Ownership.INSTRUCTOR
                && !origin.owners().isEmpty()
                && !origin.download().equals(download)
                && origin.label().account().isEmpty();
    }

    Attempt with(Origin other) {
        return new Attempt(other, arrival, rejection, revisions);
    }

    Attempt with(List<Revision> others) {
        return new Attempt(origin, arrival, rejection, others);
    }

    Attempt at(String time) {
        return new Attempt(origin, arrival.at(time), rejection, revisions);
    }

    /** This attempt, whose last revision is to be graded with {@code settings}. */
    Attempt with(Settings settings) {
        List<Revision> all = new ArrayList<>(revisions);
        all.add(all.removeLast().with(settings));
        return with(all);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.Label;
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
import java.util.stream.Stream;

/**
 * What was handed in at one time. If it has neither a rejection nor code, only its name or its time is known.
 *
 * @param rejection the result of an attempt that the tests are not run on; null for the others
 * @param revisions the code that was handed in, and then each regrade; empty if no code was found
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Attempt(Origin origin, UploadDetails arrival, SubmissionResult rejection, List<Revision> revisions) {
    private static final int NAME_LENGTH = 8;

    /** The hash of the code that was handed in; null if none was found. */
    public String code() {
        return revisions.isEmpty() ? null : revisions.get(0).code();
    }

    /** The name of its upload in the download. */
    public String file() {
        return arrival.file();
    }

    /** When it was handed in, as in {@link UploadDetails#time}; null if this is unknown. */
    public String time() {
        return arrival.time();
    }

    /** What the platform says in the name of its newest upload. */
    public Label label() {
        return Label.inPath(Iterables.getLast(origin.files().keySet()));
    }

    /** The revisions that the tests are run on. A regrade overrules a rejection. */
    public List<Revision> tested() {
        return revisions.stream().skip(rejection == null ? 0 : 1).toList();
    }

    /** The last of the {@link #tested} revisions, whose result counts. */
    public Optional<Revision> graded() {
        return tested().stream().reduce((first, last) -> last);
    }

    /** Whether it may have code that the grader cannot read. */
    @JsonIgnore
    public boolean isUnreadable() {
        return rejection != null && rejection.status() == Status.UNREADABLE;
    }

    /** Whether its name leaves {@code what} unclear. */
    public boolean has(Uncertainty what) {
        return origin.uncertainties() == null
                ? arrival.translatableRemarks().stream().anyMatch(remark -> remark.is(what.trait()))
                : origin.uncertainties().contains(what);
    }

    /** An attempt of the same owners, of which only the time is known. {@code commit} is null outside of Git. */
    Attempt unreadAt(String file, String time, Commit commit) {
        return new Attempt(
                origin.at(commit, ""), UploadDetails.of(file, time, false, null, List.of()), null, List.of());
    }

    /** Whether it is a commit without any work on the assignment, such as the code that was handed out. That is no attempt. */
    public boolean lacksWork() {
        return origin.commit() != null && code() == null && !isUnread() && !isUnreadable();
    }

    /** What the rules can call it: Canvas's number, the commit, the hash of the code, or the file. The first is the best. */
    public List<String> names() {
        String hash = code() == null ? null : Ascii.truncate(code(), NAME_LENGTH, "");
        return Stream.of(label().sequence(), commitName(), hash, file())
                .filter(Objects::nonNull)
                .map(Object::toString)
                .toList();
    }

    private String commitName() {
        return origin.commit() == null ? null : origin.commit().shortId();
    }

    /** Whether nobody knows yet what it contains. */
    @JsonIgnore
    public boolean isUnread() {
        return revisions.isEmpty() && (rejection == null || !rejection.isVerdict());
    }

    /** Whether both are in the same download. */
    boolean sharesDownloadWith(Attempt other) {
        return origin.download().equals(other.origin.download());
    }

    boolean sharesOwnerWith(Attempt other) {
        return !Collections.disjoint(origin.owners(), other.origin.owners());
    }

    /** Whether both are the same upload, seen twice. */
    public boolean isSameAs(Attempt other) {
        if (!Objects.equals(code(), other.code())
                || !AssignedFile.isSamePath(file(), other.file())
                || AttemptOrder.differ(time(), other.time())
                || AttemptOrder.differ(commitName(), other.commitName())) {
            return false;
        } else if (sharesOwnerWith(other)) {
            return true;
        } else if (other.origin.ownership() == Ownership.INSTRUCTOR && isAssignedOutside(other.origin.download())) {
            return false;
        }
        return (origin.ownership() == Ownership.NAME) != (other.origin.ownership() == Ownership.NAME)
                || (origin.ownership() != Ownership.NAME && file().equals(other.file()));
    }

    /** Two students can mail equal files, so a decision about one of them says nothing about the other. */
    boolean isAssignedOutside(String download) {
        return origin.ownership() == Ownership.INSTRUCTOR
                && !origin.owners().isEmpty()
                && !origin.download().equals(download)
                && label().account().isEmpty();
    }

    Attempt with(Origin other) {
        return new Attempt(other, arrival, rejection, revisions);
    }

    Attempt with(List<Revision> others) {
        return new Attempt(origin, arrival, rejection, others);
    }

    Attempt with(UploadDetails other) {
        return new Attempt(origin, other, rejection, revisions);
    }

    Attempt rejectedAs(SubmissionResult other) {
        return new Attempt(origin, arrival, other, revisions);
    }

    /** This attempt, whose last revision is to be graded with {@code settings}. */
    Attempt with(Settings settings) {
        List<Revision> all = new ArrayList<>(revisions);
        all.add(all.removeLast().with(settings));
        return with(all);
    }

    /** This attempt, in which {@code revision} counts. */
    Attempt regradedAs(Revision revision) {
        return graded().equals(Optional.of(revision))
                ? this
                : with(Stream.concat(revisions.stream(), Stream.of(revision)).toList());
    }
}

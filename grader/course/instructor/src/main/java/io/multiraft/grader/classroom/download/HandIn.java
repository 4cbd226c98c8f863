// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.collect.SetMultimap;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.GitClone;
import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One attempt of a student or a team, after it was read. Either {@code code} or {@code failure} is null.
 *
 * @param failure why there is no code: a {@link RejectedSubmissionException}, or a failure of this machine
 * @param namedFor the assignment that its last upload is named for, if there is one
 * @param history null unless the upload is a Git repository without a time of its own
 */
public record HandIn(
        Origin origin,
        UploadDetails arrival,
        StudentCode code,
        Throwable failure,
        Optional<String> namedFor,
        GitClone history) {
    /** The {@code wanted} commits and this checkout. The newest commit of the default branch takes the place of another branch. */
    Stream<HandIn> withCommits(SetMultimap<String, Commit> wanted, Scope scope) {
        if (history == null) {
            return Stream.of(this);
        }
        HandIn last = history.isOnOtherBranch() ? at(history.graph().sourceOf(history.head()), scope) : this;
        Stream<HandIn> others = wanted.get(arrival.file()).stream()
                .filter(commit -> !commit.equals(Commit.CUT_OFF) && !commit.equals(last.origin.commit()))
                .sorted(Comparator.comparing(Commit::time).thenComparing(Commit::id))
                .map(commit -> at(commit, scope))
                // another clone may still have a commit that this one lacks
                .filter(read -> !read.isUnreadable()
                        || history.graph().has(read.origin.commit().id()));
        return Stream.concat(others, Stream.of(last));
    }

    private boolean isUnreadable() {
        return failure instanceof RejectedSubmissionException rejected
                && rejected.reason() == RejectedSubmissionException.Reason.UNREADABLE;
    }

    /** The attempt that is one {@code commit} of the {@link #history}. */
    private HandIn at(Commit commit, Scope scope) {
        StudentCode found = null;
        RejectedSubmissionException rejection = null;
        List<Text> remarks = new ArrayList<>(history.remarks());
        try {
            StudentCode committed = history.codeIn(commit, scope);
            if (!scope.accepts(committed)) {
                rejection = scope.rejection();
            } else if (scope.isHandedOut(committed)) {
                rejection = RejectedSubmissionException.handedOut();
            } else {
                found = committed;
                remarks.addAll(committed.remarks());
                remarks.addAll(scope.remarks(committed));
            }
        } catch (RejectedSubmissionException e) {
            rejection = e;
        }
        return new HandIn(
                origin.at(commit, found == null ? commit.id() : found.hash()),
                UploadDetails.of(arrival.file(), null, false, null, remarks),
                found,
                rejection,
                namedFor,
                history);
    }

    /** Why there is no code. */
    public Text problem() {
        return failure instanceof RejectedSubmissionException rejected
                ? rejected.text()
                : Text.of("feedback.reading-failed", failure);
    }
}

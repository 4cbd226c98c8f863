// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.Optional;

/**
 * One attempt of a student or a team, after it was read. Either {@code code} or {@code failure} is null.
 *
 * @param failure why there is no code: a {@link RejectedSubmissionException}, or a failure of this machine
 * @param namedFor the assignment that its last upload is named for, if there is one
 */
public record HandIn(
        Origin origin, UploadDetails arrival, StudentCode code, Throwable failure, Optional<String> namedFor) {
    /** Why there is no code. */
    public Text problem() {
        return failure instanceof RejectedSubmissionException rejected
                ? rejected.text()
                : Text.of("feedback.reading-failed", failure);
    }
}

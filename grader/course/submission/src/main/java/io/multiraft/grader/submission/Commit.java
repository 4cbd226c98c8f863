// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.base.Ascii;
import java.time.Instant;

/**
 * A commit that has changed the code of a Git repository.
 *
 * @param id its hash, which is abbreviated in some stored attempts
 * @param time the date of the committer, in ISO 8601 and UTC
 */
@JsonIgnoreProperties("hasPredecessor") // stored commits may have this key
public record Commit(String id, String time) {
    /** Stands for all commits that a shallow clone lacks. Any of them may have been in time. */
    public static final Commit CUT_OFF = new Commit("", Instant.EPOCH.toString());

    private static final int SHORT_ID_LENGTH = 7;

    /** The beginning of the hash, as Git shows it. */
    public String shortId() {
        return Ascii.truncate(id, SHORT_ID_LENGTH, "");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.submission.RemarkTrait;

/** What the name of an upload leaves unclear. */
public enum Uncertainty {
    /** The name matches a student only in part. */
    OWNER("feedback.owner-uncertain", RemarkTrait.UNCERTAIN_OWNER),

    /** The file is named like that of a group, but the roster has no team. */
    TEAM("feedback.group-without-team", RemarkTrait.UNCERTAIN_TEAM);

    private final String remarkKey;
    private final RemarkTrait trait;

    Uncertainty(String remarkKey, RemarkTrait trait) {
        this.remarkKey = remarkKey;
        this.trait = trait;
    }

    /** The key of the remark about it. */
    public String remarkKey() {
        return remarkKey;
    }

    /** The trait of that remark. In the formats without uncertainties, only the remark tells it. */
    public RemarkTrait trait() {
        return trait;
    }
}

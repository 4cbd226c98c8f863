// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

/** What the name of an upload leaves unclear. */
public enum Uncertainty {
    /** The name matches a student only in part. */
    OWNER,

    /** The file is named like that of a group, but the roster has no team. */
    TEAM;

    /** The key of the remark about it. In the formats without uncertainties, only this remark tells it. */
    public String remarkKey() {
        return this == OWNER ? "feedback.owner-uncertain" : "feedback.group-without-team";
    }
}

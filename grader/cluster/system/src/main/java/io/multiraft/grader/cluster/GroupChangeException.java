// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.text.Text;

/** A {@link GroupAdmin} has not done what it was asked to. The message is a single line for the user. */
public final class GroupChangeException extends RuntimeException {
    /** Why a change has failed. */
    public enum Reason {
        /** The request does not fit the group. */
        REFUSED,
        /** The Raft of the group lacks an optional step. */
        NOT_IMPLEMENTED,
        /** The change may be incomplete. The same request continues it. */
        TIMED_OUT
    }

    private final Reason reason;

    GroupChangeException(Reason reason, Text message) {
        super(message.shown());
        this.reason = reason;
    }

    /** The exception for a request that does not fit the group, for this {@code reason}. */
    public static GroupChangeException refused(Text reason) {
        return new GroupChangeException(Reason.REFUSED, Text.of("cluster.change-refused", reason));
    }

    /** Why the change has failed. */
    public Reason reason() {
        return reason;
    }
}

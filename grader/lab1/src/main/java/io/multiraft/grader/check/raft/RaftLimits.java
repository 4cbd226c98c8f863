// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import static io.multiraft.grader.check.Limit.Unit.MILLIS;
import static io.multiraft.grader.check.Limit.Unit.SECONDS;

import io.multiraft.grader.check.Limit;
import java.time.Duration;

/** The limits of lab 1 that several checks apply. A limit with a single check stands in the class of that check. */
public final class RaftLimits {
    /** How long a server may leave a reply to a timer. */
    public static final Limit REPLY_DELAY = new Limit("1A.7", 50, MILLIS);

    /** How late a heartbeat may be. */
    public static final Limit HEARTBEAT_DELAY = new Limit("1A.12", 25, MILLIS);

    /** The requests that a server may send to another one in a second without commands. */
    public static final Limit IDLE_REQUESTS = new Limit("1A.14", 60);

    /** How long a server may take to apply an entry that it could commit. */
    public static final Limit APPLY_DELAY = new Limit("1B.7", 200, MILLIS);

    /** How long a reachable follower may take to catch up with entries. */
    public static final Limit CATCH_UP = new Limit("1B.14", 10, SECONDS);

    /** The entries that a server may keep although it was asked to compact them. */
    public static final Limit KEPT_ENTRIES = new Limit("1D.1", 16);

    /** How long a reachable follower may take to catch up with a snapshot. */
    public static final Limit SNAPSHOT_CATCH_UP = new Limit("1D.9", 10, SECONDS);

    /** How long a snapshot may stay open when no follower needs it. */
    public static final Limit SNAPSHOT_CLOSING = new Limit("1D.12", 1_100, MILLIS);

    private RaftLimits() {}

    /** A limit of time as a duration. */
    public static Duration timeOf(Limit limit) {
        return Duration.ofNanos(limit.value() * 1_000);
    }
}

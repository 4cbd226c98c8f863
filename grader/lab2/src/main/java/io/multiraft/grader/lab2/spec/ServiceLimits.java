// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.check.Limit;

/** The limits of the replicated service that both its model and other tests apply. */
public final class ServiceLimits {
    /** A request must complete within this time after its outcome is known. */
    public static final Limit REPLY_DELAY = new Limit("2A.1", 20, Limit.Unit.MILLIS);

    /** A request may time out this much later than its timeout says. */
    public static final Limit TIMEOUT_DELAY = new Limit("2A.1", 1, Limit.Unit.SECONDS);

    /** The log may take up to this many times {@code compactAfterBytes}. */
    public static final Limit LOG_RATIO = new Limit("2C.3", 8);

    /** How often a server may compact its log while it applies {@code compactAfterBytes}. */
    public static final Limit COMPACTIONS_PER_INTERVAL = new Limit("2C.4", 4);

    /** How often a server may also compact its log after each start. */
    public static final Limit COMPACTIONS_PER_START = new Limit("2C.4", 2);

    private ServiceLimits() {}
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

import java.time.Duration;
import java.util.Objects;

/**
 * Options of {@link NodeContext#call}.
 *
 * @param deadline how long after the call a reply is still accepted
 * @param beforeFsync whether the request may be sent before the sender's durable writes are on disk. The sender can
 *     then crash and lose these writes after the request has left, so use this only where that does no harm
 */
public record CallOptions(Duration deadline, boolean beforeFsync) {

    /** A deadline of 5 s; the request is sent after the sender's durable writes are on disk. */
    public static final CallOptions DEFAULT = new CallOptions(Duration.ofSeconds(5), false);

    public CallOptions {
        Objects.requireNonNull(deadline, "deadline");
        if (deadline.isNegative() || deadline.isZero()) {
            throw new IllegalArgumentException("the deadline must be positive, not " + deadline);
        }
    }

    /** Returns a copy of these options with a different deadline. */
    public CallOptions withDeadline(Duration newDeadline) {
        return new CallOptions(newDeadline, beforeFsync);
    }

    /** Returns a copy of these options with {@code beforeFsync = true}. */
    public CallOptions withoutDurabilityBarrier() {
        return new CallOptions(deadline, true);
    }
}

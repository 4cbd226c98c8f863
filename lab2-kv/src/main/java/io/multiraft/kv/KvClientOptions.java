// SPDX-License-Identifier: Apache-2.0
package io.multiraft.kv;

import java.time.Duration;

/**
 * Timeouts of a client.
 *
 * @param attemptTimeout if a server has not replied after this time, the client tries the next one
 * @param backoff the minimum time between two attempts, unless the second one is sent because of a leader hint. Stale
 *     hints can form a cycle, so even with hints a client may send at most two requests per backoff on average.
 *     Must not be longer than {@code attemptTimeout}, so a client need not wait any more after a timeout.
 * @param deadline if a command has no result after this time, the client gives up
 */
public record KvClientOptions(Duration attemptTimeout, Duration backoff, Duration deadline) {

    /** An attempt timeout of 300 ms, a backoff of 30 ms and a deadline of 10 s. */
    public static final KvClientOptions DEFAULT =
            new KvClientOptions(Duration.ofMillis(300), Duration.ofMillis(30), Duration.ofSeconds(10));

    /** Checks that the backoff is not longer than the attempt timeout. */
    public KvClientOptions {
        if (backoff.compareTo(attemptTimeout) > 0) {
            throw new IllegalArgumentException(
                    "backoff must not be longer than attemptTimeout, but " + backoff + " > " + attemptTimeout);
        }
    }

    /** A copy of these options with a different deadline. */
    public KvClientOptions withDeadline(Duration newDeadline) {
        return new KvClientOptions(attemptTimeout, backoff, newDeadline);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Paces a loop that waits for something real, such as a server. The test fails if the loop does not end. */
public final class Polling {
    /** Far more than any such wait needs, even on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final long deadlineNanos = System.nanoTime() + LIMIT.toNanos();

    /** Pauses before the next attempt. If the time is over, fails with the {@code state} that the loop has seen last. */
    public void pause(Object state) {
        if (System.nanoTime() - deadlineNanos >= 0 || Thread.currentThread().isInterrupted()) {
            throw new AssertionError("gave up waiting; the last state was: " + state);
        }
        LockSupport.parkNanos(PAUSE.toNanos());
    }
}

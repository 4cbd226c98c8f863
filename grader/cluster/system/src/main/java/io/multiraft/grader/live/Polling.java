// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.google.common.base.Stopwatch;
import java.util.function.BooleanSupplier;

/** Waits for a condition, for at most {@link LiveRun#TIMEOUT_SECONDS}. */
final class Polling {
    private static final long INTERVAL_MILLIS = 100;

    private Polling() {}

    /** Throws a {@link NotReadyException} if {@code event} does not happen in time. */
    static void until(String event, BooleanSupplier hasHappened) throws InterruptedException {
        until(event, INTERVAL_MILLIS, hasHappened);
    }

    static void until(String event, long intervalMillis, BooleanSupplier hasHappened) throws InterruptedException {
        Stopwatch waiting = Stopwatch.createStarted();
        while (!hasHappened.getAsBoolean()) {
            if (waiting.elapsed().toSeconds() >= LiveRun.TIMEOUT_SECONDS) {
                throw new NotReadyException(
                        "The run has waited for " + event + " for " + LiveRun.TIMEOUT_SECONDS + " s.");
            }
            Thread.sleep(intervalMillis);
        }
    }
}

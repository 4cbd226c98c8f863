// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import java.time.Duration;

/** A delay that doubles with each failure, up to a limit. */
final class Backoff {
    private static final int MAX_DOUBLINGS = 3;

    private final Duration base;
    private int failures;

    Backoff(Duration base) {
        this.base = base;
    }

    Duration delay() {
        return base.multipliedBy(1L << failures);
    }

    void fail() {
        failures = Math.min(failures + 1, MAX_DOUBLINGS);
    }

    void reset() {
        failures = 0;
    }
}

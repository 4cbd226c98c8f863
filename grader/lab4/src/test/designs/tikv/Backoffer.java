// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import java.time.Duration;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** The pauses of one command. They grow exponentially up to a cap, separately for each kind of failure. */
final class Backoffer {
    enum Kind {
        REGION_MISS,
        NOT_LEADER,
        SERVER_BUSY,
        RPC_FAILURE
    }

    private static final long CAP_NANOS = 500_000_000L;

    private final long baseNanos;
    private final RandomGenerator random;
    private final long[] ceilings = new long[Kind.values().length];
    private String lastError = "no reply";

    Backoffer(Duration base, RandomGenerator random) {
        this.baseNanos = base.toNanos();
        this.random = random;
    }

    Duration next(Kind kind, String error) {
        lastError = error;
        long ceiling = Math.max(baseNanos, Math.min(CAP_NANOS, 2 * ceilings[kind.ordinal()]));
        ceilings[kind.ordinal()] = ceiling;
        boolean jitter = kind == Kind.SERVER_BUSY || kind == Kind.RPC_FAILURE;
        long pause = jitter ? ceiling / 2 + random.nextLong(ceiling / 2 + 1) : ceiling;
        return Duration.ofNanos(Math.max(baseNanos, pause));
    }

    void reset() {
        Arrays.fill(ceilings, 0);
    }

    String lastError() {
        return lastError;
    }
}

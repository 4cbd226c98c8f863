// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import io.multiraft.service.Outcome;
import java.util.function.Consumer;

/** A request that waits for its outcome. */
final class RequestState {
    private static final long UNKNOWN_INDEX = Long.MAX_VALUE;

    private final long deadlineMicros;
    private final Consumer<Outcome> onOutcome;
    private long index = UNKNOWN_INDEX;

    RequestState(long deadlineMicros, Consumer<Outcome> onOutcome) {
        this.deadlineMicros = deadlineMicros;
        this.onOutcome = onOutcome;
    }

    long index() {
        return index;
    }

    void waitFor(long logIndex) {
        index = logIndex;
    }

    boolean isExpired(long nowMicros) {
        return nowMicros >= deadlineMicros;
    }

    void complete(Outcome outcome) {
        onOutcome.accept(outcome);
    }
}

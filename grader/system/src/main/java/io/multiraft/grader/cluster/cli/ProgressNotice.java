// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Reports a growing number every few seconds. */
final class ProgressNotice implements LongConsumer {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LongConsumer print;
    private long printedAtNanos = System.nanoTime();

    ProgressNotice(LongConsumer print) {
        this.print = print;
    }

    @Override
    public void accept(long count) {
        if (System.nanoTime() - printedAtNanos >= INTERVAL_NANOS) {
            printedAtNanos = System.nanoTime();
            print.accept(count);
        }
    }
}

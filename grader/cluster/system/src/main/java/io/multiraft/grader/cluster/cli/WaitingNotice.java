// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.util.concurrent.RateLimiter;
import io.multiraft.grader.text.Text;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * If a client's command has no result after a few seconds, tells the user what it is waiting for. This is common after
 * the servers have just been started, because they may have to compile their code before they elect a leader.
 */
final class WaitingNotice {
    /** Default timeout of a client's command in seconds; long enough for servers that have just been started. */
    static final String DEFAULT_TIMEOUT = "120";

    private static final int DELAY_SECONDS = 3;

    private WaitingNotice() {}

    /** Passes a growing number on to {@code print} every two seconds. */
    static LongConsumer progress(LongConsumer print) {
        RateLimiter lines = RateLimiter.create(0.5);
        lines.acquire();
        return count -> {
            if (lines.tryAcquire()) {
                print.accept(count);
            }
        };
    }

    /**
     * Returns the result of {@code command}. If it takes longer than a few seconds, prints one line.
     *
     * @param timeoutSeconds timeout of the command
     * @param findMissing a function that finds out what the command is waiting for; empty if nothing is known to be
     *     missing
     */
    static <T> T execute(
            Supplier<T> command, int timeoutSeconds, Supplier<Optional<String>> findMissing, Consumer<String> print) {
        CompletableFuture<Void> notice = CompletableFuture.runAsync(
                () -> print.accept(Text.format(
                        "cluster.waiting",
                        timeoutSeconds,
                        findMissing.get().orElse(Text.format("cluster.missing-result")))),
                CompletableFuture.delayedExecutor(DELAY_SECONDS, TimeUnit.SECONDS));
        try {
            return command.get();
        } finally {
            notice.cancel(false);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The executors for the storage's background work, for which the event loop should not wait. Tests pass their own
 * executors to control when this work runs.
 *
 * @param pause how long a {@link Throttle} pauses a background task between two pieces of its work
 */
record Background(Executor flushes, Executor preallocations, Duration pause) {
    private static final Executor POOL = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("storage ", 0).factory());

    static final Background THREADS = new Background(POOL, POOL, Duration.ofMillis(5));

    /** Waits until {@code task} has ended, and throws its exception if it has failed. */
    static void await(CompletableFuture<?> task) {
        try {
            task.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The network and the clock, as a {@link GroupClient} and a {@link GroupAdmin} need them. */
public interface UnaryCalls extends AutoCloseable {
    /** The {@link #patience} until a reply has been late. */
    Duration TIMEOUT = Duration.ofSeconds(3);

    /** A call without a reply ends after this time. */
    default Duration patience() {
        return TIMEOUT;
    }

    /** Calls {@code method}. Any error counts as "no reply", and gives an empty result. */
    <Q, R> CompletableFuture<Optional<R>> call(Address server, MethodDescriptor<Q, R> method, Q request);

    /** Blocks until {@code future} is complete, but no longer than {@code limit}. */
    void await(CompletableFuture<?> future, Duration limit);

    /** Repeats {@code attempt} until it succeeds, or {@code limit} has passed. Returns whether it has succeeded. */
    default boolean repeatUntil(BooleanSupplier attempt, Duration limit) {
        long deadlineNanos = nanoTime() + limit.toNanos();
        while (!attempt.getAsBoolean()) {
            if (nanoTime() - deadlineNanos >= 0) {
                return false;
            }
            await(new CompletableFuture<>(), Duration.ofMillis(200));
        }
        return true;
    }

    /** The time since an arbitrary fixed moment. */
    long nanoTime();

    @Override
    void close();
}

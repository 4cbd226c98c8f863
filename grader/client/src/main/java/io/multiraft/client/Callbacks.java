// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Completes the futures of a program, and thus runs its callbacks. Any callback may block, so a thread that leaves
 * results in the queue first starts another thread. Thread-safe.
 */
final class Callbacks {
    static final int MAX_THREADS = 256;

    private static final int IDLE_THREAD_SECONDS = 5;
    private static final ThreadLocal<Callbacks> OF_THREAD = new ThreadLocal<>();

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_THREAD_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new ThreadFactoryBuilder()
                    .setNameFormat("store callbacks %d")
                    .setDaemon(true)
                    .build());
    private final Deque<Delivery<?>> queue = new ArrayDeque<>();

    /** The deliveries that are queued or running, and whose results are not {@linkplain ResultFuture published early}. */
    private final Set<Delivery<?>> unpublished = Sets.newIdentityHashSet();

    private final long maxQueuedBytes;
    private long queuedBytes;
    private int threadCount;
    private boolean isThreadStarting;

    /** {@code failure} is null after a success. */
    private record Delivery<T>(ResultFuture<T> future, T value, Throwable failure, long bytes) {
        void complete(CompletableFuture<T> target) {
            if (failure == null) {
                target.complete(value);
            } else {
                target.completeExceptionally(failure);
            }
        }

        void publishEarly() {
            complete(future.early);
        }

        void run() {
            complete(future);
        }
    }

    Callbacks(long maxQueuedBytes) {
        this.maxQueuedBytes = maxQueuedBytes;
    }

    boolean runsThisThread() {
        return equals(OF_THREAD.get());
    }

    synchronized boolean isFull() {
        return queuedBytes >= maxQueuedBytes;
    }

    /** A future with the converted result of {@code source}, whose callbacks never run on the thread that completes that. */
    <R, T> CompletableFuture<T> relay(CompletableFuture<R> source, Function<R, T> conversion, ToLongFunction<R> size) {
        CompletableFuture<T> converted = source.thenApply(conversion);
        ResultFuture<T> future = new ResultFuture<>();
        // A result that is already there need not take room in a full queue: its future has no callbacks yet.
        Consumer<Delivery<T>> receiver = converted.isDone() && isFull() ? Delivery::run : this::add;
        CompletableFuture<?> unused = converted.whenComplete((value, failure) -> {
            if (failure == null) {
                long bytes = Call.OVERHEAD_BYTES + size.applyAsLong(source.join());
                receiver.accept(new Delivery<>(future, value, null, bytes));
            } else {
                receiver.accept(new Delivery<>(future, null, failure.getCause(), Call.OVERHEAD_BYTES));
            }
        });
        return future;
    }

    private synchronized void add(Delivery<?> delivery) {
        queue.add(delivery);
        unpublished.add(delivery);
        queuedBytes += delivery.bytes();
        startThreadIfNeeded();
    }

    private void startThreadIfNeeded() {
        if (queue.isEmpty() || isThreadStarting) {
            return;
        }
        if (threadCount < MAX_THREADS) {
            threadCount++;
            isThreadStarting = true;
            threads.execute(this::work);
        } else {
            publishEarly();
        }
    }

    private void publishEarly() {
        unpublished.forEach(Delivery::publishEarly);
        unpublished.clear();
    }

    private void work() {
        OF_THREAD.set(this);
        for (Optional<Delivery<?>> next = take(Optional.empty()); next.isPresent(); next = take(next)) {
            next.get().run();
            Thread.interrupted(); // an interrupt of one callback must not reach the next
        }
    }

    /** The next delivery for this thread, which ends if there is none. A new thread has not {@code finished} any. */
    private synchronized Optional<Delivery<?>> take(Optional<Delivery<?>> finished) {
        if (finished.isPresent()) {
            unpublished.remove(finished.get());
        } else {
            isThreadStarting = false;
        }
        if (queue.isEmpty()) {
            threadCount--;
            notifyAll();
            return Optional.empty();
        }
        Delivery<?> next = queue.remove();
        queuedBytes -= next.bytes();
        startThreadIfNeeded();
        return Optional.of(next);
    }

    /** Waits until the callbacks of other threads have returned, at most until the deadline. Then all futures are done. */
    synchronized void finish(long deadlineNanos) {
        try {
            while (threadCount > (runsThisThread() ? 1 : 0) && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        publishEarly();
        threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS); // no shutdown, because later calls fail through futures
    }
}

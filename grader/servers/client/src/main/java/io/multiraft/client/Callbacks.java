// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.collect.Sets;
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
 * Completes the futures that a program has received from the client, and so runs the program's callbacks. Thread-safe.
 *
 * <p>A callback may block, even until another result of the same client arrives. It must therefore not run on the
 * client's event loop, and must not hold up the results after it. A pool of a fixed size could deadlock, and a thread
 * for each result would be wasteful, because most callbacks return at once. So this class works as follows:
 *
 * <ol>
 *   <li>Results wait in a queue. A thread delivers one after the other, and ends when the queue is empty.
 *   <li>While the queue is not empty, one spare thread is starting. If the other threads block, it takes the next
 *       result, and starts the next spare thread. Otherwise it finds little or nothing to do.
 *   <li>If there are {@link #MAX_THREADS} threads already, the results are {@linkplain ResultFuture published early}:
 *       {@code get} and {@code join} return them, which frees the threads that wait for them. Their callbacks run later.
 * </ol>
 */
final class Callbacks {
    static final int MAX_THREADS = 256;

    private static final int IDLE_THREAD_SECONDS = 5;
    private static final ThreadLocal<Callbacks> OF_THREAD = new ThreadLocal<>();

    /** Only reuses idle threads. The queue and the limit are those of this class. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_THREAD_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("store callbacks ", 0).factory());

    private final Deque<Delivery<?>> queue = new ArrayDeque<>();

    /** The deliveries that are queued or running, and whose results are not {@linkplain ResultFuture published early}. */
    private final Set<Delivery<?>> unpublished = Sets.newIdentityHashSet();

    private final long maxQueuedBytes;
    private long queuedBytes;

    /** The threads that deliver results, including the spare one. */
    private int threadCount;

    /** Whether a thread has been started, but has not looked at the queue yet. */
    private boolean hasSpareThread;

    /** A result on its way to {@code future}. {@code failure} is null after a success. */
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
        CompletableFuture<?> _ = converted.whenComplete((value, failure) -> {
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
        ensureProgress();
    }

    /** Makes sure that the queued results reach the program, even if all running callbacks block. */
    private void ensureProgress() {
        if (queue.isEmpty() || hasSpareThread) {
            return;
        }
        if (threadCount < MAX_THREADS) {
            threadCount++;
            hasSpareThread = true;
            threads.execute(this::deliverUntilQueueIsEmpty);
        } else {
            publishEarly();
        }
    }

    private void publishEarly() {
        unpublished.forEach(Delivery::publishEarly);
        unpublished.clear();
    }

    private void deliverUntilQueueIsEmpty() {
        OF_THREAD.set(this);
        for (Optional<Delivery<?>> next = takeFirst(); next.isPresent(); next = takeAfter(next.get())) {
            next.get().run();
            Thread.interrupted(); // an interrupt of one callback must not reach the next
        }
    }

    private synchronized Optional<Delivery<?>> takeFirst() {
        hasSpareThread = false;
        return takeOrEndThread();
    }

    private synchronized Optional<Delivery<?>> takeAfter(Delivery<?> finished) {
        unpublished.remove(finished);
        return takeOrEndThread();
    }

    private Optional<Delivery<?>> takeOrEndThread() {
        if (queue.isEmpty()) {
            threadCount--;
            notifyAll();
            return Optional.empty();
        }
        Delivery<?> next = queue.remove();
        queuedBytes -= next.bytes();
        ensureProgress();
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

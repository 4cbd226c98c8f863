// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.campaign.FutureResults;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Works on several submissions at the same time. */
public final class Jobs {
    private Jobs() {}

    /**
     * Calls {@code action} for all {@code items} in {@code jobs} threads. No call begins after the first failure, and
     * none outlives this method, because it could store a result that the command has not reported.
     */
    public static <T> void forEach(List<T> items, int jobs, Consumer<T> action) {
        ExecutorService threads = Executors.newFixedThreadPool(jobs);
        AtomicBoolean hasFailed = new AtomicBoolean();
        try {
            List<Future<?>> running = new ArrayList<>();
            items.forEach(item -> running.add(threads.submit(() -> {
                try {
                    if (!hasFailed.get()) {
                        action.accept(item);
                    }
                } catch (RuntimeException | Error e) {
                    hasFailed.set(true);
                    throw e;
                }
            })));
            running.forEach(FutureResults::await);
        } finally {
            threads.shutdownNow();
            Uninterruptibles.awaitTerminationUninterruptibly(threads);
        }
    }
}

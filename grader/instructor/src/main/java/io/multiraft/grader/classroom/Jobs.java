// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Works on several submissions at the same time. */
public final class Jobs {
    private Jobs() {}

    /** Calls {@code action} for all {@code items} in {@code jobs} threads. The first failure ends the work. */
    public static <T> void forEach(List<T> items, int jobs, Consumer<T> action) {
        ExecutorService threads = Executors.newFixedThreadPool(jobs);
        try {
            List<Future<?>> running = new ArrayList<>();
            items.forEach(item -> running.add(threads.submit(() -> action.accept(item))));
            for (Future<?> each : running) {
                each.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the grading was interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof UncheckedIOException failure
                    ? failure
                    : new IllegalStateException("storing a result failed: " + e.getCause(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }
}

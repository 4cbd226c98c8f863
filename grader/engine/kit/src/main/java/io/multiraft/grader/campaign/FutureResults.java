// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import com.google.common.base.Throwables;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for work that the grader does in other threads. */
public final class FutureResults {
    private FutureResults() {}

    /**
     * The result of {@code task}. If it has thrown a runtime exception, so does this method, as if it had run here. An
     * error is wrapped, so that no caller takes it for an error of the code under test.
     */
    public static <T> T await(Future<T> task) {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the grader was interrupted", e);
        } catch (ExecutionException e) {
            Throwables.throwIfInstanceOf(e.getCause(), RuntimeException.class);
            throw new IllegalStateException("a thread of the grader failed: " + e.getCause(), e.getCause());
        }
    }
}

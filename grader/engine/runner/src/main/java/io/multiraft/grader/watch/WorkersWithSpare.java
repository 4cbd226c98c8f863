// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.run.WorkerPool;
import java.util.function.Consumer;

/**
 * A process that runs the tests, and a spare one. If a file is saved while the current process is still busy with the
 * old code, the spare one replaces it, so that the new code need not wait for a process to start.
 */
final class WorkersWithSpare implements AutoCloseable {
    private final int threads;
    private WorkerPool current;
    private WorkerPool spare;

    WorkersWithSpare(int threads) {
        this.threads = threads;
        this.current = new WorkerPool(threads);
    }

    synchronized WorkerPool current() {
        return current;
    }

    /** Starts a spare process if there is none. {@code warmUp} runs a test there to load the classes. */
    void prepareSpare(Consumer<WorkerPool> warmUp) {
        WorkerPool pool = new WorkerPool(threads);
        synchronized (this) {
            if (spare != null) {
                return;
            }
            spare = pool;
        }
        warmUp.accept(pool);
    }

    /** Ends the current process, even if it is busy. The spare process, or else a new one, takes its place. */
    synchronized void replaceCurrent() {
        current.close();
        current = spare == null ? new WorkerPool(threads) : spare;
        spare = null;
    }

    @Override
    public synchronized void close() {
        current.close();
        if (spare != null) {
            spare.close();
        }
    }
}

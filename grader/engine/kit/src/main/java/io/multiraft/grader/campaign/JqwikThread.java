// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import net.jqwik.api.sessions.JqwikSession;

/**
 * The thread on which all jqwik generators run. Generators need a jqwik session, and must be created again for each
 * session. Only one thread of a process can have a session at a time. So this thread opens one session and keeps it.
 */
public final class JqwikThread {
    private static final ExecutorService EXECUTOR = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(
                () -> {
                    JqwikSession.start();
                    task.run();
                },
                "jqwik");
        thread.setDaemon(true);
        return thread;
    });

    private JqwikThread() {}

    /** Runs {@code task} on the jqwik thread, waits for it, and returns its result. */
    public static <T> T call(Supplier<T> task) {
        Future<T> result = EXECUTOR.submit(() -> {
            try {
                return task.get();
            } finally {
                JqwikSession.finishTry();
            }
        });
        return FutureResults.await(result);
    }
}

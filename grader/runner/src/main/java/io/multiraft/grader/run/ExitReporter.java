// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * If the code under test calls {@code System.exit}, reports the running request and the location of the call before the
 * process ends.
 */
final class ExitReporter {
    private final Map<Thread, Worker.NumberedRequest> runningRequests = new ConcurrentHashMap<>();
    private final BiConsumer<Worker.NumberedRequest, Text> onExit;

    /** Registers a shutdown hook that calls {@code onExit} with the request and a description of the call. */
    ExitReporter(BiConsumer<Worker.NumberedRequest, Text> onExit) {
        this.onExit = onExit;
        Runtime.getRuntime().addShutdownHook(new Thread(this::report, "exit"));
    }

    /** Must be called before the calling thread executes {@code request}. */
    void requestStarted(Worker.NumberedRequest request) {
        runningRequests.put(Thread.currentThread(), request);
    }

    /** Must be called when the calling thread has executed its request. */
    void requestFinished() {
        runningRequests.remove(Thread.currentThread());
    }

    private void report() {
        runningRequests.forEach((thread, request) -> {
            List<StackTraceElement> frames = List.of(thread.getStackTrace());
            if (frames.stream().anyMatch(ExitReporter::isExitCall)) {
                onExit.accept(request, Text.of("run.system-exit", CodeUnderTest.place(frames)));
            }
        });
    }

    private static boolean isExitCall(StackTraceElement frame) {
        return frame.getClassName().equals("java.lang.Runtime")
                && frame.getMethodName().equals("exit");
    }
}

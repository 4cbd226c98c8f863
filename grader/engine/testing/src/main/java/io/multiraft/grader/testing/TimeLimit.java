// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Ends the JVM and its children if no test has begun or ended for {@code lab.test.seconds}. JUnit's own timeouts do not
 * cover jqwik's properties, and cannot stop a thread that loops or reads from a process.
 */
public final class TimeLimit implements TestExecutionListener {
    private final long seconds = Long.getLong("lab.test.seconds", 0);
    private CompletableFuture<Void> alarm = new CompletableFuture<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        restart("in " + test.getUniqueId());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        restart("after " + test.getUniqueId());
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        alarm.cancel(false);
    }

    private synchronized void restart(String place) {
        alarm.cancel(false);
        if (seconds > 0) {
            alarm = CompletableFuture.runAsync(
                    () -> halt(place), CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, Runnable::run));
        }
    }

    private void halt(String place) {
        // The test may have redirected System.err.
        PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        err.println("The tests have hung for " + seconds + " s " + place);
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            err.println(thread.getName());
            Stream.of(frames).forEach(frame -> err.println("    at " + frame));
        });
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }
}

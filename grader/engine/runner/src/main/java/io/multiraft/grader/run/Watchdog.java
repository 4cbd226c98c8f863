// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Detects code under test that hangs: event handlers that run forever or block, and runs that are far too slow. It
 * measures CPU time, so that results do not depend on the load of the machine; elapsed time only counts while the
 * thread is blocked. That time is counted in samples, so a suspension of the process counts as one sample.
 */
final class Watchdog implements AutoCloseable {
    private static final long SAMPLE_INTERVAL_MILLIS = 200;
    private static final long MAX_CPU_NANOS_WHILE_BLOCKED = 200_000;

    private final Thread watched;
    private final LongSupplier progress;
    private final Timeouts timeouts;
    private final Consumer<Text> onHang;
    private final Thread thread;

    private ThreadCpuTime requestCpuTime;
    private ThreadCpuTime eventCpuTime;
    private long lastProgress;
    private long blockedMillis;

    /**
     * Starts watching; {@link #close} stops it.
     *
     * @param progress returns a value that changes with every event
     * @param onHang called with a description of the problem
     */
    Watchdog(Thread watched, LongSupplier progress, Timeouts timeouts, Consumer<Text> onHang) {
        this.watched = watched;
        this.progress = progress;
        this.timeouts = timeouts;
        this.onHang = onHang;
        this.thread = Thread.ofPlatform().name("watchdog").daemon().start(this::watch);
    }

    private void watch() {
        try {
            requestCpuTime = new ThreadCpuTime(watched);
            eventCpuTime = new ThreadCpuTime(watched);
            lastProgress = progress.getAsLong();
            while (true) {
                Thread.sleep(SAMPLE_INTERVAL_MILLIS);
                sample();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        } catch (OutOfMemoryError e) {
            onHang.accept(Text.of("run.out-of-memory"));
        }
    }

    private void sample() {
        long currentProgress = progress.getAsLong();
        // taking a stack trace stops all threads
        List<StackTraceElement> frames = currentProgress == lastProgress ? frames() : List.of();
        if (CodeUnderTest.innermostFrame(frames).isEmpty()) {
            lastProgress = currentProgress;
            eventCpuTime = new ThreadCpuTime(watched);
            blockedMillis = 0;
        }
        long before = requestCpuTime.threadNanos();
        requestCpuTime.measure();
        eventCpuTime.measure();
        boolean isBlocked = requestCpuTime.threadNanos() - before < MAX_CPU_NANOS_WHILE_BLOCKED
                && watched.getState() != Thread.State.RUNNABLE;
        blockedMillis = isBlocked ? blockedMillis + SAMPLE_INTERVAL_MILLIS : 0;
        checkTimeouts(frames);
    }

    private List<StackTraceElement> frames() {
        return List.of(watched.getStackTrace());
    }

    private void checkTimeouts(List<StackTraceElement> frames) {
        if (eventCpuTime.totalNanos() > timeouts.eventMillis() * 1_000_000) {
            boolean isOutOfMemory = eventCpuTime.collectorNanos() > eventCpuTime.threadNanos();
            onHang.accept(
                    isOutOfMemory
                            ? Text.of("run.handler-fills-memory", CodeUnderTest.place(frames))
                            : Text.of(
                                    "run.handler-loops", timeouts.eventMillis() / 1_000, CodeUnderTest.place(frames)));
        } else if (blockedMillis > timeouts.blockedMillis()) {
            onHang.accept(Text.of("run.handler-blocked", CodeUnderTest.place(frames)));
        } else if (requestCpuTime.totalNanos() > timeouts.requestMillis() * 1_000_000) {
            onHang.accept(Text.of("run.too-slow", timeouts.requestMillis() / 1_000, CodeUnderTest.place(frames())));
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}

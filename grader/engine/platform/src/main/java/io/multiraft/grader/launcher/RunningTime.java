// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The clock for limits on elapsed time that can cost points. It stands still while this process does not run, for example
 * after Ctrl-Z, in a suspended job, or on a laptop that sleeps. The system's clock may go on in these cases.
 *
 * <p>A thread reads the system's clock several times a second. A long gap between two readings means that the process
 * was stopped, and counts only as {@link #MAX_GAP}.
 */
public final class RunningTime {
    static final Duration MAX_GAP = Duration.ofMillis(500);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final RunningTime OF_PROCESS = started();

    /** Waits for an event, like {@link Process#waitFor(long, TimeUnit)}. */
    public interface TimedWait {
        /** Returns whether the event has happened. */
        boolean await(long timeout, TimeUnit unit) throws InterruptedException;
    }

    private final LongSupplier systemNanos;
    private long lastSystemNanos;
    private long elapsedNanos;

    RunningTime(LongSupplier systemNanos) {
        this.systemNanos = systemNanos;
        lastSystemNanos = systemNanos.getAsLong();
    }

    private static RunningTime started() {
        RunningTime clock = new RunningTime(System::nanoTime);
        Thread.ofPlatform().name("running-time").daemon().start(() -> {
            while (true) {
                LockSupport.parkNanos(TICK.toNanos());
                clock.nanos();
            }
        });
        return clock;
    }

    /** The clock of this process. */
    public static RunningTime clock() {
        return OF_PROCESS;
    }

    /** Like {@link System#nanoTime}, without the time in which the process did not run. */
    public synchronized long nanos() {
        long now = systemNanos.getAsLong();
        elapsedNanos += Math.min(now - lastSystemNanos, MAX_GAP.toNanos());
        lastSystemNanos = now;
        return elapsedNanos;
    }

    /** Waits for {@code event}, but at most for {@code limit}. Returns whether it has happened. */
    public boolean await(TimedWait event, Duration limit) throws InterruptedException {
        long start = nanos();
        while (!event.await(TICK.toMillis(), TimeUnit.MILLISECONDS)) {
            if (Duration.ofNanos(nanos() - start).compareTo(limit) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Kills {@code process} unless {@code event} happens within {@code limit}. This method returns at once. */
    public void killUnless(TimedWait event, Duration limit, Process process) {
        Thread.ofPlatform().name("time-limit").daemon().start(() -> {
            try {
                if (!await(event, limit)) {
                    process.toHandle().destroyForcibly(); // Process.destroyForcibly would close the streams
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;

/**
 * CPU time caused by one thread: its own, and that of the garbage collector in the same period. The JVM reports only
 * the elapsed time of collections, which grows with the load of the machine. So the collector's time is capped at the
 * CPU time of all other threads.
 */
final class ThreadCpuTime {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final OperatingSystemMXBean PROCESS =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final List<GarbageCollectorMXBean> COLLECTORS = ManagementFactory.getGarbageCollectorMXBeans();

    private final Thread thread;
    private long lastThreadNanos;
    private long lastProcessNanos;
    private long lastCollectorNanos;
    private long threadNanos;
    private long collectorNanos;

    /** Starts to measure {@code thread}. All times are zero now. */
    ThreadCpuTime(Thread thread) {
        this.thread = thread;
        measure();
        threadNanos = 0;
        collectorNanos = 0;
    }

    /** Adds the time since the last call. The shorter the intervals between calls, the tighter the cap. */
    void measure() {
        long threadNow = THREADS.getThreadCpuTime(thread.threadId());
        long processNow = PROCESS.getProcessCpuTime();
        long collectorNow = 0;
        for (GarbageCollectorMXBean each : COLLECTORS) {
            collectorNow += each.getCollectionTime() * 1_000_000;
        }
        long threadDelta = threadNow - lastThreadNanos;
        threadNanos += threadDelta;
        collectorNanos +=
                Math.max(0, Math.min(collectorNow - lastCollectorNanos, processNow - lastProcessNanos - threadDelta));
        lastThreadNanos = threadNow;
        lastProcessNanos = processNow;
        lastCollectorNanos = collectorNow;
    }

    /** CPU time of the thread itself. */
    long threadNanos() {
        return threadNanos;
    }

    /** CPU time of the garbage collector. */
    long collectorNanos() {
        return collectorNanos;
    }

    /** CPU time of the thread and of the garbage collector. */
    long totalNanos() {
        return threadNanos + collectorNanos;
    }
}

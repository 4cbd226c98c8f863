// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/** A simulated processor, disk or link. It does one job at a time, in the order of their arrival. */
final class Device {
    private final VirtualTime time;
    private final Queue<Job> queue = new ArrayDeque<>();
    private long startedMicros;
    private long busyUntilMicros;

    private record Job(LongSupplier work, Runnable onDone) {}

    Device(VirtualTime time) {
        this.time = time;
    }

    /**
     * Queues a job.
     *
     * @param work is called when the job begins, and returns how many microseconds it takes
     */
    void submit(LongSupplier work, Runnable onDone) {
        queue.add(new Job(work, onDone));
        if (queue.size() == 1) {
            beginNext();
        }
    }

    private void beginNext() {
        long micros = queue.element().work().getAsLong();
        startedMicros += micros;
        busyUntilMicros = time.nowMicros() + micros;
        time.after(micros, this::finish);
    }

    private void finish() {
        queue.element().onDone().run(); // the job is still in the queue, so the jobs that this submits wait
        queue.remove();
        if (!queue.isEmpty()) {
            beginNext();
        }
    }

    /** How long the device has worked so far. */
    long busyMicros() {
        return startedMicros - Math.max(0, busyUntilMicros - time.nowMicros());
    }
}

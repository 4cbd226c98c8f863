// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** A clock in microseconds, and the actions that are scheduled for later. Ties are broken by the order of scheduling. */
final class VirtualTime {
    private final Queue<Event> events = new PriorityQueue<>();
    private long nowMicros;
    private long lastSequence;

    private record Event(long micros, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return micros == other.micros ? Long.compare(sequence, other.sequence) : Long.compare(micros, other.micros);
        }
    }

    long nowMicros() {
        return nowMicros;
    }

    void after(long delayMicros, Runnable action) {
        events.add(new Event(nowMicros + delayMicros, ++lastSequence, action));
    }

    /** Runs the scheduled actions until {@code condition} holds. If there are none, time still passes. */
    void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Event next = events.poll();
            if (next == null) {
                nowMicros += 1_000;
            } else {
                nowMicros = next.micros();
                next.action().run();
            }
        }
    }
}

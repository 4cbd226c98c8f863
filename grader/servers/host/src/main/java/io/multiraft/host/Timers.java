// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/** A node's timers by name, ordered by due time. Times are in microseconds of the node's clock. */
public final class Timers {
    private final Map<String, Timer> byName = new HashMap<>();
    private final TreeSet<Timer> byDueTime = new TreeSet<>();
    private long lastSequence;

    private record Timer(String name, long dueMicros, long sequence) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            return dueMicros == other.dueMicros
                    ? Long.compare(sequence, other.sequence)
                    : Long.compare(dueMicros, other.dueMicros);
        }
    }

    /** Sets a timer; replaces the one with the same name. */
    public void set(String name, long dueMicros) {
        Timer timer = new Timer(name, dueMicros, ++lastSequence);
        Timer previous = byName.put(name, timer);
        if (previous != null) {
            byDueTime.remove(previous);
        }
        byDueTime.add(timer);
    }

    /** Cancels a timer; does nothing if it is not set. */
    public void cancel(String name) {
        Timer timer = byName.remove(name);
        if (timer != null) {
            byDueTime.remove(timer);
        }
    }

    /** The time at which the next timer is due. */
    public OptionalLong nextDueMicros() {
        return byDueTime.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(byDueTime.first().dueMicros());
    }

    /**
     * Removes the earliest timer and returns its name, if it is due. Timers with the same due time are returned in the
     * order in which they were set.
     */
    public Optional<String> pollDue(long nowMicros) {
        if (byDueTime.isEmpty() || byDueTime.first().dueMicros() > nowMicros) {
            return Optional.empty();
        }
        Timer due = byDueTime.first();
        byDueTime.remove(due);
        byName.remove(due.name());
        return Optional.of(due.name());
    }
}

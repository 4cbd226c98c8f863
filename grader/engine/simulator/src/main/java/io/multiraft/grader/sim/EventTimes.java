// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.ArrayList;
import java.util.List;

/** Tells roughly which events of a {@link Simulation} have happened at a time. It keeps the times of only a few. */
public final class EventTimes {
    /** An answer is wrong by less than this many events. */
    private static final int STRIDE = 64;

    /** The times of the events {@code STRIDE}, {@code 2 * STRIDE} and so on. */
    private final List<Long> times = new ArrayList<>();

    void add(long event, long micros) {
        if (event % STRIDE == 0) {
            times.add(micros);
        }
    }

    /** The number of an event that is earlier than {@code micros}, or 0. */
    public long before(long micros) {
        return STRIDE * times.stream().takeWhile(time -> time < micros).count();
    }

    /** A number that is higher than those of all events up to {@code micros}. */
    public long after(long micros) {
        return before(micros + 1) + STRIDE;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Prints what happens in a run, for example that a server is killed or that a bucket moves, and keeps these events, so
 * that they can be saved. It also measures the time since the start of the run. Thread-safe.
 */
final class EventLog {
    private final PrintWriter out;
    private final long begin = System.nanoTime();
    private final List<String> lines = new ArrayList<>();

    /** Creates an empty log. The run starts now. */
    EventLog(PrintWriter out) {
        this.out = out;
    }

    /** Time since the start of the run. */
    long nowMicros() {
        return (System.nanoTime() - begin) / 1_000;
    }

    /** Adds and prints an event. */
    synchronized void append(String text) {
        String line = String.format(Locale.ROOT, "%7.2f s  %s", nowMicros() / 1e6, text);
        lines.add(line);
        out.println(line);
        out.flush();
    }

    /** All events so far, one per line. */
    synchronized List<String> lines() {
        return List.copyOf(lines);
    }
}

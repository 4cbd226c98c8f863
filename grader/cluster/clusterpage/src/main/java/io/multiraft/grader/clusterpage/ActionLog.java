// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.text.Text;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The actions of all tabs and their outcomes. It is part of the view, so no reload loses an outcome. Thread-safe. */
final class ActionLog {
    static final int MAX_FINISHED = 50;

    private final Map<Long, Entry> waiting = new LinkedHashMap<>();
    /** The newest first. */
    private final Deque<Entry> finished = new ArrayDeque<>();

    private long lastNumber;
    private Action lastAction;
    private int omitted;

    /**
     * An action.
     *
     * @param timeMillis when it has got its result; before that, when it has begun
     * @param result null while it waits
     * @param isQueued whether it has not begun, because an earlier command on its key still waits
     */
    record Entry(long timeMillis, String title, ActionResult result, boolean isQueued) {}

    /** The actions that wait, and then the others, the newest first. There have been {@code omitted} older ones. */
    record View(List<Entry> entries, int omitted) {}

    /** Adds an action, and returns its number; empty if it only repeats the last one, which still waits. */
    synchronized OptionalLong begin(Action action, Text title) {
        if (action.equals(lastAction) && waiting.containsKey(lastNumber)) {
            return OptionalLong.empty();
        }
        lastAction = action;
        waiting.put(++lastNumber, new Entry(System.currentTimeMillis(), title.shown(), null, /* isQueued= */ false));
        return OptionalLong.of(lastNumber);
    }

    synchronized void setQueued(long number, boolean isQueued) {
        waiting.put(
                number,
                new Entry(System.currentTimeMillis(), waiting.get(number).title(), null, isQueued));
    }

    synchronized void finish(long number, ActionResult result) {
        add(waiting.remove(number).title(), result);
    }

    /** Adds something that has ended. */
    synchronized void add(String title, ActionResult result) {
        finished.addFirst(new Entry(System.currentTimeMillis(), title, result, /* isQueued= */ false));
        if (finished.size() > MAX_FINISHED) {
            finished.removeLast();
            omitted++;
        }
    }

    /** The way of the last key. */
    synchronized Optional<ActionResult.Route> lastRoute() {
        return finished.stream()
                .map(entry -> entry.result().route())
                .filter(Objects::nonNull)
                .findFirst();
    }

    synchronized View view() {
        return new View(
                Stream.concat(waiting.values().stream(), finished.stream()).toList(), omitted);
    }
}

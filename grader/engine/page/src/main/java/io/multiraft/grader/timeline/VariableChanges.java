// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Sets;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds to each event the {@link Variables} that it has changed. In a very long run, the earliest events lose theirs. */
final class VariableChanges {
    private static final long MAX_CHARS = 4 << 20;

    private final Map<Integer, Map<String, String>> latest = new HashMap<>();
    private final Deque<Event> recorded = new ArrayDeque<>();

    /** For each lane, the event that has taken over the changes of all events before it. */
    private final Map<Integer, Event> firstKept = new HashMap<>();

    private long chars;

    /** The rows that were last recorded for {@code lane}. */
    Map<String, String> latest(int lane) {
        return latest.getOrDefault(lane, Map.of());
    }

    void record(Event event, Map<String, String> rows) {
        record(event, rows, Set.of());
    }

    /**
     * Decides which rows get their values in {@code event}. A start sets all rows, and so does an event that has {@code
     * reassigned} them, even if they have their old values again.
     */
    void record(Event event, Map<String, String> rows, Set<String> reassigned) {
        Map<String, String> before = Objects.requireNonNullElse(latest.put(event.lane, rows), Map.of());
        boolean isStart = event.kind == EventKind.START;
        Set<String> knownObjects = event.kind == EventKind.EARLIER
                ? Set.of()
                : before.keySet().stream().map(Variables::objectOf).collect(Collectors.toSet());
        rows.forEach((name, value) -> {
            if (isStart || !value.equals(before.get(name)) || reassigned.contains(name)) {
                event.variables.put(name, value);
                if (!isStart && !knownObjects.contains(Variables.objectOf(name))) {
                    event.firstRead.add(Variables.objectOf(name));
                }
            }
        });
        Sets.difference(before.keySet(), rows.keySet()).forEach(name -> event.variables.put(name, null));
        if (!event.variables.isEmpty() && recorded.peekLast() != event) {
            recorded.add(event);
            chars += charsOf(event);
        }
        while (chars > MAX_CHARS) {
            mergeOldest();
        }
    }

    private void mergeOldest() {
        Event oldest = recorded.remove();
        chars -= charsOf(oldest);
        Event earlier = firstKept.put(oldest.lane, oldest);
        if (earlier != null && earlier != oldest) {
            Map<String, String> all = earlier.variables;
            all.putAll(oldest.variables);
            all.values().removeIf(Objects::isNull);
            oldest.variables = all;
            oldest.hasKnownFields = false;
            oldest.doubtOriginOfVariables();
            earlier.variables = new LinkedHashMap<>();
        }
    }

    private static long charsOf(Event event) {
        return event.variables.entrySet().stream()
                .mapToLong(row ->
                        row.getKey().length() + String.valueOf(row.getValue()).length())
                .sum();
    }
}

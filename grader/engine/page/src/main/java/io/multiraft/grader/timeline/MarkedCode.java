// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.Place;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Chooses the events of a timeline whose code matters most. */
final class MarkedCode {
    private MarkedCode() {}

    /** The events with this {@code number}; for {@link Long#MAX_VALUE}, those whose code a marked event shows. */
    static List<Event> eventsOf(Timeline timeline, long number) {
        List<Event> events = timeline.events();
        if (number != Long.MAX_VALUE || events.isEmpty()) {
            return withNumber(events, number);
        }
        Event last = events.getLast();

        int focus = timeline.focus();
        Set<Integer> indexes = new TreeSet<>(
                Comparator.comparing((Integer index) -> index == focus).thenComparing(index -> index));
        for (int index : timeline.keyEvents()) {
            Event event = events.get(index);
            boolean showsSender = !event.ranCode && event.messageIndex != null && event.cause != null;
            indexes.add(showsSender ? event.cause : index);
        }
        if (last.kind == EventKind.END && last.cause != null) {
            indexes.add(last.cause);
        }
        return indexes.stream().map(events::get).toList();
    }

    /** A report names the event in which a wrong message has left. After a disk sync, an earlier one has its code. */
    private static List<Event> withNumber(List<Event> events, long number) {
        Set<Event> found = new LinkedHashSet<>();
        for (Event event : events) {
            if (event.number == number) {
                found.add(event.kind == EventKind.END && event.cause != null ? events.get(event.cause) : event);
            }
        }
        return List.copyOf(found);
    }

    static CodeSummary summaryOf(Timeline timeline, long number, List<Place> places) {
        List<CodeSummary.Event> events = new ArrayList<>();
        for (Event event : eventsOf(timeline, number)) {
            if (event.code != null) {
                String node = event.kind == EventKind.DIRECT
                        ? ""
                        : timeline.lanes().get(event.lane).name();
                events.add(new CodeSummary.Event(event.number, node, event.code));
            }
        }
        long lastEvent = timeline.events().isEmpty() ? 0 : timeline.events().getLast().number;
        return new CodeSummary(
                events,
                timeline.listing(),
                lastEvent,
                timeline.story() == null ? null : timeline.story().question(),
                timeline.story() == null ? null : timeline.story().mistake(),
                places);
    }
}

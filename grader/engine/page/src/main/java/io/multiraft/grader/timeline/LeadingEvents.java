// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Marks the few events whose code has led to a violation. A finding names the event in which a wrong message or value was
 * noticed, but the lines that have produced it often ran in an earlier one.
 */
final class LeadingEvents {
    private final Timeline timeline;
    private final List<Event> events;
    private final NavigableSet<Integer> marked;

    private LeadingEvents(Timeline timeline) {
        this.timeline = timeline;
        this.events = timeline.events();
        this.marked = new TreeSet<>(timeline.keyEvents());
    }

    /** The timeline with these further key events. */
    static Timeline addTo(Timeline timeline) {
        LeadingEvents leading = new LeadingEvents(timeline);
        if (!timeline.keyEvents().isEmpty()) {
            leading.markEvents();
        } else if (!timeline.events().isEmpty() && timeline.events().get(0).kind == EventKind.DIRECT) {
            leading.markCalls();
        }
        return timeline.with(List.copyOf(leading.marked), timeline.story());
    }

    /** A test often notices a wrong change only when it reads the state. */
    private void markCalls() {
        int last = events.size() - 1;
        marked.add(last);
        markLastBefore(last + 1, call -> call.hasChangedState && call.lane.equals(events.get(last).lane));
    }

    private void markEvents() {
        int violation = violationIn(timeline);
        markArrivalOfRequest(violation);
        Integer shown = nearestWithCode(violation);
        if (shown == null) {
            return;
        }
        Event event = events.get(shown);
        Integer cause = nearestWithCode(event.cause);
        if (cause != null) {
            marked.add(cause);
        }
        if (hasWriteForWrongResult()) {
            return; // the last change before the result may be that of any other client
        }
        Predicate<Event> isChange = other -> other.ranCode
                && other.kind != EventKind.START
                && (!other.marks.isEmpty() || !other.writes.isEmpty())
                && (event.keys.isEmpty() || other.keys.isEmpty() || !Collections.disjoint(event.keys, other.keys));
        if (!markLastBefore(shown, isChange.and(other -> other.lane.equals(event.lane))) && cause == null) {
            markLastBefore(shown, isChange); // the test has brought the data from another node
        }
    }

    private boolean hasWriteForWrongResult() {
        List<Timeline.Operation> operations = timeline.operations();
        return operations.stream().anyMatch(each -> each.problem() != null && !each.writes())
                && operations.stream().anyMatch(each -> each.writes() && marked.contains(each.from()));
    }

    /** The event that shows the violation best. The timeline must have a key event. */
    static int violationIn(Timeline timeline) {
        List<Event> events = timeline.events();
        for (int index : timeline.keyEvents()) {
            if (events.get(index).hasMark(MarkKind.CAUSE)) {
                return index;
            }
        }
        int found = timeline.keyEvents().getLast();
        for (Timeline.Operation operation : timeline.operations()) {
            if (operation.problem() != null && operation.to() != null) {
                found = operation.to();
            }
        }
        Event last = events.getLast();
        return last.kind == EventKind.END && last.cause != null ? last.cause : found;
    }

    /** If {@code violation} handles a reply, marks the event in which its sender last got a request from this node. */
    private void markArrivalOfRequest(int violation) {
        Timeline.SentMessage reply = messageOf(events.get(violation));
        if (reply != null && reply.reply && reply.sendingEventIndex != null) {
            markLastBefore(reply.sendingEventIndex + 1, event -> {
                Timeline.SentMessage request = messageOf(event);
                return event.ranCode && request != null && reply.canAnswer(request);
            });
        }
    }

    private Timeline.SentMessage messageOf(Event event) {
        return event.messageIndex == null ? null : timeline.messages().get(event.messageIndex);
    }

    /** Follows the causes from {@code start} back to an event that has run code; null if there is none. */
    private Integer nearestWithCode(Integer start) {
        Integer index = start;
        while (index != null && !events.get(index).ranCode) {
            index = events.get(index).cause;
        }
        return index;
    }

    private boolean markLastBefore(int end, Predicate<Event> condition) {
        for (int index = end - 1; index >= 0; index--) {
            if (condition.test(events.get(index))) {
                marked.add(index);
                return true;
            }
        }
        return false;
    }
}

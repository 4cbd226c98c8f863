// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The events of a simulation so far. */
final class EventList {
    private final Simulation simulation;
    private final List<Event> events = new ArrayList<>();
    private final Map<Integer, Integer> lastOfLane = new HashMap<>();
    private int current = -1;

    EventList(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Adds an event that happens now. {@code lane} is null if the event belongs to no node. */
    Event add(Integer lane, EventKind kind, String name) {
        return add(create(lane, kind, name));
    }

    /** Such an event, which is not in the list yet. */
    Event create(Integer lane, EventKind kind, String name) {
        return Event.of(nowMicros(), simulation.eventCount(), lane, kind, name);
    }

    Event add(Event event) {
        current = events.size();
        events.add(event);
        if (event.lane != null) {
            lastOfLane.put(event.lane, current);
        }
        return event;
    }

    /** Removes the last event if it is a task in which nothing has happened. An event of its lane must follow. */
    void removeLastIfEmptyTask() {
        if (last().filter(event -> event.kind == EventKind.TASK
                        && event.marks.isEmpty()
                        && event.state.isEmpty()
                        && event.variables.isEmpty()
                        && event.prints.isEmpty())
                .isPresent()) {
            events.removeLast();
        }
    }

    /** Sets {@link Event#appliedBefore}. */
    void markRepeatedApplications(List<Timeline.Lane> lanes) {
        Map<String, Long> appliedByGroup = new HashMap<>();
        for (Event event : events) {
            for (Timeline.Mark mark : event.marks) {
                if (mark.kind() == MarkKind.APPLY) {
                    String group = lanes.get(event.lane).group();
                    event.appliedBefore = mark.lastIndex() <= appliedByGroup.getOrDefault(group, 0L);
                    appliedByGroup.merge(group, mark.lastIndex(), Math::max);
                }
            }
        }
    }

    /** Sets {@link Event#isDeposed}. */
    void markDeposedLeaders(List<Timeline.Lane> lanes) {
        Map<Integer, Map<String, Object>> states = new HashMap<>();
        Map<String, Long> termOfLeaderByGroup = new HashMap<>();
        for (Event event : events) {
            Map<String, Object> state = states.computeIfAbsent(event.lane, lane -> new HashMap<>());
            state.putAll(event.state);
            if ("leader".equals(state.get("role"))) {
                long term = Long.parseLong(state.get("currentTerm").toString());
                event.isDeposed =
                        term < termOfLeaderByGroup.merge(lanes.get(event.lane).group(), term, Math::max);
            }
        }
    }

    long nowMicros() {
        return simulation.nowMicros();
    }

    /** Index of the event that is being handled, or whose messages are being sent; -1 before the first event. */
    int current() {
        return current;
    }

    void setCurrent(int index) {
        current = index;
    }

    Event get(int index) {
        return events.get(index);
    }

    /** Index of the last event of a lane. */
    Optional<Integer> lastOf(Integer lane) {
        return Optional.ofNullable(lastOfLane.get(lane));
    }

    /** The last event. */
    Optional<Event> last() {
        return events.isEmpty() ? Optional.empty() : Optional.of(events.getLast());
    }

    List<Event> all() {
        return events;
    }
}

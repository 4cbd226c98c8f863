// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Cuts a timeline that is too large for a page down to its last events. Its events and messages are reused. */
final class TimelineTail {
    /** How many events the page of such a run shows at most. */
    static final int MAX_EVENTS = 5_000;

    private final Timeline whole;
    private final int first;

    private TimelineTail(Timeline whole, int count) {
        this.whole = whole;
        this.first = whole.events().size() - count;
    }

    /** The last {@code count} events, of which there must be at least one. {@code whole} is unusable afterwards. */
    static Timeline of(Timeline whole, int count) {
        return new TimelineTail(whole, count).cut();
    }

    private Timeline cut() {
        List<Event> events = whole.events().subList(first, whole.events().size());
        carryOver(event -> event.state).forEach(event -> event.firstRead.add(Event.PARTS_OF_STATE));
        carryOver(event -> event.facts);
        carryOver(event -> event.variables).forEach(Event::doubtOriginOfVariables);
        events.forEach(event -> event.cause = indexOf(event.cause));
        List<Timeline.BucketChange> buckets = whole.buckets().stream()
                .map(change -> new Timeline.BucketChange(
                        clip(change.event()),
                        change.bucket(),
                        change.gid(),
                        change.status(),
                        change.version(),
                        change.words()))
                .toList();
        List<Timeline.Owner> owners = whole.owners().stream()
                .map(owner -> new Timeline.Owner(clip(owner.event()), owner.version(), owner.bucket(), owner.gid()))
                .toList();
        List<Integer> keyEvents = whole.keyEvents().stream()
                .map(this::indexOf)
                .filter(Objects::nonNull)
                .toList();
        String omission = Text.format("page.only-some-events", events.get(0).number, events.getLast().number);
        return new Timeline(
                whole.lanes(),
                events,
                messagesOf(events),
                bands(),
                operations(),
                buckets,
                owners,
                whole.keys(),
                keyEvents,
                whole.earlierSimulationCount(),
                whole.hasLineNumbers(),
                whole.listing(),
                omission,
                story());
    }

    private Timeline.Story story() {
        Timeline.Story story = whole.story();
        return story == null || story.focus() < first
                ? null
                : new Timeline.Story(
                        story.focus() - first,
                        story.bucket(),
                        story.question(),
                        /* isComplete= */ false,
                        story.mistake());
    }

    /** Events have only the rows that they change, so the first remaining event of each lane gets the earlier ones. Returns these events. */
    private <V> List<Event> carryOver(Function<Event, Map<String, V>> rowsOf) {
        List<Event> heirs = new ArrayList<>();
        Map<Integer, Map<String, V>> earlier = new HashMap<>();
        for (int index = 0; index < whole.events().size(); index++) {
            Event event = whole.events().get(index);
            Map<String, V> own = rowsOf.apply(event);
            if (index < first) {
                earlier.computeIfAbsent(event.lane, lane -> new LinkedHashMap<>())
                        .putAll(own);
            } else if (earlier.containsKey(event.lane)) {
                Map<String, V> all = earlier.remove(event.lane);
                all.putAll(own);
                own.putAll(all);
                heirs.add(event);
            }
        }
        return heirs;
    }

    private List<Timeline.SentMessage> messagesOf(List<Event> events) {
        List<Timeline.SentMessage> messages = new ArrayList<>();
        for (Timeline.SentMessage message : whole.messages()) {
            message.sendingEventIndex = indexOf(message.sendingEventIndex);
            message.handlingEvents.replaceAll(this::indexOf);
            message.handlingEvents.removeIf(Objects::isNull);
            if (message.sendingEventIndex != null || !message.handlingEvents.isEmpty()) {
                message.handlingEvents.forEach(index -> events.get(index).messageIndex = messages.size());
                messages.add(message);
            }
        }
        return messages;
    }

    private List<Timeline.Band> bands() {
        return whole.bands().stream()
                .filter(band -> band.to() == null || band.to() >= first)
                .map(band ->
                        new Timeline.Band(band.lane(), band.kind(), band.text(), clip(band.from()), indexOf(band.to())))
                .toList();
    }

    private List<Timeline.Operation> operations() {
        return whole.operations().stream()
                .filter(each -> each.to() == null || each.to() >= first)
                .map(each -> each.between(clip(each.from()), indexOf(each.to())))
                .toList();
    }

    /** The new index of an event; null if it is left out. */
    private Integer indexOf(Integer event) {
        return event == null || event < first ? null : event - first;
    }

    private int clip(int event) {
        return Math.max(0, event - first);
    }
}

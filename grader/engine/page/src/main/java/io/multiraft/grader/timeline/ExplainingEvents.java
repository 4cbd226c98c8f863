// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.primitives.Longs;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.Mark;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the key events: those that a {@link Finding} is about. These are the events that it names, and those that involve
 * the servers, terms, log entries and keys among its arguments. If the finding is that something has not
 * happened ({@link Property#LIVENESS}), or nothing else is found, they are the events in which each
 * server last made progress.
 */
final class ExplainingEvents {
    /** For each lane and kind of mark, at most this many events become key events. The latest ones are chosen. */
    private static final int MAX_PER_KIND = 2;

    private static final int MAX_EVENTS = 12;

    /** Enough to show how often a node sends. */
    private static final int MAX_REQUESTS = 3;

    /** Kinds of marks that do not count as progress of a server. */
    private static final Set<MarkKind> NO_PROGRESS = Set.of(MarkKind.REFUSAL, MarkKind.IGNORED, MarkKind.COMPACT);

    /** The kinds of marks that can explain a violation of each property. */
    private static final Map<Property, Set<MarkKind>> MARK_KINDS = new EnumMap<>(Map.ofEntries(
            Map.entry(Property.VOTE_ONCE, Set.of(MarkKind.VOTE, MarkKind.CANDIDATE)),
            Map.entry(Property.ELECTION_SAFETY, Set.of(MarkKind.LEADER, MarkKind.VOTE, MarkKind.CANDIDATE)),
            Map.entry(Property.LOG_MATCHING, Set.of(MarkKind.APPEND, MarkKind.TRUNCATE, MarkKind.LEADER)),
            Map.entry(
                    Property.LEADER_COMPLETENESS,
                    Set.of(MarkKind.COMMIT, MarkKind.APPEND, MarkKind.TRUNCATE, MarkKind.LEADER, MarkKind.VOTE)),
            Map.entry(
                    Property.STATE_MACHINE_SAFETY,
                    Set.of(MarkKind.APPLY, MarkKind.COMMIT, MarkKind.APPEND, MarkKind.TRUNCATE, MarkKind.SNAPSHOT)),
            Map.entry(Property.APPLY_ORDER, Set.of(MarkKind.APPLY, MarkKind.SNAPSHOT, MarkKind.RESTART)),
            Map.entry(
                    Property.MONOTONICITY,
                    Set.of(MarkKind.TERM, MarkKind.CANDIDATE, MarkKind.LEADER, MarkKind.COMMIT, MarkKind.RESTART)),
            Map.entry(
                    Property.DURABILITY,
                    Set.of(
                            MarkKind.VOTE,
                            MarkKind.APPEND,
                            MarkKind.TRUNCATE,
                            MarkKind.CRASH,
                            MarkKind.RESTART,
                            MarkKind.SNAPSHOT)),
            Map.entry(Property.CONFIG_HISTORY, Set.of(MarkKind.APPLY)),
            Map.entry(Property.EXACTLY_ONCE, Set.of(MarkKind.APPLY, MarkKind.SNAPSHOT))));

    /** Properties whose violation can be visible in the results that clients get. */
    private static final Set<Property> SEEN_BY_CLIENTS = EnumSet.of(
            Property.LINEARIZABILITY,
            Property.EXACTLY_ONCE,
            Property.HANDOVER,
            Property.SINGLE_OWNER,
            Property.AVAILABILITY,
            Property.LIVENESS,
            Property.CONFIG_HISTORY,
            Property.PROTOCOL);

    private final List<Lane> lanes;
    private final List<Event> events;
    private final List<SentMessage> messages;
    private final Finding finding;
    private final Set<Integer> namedLanes = new HashSet<>();
    private final Set<Long> terms;
    private final Set<Long> indices;

    private final TreeSet<Integer> found = new TreeSet<>();

    ExplainingEvents(List<Lane> lanes, List<Event> events, List<SentMessage> messages, Finding finding) {
        this.messages = messages;
        this.lanes = lanes;
        this.events = events;
        this.finding = finding;
        terms = numbers(Argument.Type.TERM);
        indices = numbers(Argument.Type.INDEX);
        List<Object> names = Stream.concat(
                        finding.valuesOf(Argument.Type.SERVER), finding.valuesOf(Argument.Type.CLIENT))
                .toList();
        IntStream.range(0, lanes.size())
                .filter(lane -> names.contains(lanes.get(lane).name()))
                .forEach(namedLanes::add);
    }

    private Set<Long> numbers(Argument.Type type) {
        return finding.valuesOf(type)
                .flatMap(value -> Stream.ofNullable(Longs.tryParse(value.toString())))
                .collect(Collectors.toSet());
    }

    /**
     * Finds the key events in chronological order.
     *
     * @param noticed the event in which the violation was noticed; empty if the test has noticed it afterwards
     * @param numbered the events that the finding names by their numbers
     */
    List<Integer> find(Optional<Integer> noticed, ClientOperations operations, List<Integer> numbered) {
        noticed.ifPresent(found::add);
        found.addAll(numbered);
        Set<Integer> ofOperations = SEEN_BY_CLIENTS.contains(finding.property())
                ? operations.relatedEvents(finding.facts().arguments())
                : Set.of();
        found.addAll(ofOperations);
        if (finding.property() == Property.LIVENESS) {
            addLastProgress();
        } else {
            addNamedEvents(MARK_KINDS.getOrDefault(finding.property(), Set.of()));
        }
        if (noticed.isEmpty() && ofOperations.isEmpty() && !finding.kind().equals(Finding.OTHER_KIND)) {
            addLastEvent();
            if (found.isEmpty()) {
                addEventsOfProperty(operations);
            }
        }
        if (!found.isEmpty()) {
            addRestarts();
        }
        return new ArrayList<>(found);
    }

    /** Whether the test plays all nodes but one. It then checks that node after each event. */
    private boolean isScripted() {
        return lanes.stream().filter(lane -> !lane.role().equals("test")).count() == 1;
    }

    /**
     * Adds the last event of the only node under test, or of the nodes that the finding names: it has left what was
     * found. If there are other key events, it is added only if the test has triggered it.
     */
    private void addLastEvent() {
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (event.lane != null && isUnderTest(event.lane) && (isScripted() || namedLanes.contains(event.lane))) {
                if (found.isEmpty() || isScripted() || event.kind == EventKind.TASK) {
                    found.add(i);
                }
                return;
            }
        }
    }

    /** For a finding that names nothing in the run: the latest events of the sort that its property is about. */
    private void addEventsOfProperty(ClientOperations operations) {
        if (finding.property() == Property.RPC_BUDGET || finding.property() == Property.SIZE_BUDGET) {
            addLatestRequestsOfBusiestNode();
        } else {
            operations.lastCompleted().ifPresent(last -> found.addAll(last.callAndReturn()));
        }
    }

    private void addLatestRequestsOfBusiestNode() {
        Map<Integer, TreeSet<Integer>> sendersByLane = new TreeMap<>();
        messages.stream()
                .filter(message -> !message.reply && message.sendingEventIndex != null && isUnderTest(message.from))
                .forEach(message -> sendersByLane
                        .computeIfAbsent(message.from, lane -> new TreeSet<>())
                        .add(message.sendingEventIndex));
        sendersByLane.values().stream()
                .max(Comparator.comparingInt(Set::size))
                .ifPresent(senders ->
                        senders.descendingSet().stream().limit(MAX_REQUESTS).forEach(found::add));
    }

    private boolean isUnderTest(int lane) {
        return !lanes.get(lane).role().equals("test");
    }

    private void addLastProgress() {
        Set<Integer> seen = new HashSet<>();
        boolean onlyNamed =
                namedLanes.stream().anyMatch(lane -> !lanes.get(lane).group().isEmpty());
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (event.lane != null
                    && lanes.get(event.lane).role().equals("server")
                    && (!onlyNamed || namedLanes.contains(event.lane))
                    && event.marks.stream().anyMatch(mark -> !NO_PROGRESS.contains(mark.kind()))
                    && seen.add(event.lane)) {
                found.add(i);
            }
        }
    }

    private void addNamedEvents(Set<MarkKind> kinds) {
        Map<String, Integer> counts = new HashMap<>();
        for (int i = events.size() - 1; i >= 0 && found.size() < MAX_EVENTS; i--) {
            Event event = events.get(i);
            for (Mark mark : event.marks) {
                if (kinds.contains(mark.kind())
                        && isNamed(event.lane, mark)
                        && counts.merge(event.lane + mark.kind().name(), 1, Integer::sum) <= MAX_PER_KIND) {
                    found.add(i);
                }
            }
        }
    }

    /** Adds the restarts of the named servers, and in a script their compactions, between the first and the last key event. */
    private void addRestarts() {
        for (int i = found.first(); i < found.last(); i++) {
            Event event = events.get(i);
            if (((event.kind == EventKind.START && event.cause != null)
                            || (event.hasMark(MarkKind.COMPACT) && isScripted()))
                    && namedLanes.contains(event.lane)) {
                found.add(i);
            }
        }
    }

    /** Whether {@code mark} fits one of the servers, one of the terms and one of the entries that the finding names. */
    private boolean isNamed(Integer lane, Mark mark) {
        boolean isAnyServer = namedLanes.isEmpty() && !(terms.isEmpty() && indices.isEmpty());
        return (isAnyServer || namedLanes.contains(lane))
                && (mark.term() == 0 || terms.isEmpty() || terms.contains(mark.term()))
                && (mark.firstIndex() == 0
                        || (indices.isEmpty() && mark.kind() != MarkKind.APPLY)
                        || indices.stream().anyMatch(index -> mark.firstIndex() <= index && index <= mark.lastIndex()));
    }
}

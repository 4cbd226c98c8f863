// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.primitives.Longs;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.code.MethodSources;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A finished timeline with the code of its events, and the questions that explanations ask about it. Events are
 * identified by their position.
 *
 * @param code lacks the events that have run none, and the old ones of a long run
 * @param lab the highest lab whose code has run; 0 if no lines were recorded
 * @param objectNames for each lane, the {@linkplain Variables#namesByClass names of its objects}
 */
record RecordedRun(
        Timeline timeline,
        Map<Event, RecordedCode> code,
        int lab,
        MethodSources sources,
        Map<Integer, Map<String, String>> objectNames) {
    private static final RecordedCode NO_CODE = new RecordedCode(List.of(), List.of(), List.of());

    int size() {
        return timeline.events().size();
    }

    Event event(int index) {
        return timeline.events().get(index);
    }

    RecordedCode codeOf(int index) {
        return code.getOrDefault(event(index), NO_CODE);
    }

    /** The calls of an event whose methods the student has written for this lab. */
    List<MethodCall> decisionsIn(int index) {
        return codeOf(index).calls().stream().filter(sources::isDecision).toList();
    }

    /** Whether code of the highest lab has run in the event. */
    boolean hasOwnCode(int index) {
        return event(index).ranCode && event(index).lab == lab;
    }

    Optional<Timeline.SentMessage> messageOf(int index) {
        return Optional.ofNullable(event(index).messageIndex).map(timeline.messages()::get);
    }

    /** The event that has proposed the entry which {@code effect} applies, or else sent its message or set its timer. */
    Optional<Integer> causeOf(int effect) {
        for (Timeline.Mark applied : event(effect).marks) {
            if (applied.kind() == MarkKind.APPLY) {
                return before(effect)
                        .filter(index -> hasOwnCode(index)
                                && isInGroupOf(event(effect).lane, index)
                                && !event(index).appliedBefore)
                        .filter(index -> event(index).marks.stream()
                                .anyMatch(mark ->
                                        mark.kind() == MarkKind.APPEND && mark.lastIndex() == applied.lastIndex()))
                        .boxed()
                        .findFirst();
            }
        }
        return Optional.ofNullable(event(effect).cause);
    }

    /** The message above Raft that an event handles: directly, in a timer without delay, or by applying an entry. */
    Optional<Timeline.SentMessage> triggerOf(int index) {
        int handler = event(index).hasMark(MarkKind.APPLY) ? causeOf(index).orElse(index) : index;
        Event event = event(handler);
        boolean isDeferred =
                event.kind == EventKind.TIMER && event.cause != null && event(event.cause).time == event.time;
        return messageOf(isDeferred ? event.cause : handler).filter(message -> message.label != null);
    }

    /**
     * If a client handles a wrong reply in an event: the event in which a server under test has sent it, and the one in
     * which that server has received the request. A reply is wrong if its result is, or if it calls the command invalid.
     */
    List<Integer> originsOfWrongReply(int index) {
        Timeline.SentMessage reply = messageOf(index)
                .filter(message -> message.reply && message.topic == Label.Topic.COMMAND && isServer(message.from))
                .filter(message ->
                        hasWrongResult() || String.valueOf(message.text).contains("error=BAD_COMMAND"))
                .filter(message -> message.sendingEventIndex != null)
                .orElse(null);
        if (reply == null) {
            return List.of();
        }
        IntStream arrival = before(reply.sendingEventIndex + 1)
                .filter(earlier -> messageOf(earlier).filter(reply::canAnswer).isPresent())
                .limit(1);
        return IntStream.concat(IntStream.of(reply.sendingEventIndex), arrival)
                .distinct()
                .boxed()
                .toList();
    }

    /** Whether a client has got a result that violates linearizability or another checked property. */
    boolean hasWrongResult() {
        return timeline.operations().stream().anyMatch(operation -> operation.problem() != null);
    }

    /** The requests above Raft that a node has sent from the event {@code first} on. */
    Stream<Timeline.SentMessage> requestsSince(int lane, int first) {
        return timeline.messages().stream()
                .filter(message -> message.from == lane
                        && !message.reply
                        && message.label != null
                        && message.sendingEventIndex != null
                        && message.sendingEventIndex >= first);
    }

    /** Sending the last message of an event, other than those of a lower layer's Raft. */
    Action lastSendingIn(int index) {
        return timeline.messages().reversed().stream()
                .filter(message ->
                        Objects.equals(message.sendingEventIndex, index) && (message.label != null || lab == 1))
                .findFirst()
                .map(message -> Action.sending(message.payload))
                .orElse(Action.UNKNOWN);
    }

    /** If the receiver of a message has no code, as when the test plays it, the event that has sent the message. */
    int nearestWithCode(int index) {
        Event event = event(index);
        return !event.ranCode && event.messageIndex != null && event.cause != null && !isServer(event.lane)
                ? event.cause
                : index;
    }

    /** The events before {@code end}, the latest first. */
    IntStream before(int end) {
        return IntStream.iterate(end - 1, index -> index >= 0, index -> index - 1);
    }

    /** The events of a lane, the latest first. */
    IntStream latestOf(int lane) {
        return before(size()).filter(index -> isOn(lane, index));
    }

    boolean isOn(int lane, int index) {
        return Objects.equals(event(index).lane, lane);
    }

    /** The event that has violated the property; empty if the test has noticed the violation afterwards. */
    Optional<Integer> violatingEvent() {
        return Optional.ofNullable(event(size() - 1).cause);
    }

    // ---- nodes ----------------------------------------------------------------------------------------------------

    Timeline.Lane lane(int lane) {
        return timeline.lanes().get(lane);
    }

    IntStream lanes() {
        return IntStream.range(0, timeline.lanes().size());
    }

    boolean isServer(int lane) {
        return lane(lane).role().equals("server");
    }

    boolean isClient(int lane) {
        return lane(lane).role().equals("client");
    }

    /** Whether the event belongs to the node in {@code lane}, or to another server of its group. */
    boolean isInGroupOf(int lane, int index) {
        Integer other = event(index).lane;
        return other != null
                && (other == lane
                        || (isServer(lane)
                                && isServer(other)
                                && lane(other).group().equals(lane(lane).group())));
    }

    /** The first node under test that {@code finding} names. */
    Optional<Integer> laneNamedIn(Finding finding) {
        return finding.facts().arguments().stream()
                .filter(argument -> argument.type() == Argument.Type.SERVER || argument.type() == Argument.Type.CLIENT)
                .flatMap(argument -> lanes().filter(lane -> lane(lane).name().equals(argument.value()))
                        .boxed())
                .filter(lane -> isServer(lane) || isClient(lane))
                .findFirst();
    }

    /** Whether this is a run of the servers or the client of the sharded store. */
    boolean isSharded() {
        return lanes().anyMatch(lane -> !lane(lane).group().isEmpty())
                || code.values().stream()
                        .anyMatch(each -> each.calls().get(0).method().source().hasBuckets());
    }

    /** A part of the {@linkplain Event#state state} of a server at the end of the run. */
    Optional<Object> finalState(int lane, String part) {
        return latestOf(lane)
                .mapToObj(index -> event(index).state)
                .filter(state -> state.containsKey(part))
                .findFirst()
                .map(state -> state.get(part));
    }

    /** The same for a number; 0 if it is not known. */
    long finalNumber(int lane, String part) {
        return finalState(lane, part)
                .map(value -> Longs.tryParse(value.toString()))
                .orElse(0L);
    }

    /** The server of {@code group} that runs at the end and is the leader of the highest term. */
    Optional<Integer> leaderOf(String group) {
        return lanes().filter(lane -> isServer(lane) && lane(lane).group().equals(group) && isUp(lane))
                .filter(lane -> finalState(lane, "role").equals(Optional.of("leader")))
                .boxed()
                .max(Comparator.comparingLong(lane -> finalNumber(lane, "currentTerm")));
    }

    boolean isUp(int lane) {
        return lastingFaults()
                .noneMatch(band -> Objects.equals(band.lane(), lane)
                        && Set.of("crash", "pause").contains(band.kind()));
    }

    private Stream<Timeline.Band> lastingFaults() {
        return timeline.bands().stream().filter(band -> band.to() == null);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Lists;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.Recording;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds the late events in which a node could have performed its {@link ExpectedAction}. */
record WhyNot(RecordedRun run, ExpectedAction expected, Round round) {
    private static final int MAX_RECEIVERS = 2;

    /** A node that has got a reply more recently may be about to ask again. */
    private static final long MIN_SILENCE_MICROS = 250_000;

    WhyNot(RecordedRun run, ExpectedAction expected) {
        this(run, expected, new Round(run, expected));
    }

    /** At most {@code limit} events of a round, or else the node's last event. The page opens at the first one. */
    List<Integer> chances(int limit, int bucket) {
        List<Integer> chances = round.events(limit, bucket);
        chances.forEach(index -> run.event(index).repeats = round.repeatsOf(index));
        return chances.isEmpty()
                ? run.latestOf(expected.lane())
                        .filter(index -> run.lab() == 0 || run.hasOwnCode(index))
                        .filter(index -> !onlyRefreshesRoute(index))
                        .limit(1)
                        .boxed()
                        .toList()
                : chances;
    }

    /** Whether a client that has already found a route gets another configuration. */
    private boolean onlyRefreshesRoute(int index) {
        return run.isClient(expected.lane())
                && run.isSharded()
                && run.triggerOf(index)
                        .filter(reply -> reply.topic == Label.Topic.QUERY)
                        .isPresent()
                && run.requestsSince(expected.lane(), 0)
                        .anyMatch(request -> request.topic == Label.Topic.COMMAND && request.sendingEventIndex < index);
    }

    /** What has happened instead: the last request of the expected kind to each server, or to each group in lab 4. */
    List<Integer> lastRequests() {
        Set<String> receivers = new HashSet<>();
        Function<Timeline.Lane, String> receiver = run.isSharded() ? Timeline.Lane::group : Timeline.Lane::name;
        return Lists.reverse(run.timeline().messages()).stream()
                .filter(message -> !message.reply
                        && message.sendingEventIndex != null
                        && ExpectedAction.rpcOf(message).equals(expected.rpc())
                        && message.label != null
                        && run.isInGroupOf(expected.lane(), message.sendingEventIndex)
                        && receivers.add(receiver.apply(run.lane(message.to))))
                .map(message -> message.sendingEventIndex)
                .limit(MAX_RECEIVERS)
                .toList();
    }

    /** The first call of an event whose class can perform the missing action. */
    Optional<Recording.CallLine> closestLineIn(int index) {
        Set<String> acting = expected.action().givenMethods();
        return run.decisionsIn(index).stream()
                .filter(call -> acting.isEmpty()
                        || call.method().blocks().stream()
                                .anyMatch(block ->
                                        !Collections.disjoint(block.content().methods(), acting)))
                .map(call -> new Recording.CallLine(call, 0))
                .findFirst();
    }

    /** If the node has got a reply and has never asked again: the event in which it has drawn that conclusion. */
    Optional<Integer> endOfExchange(int bucket) {
        String rpc = run.isClient(expected.lane()) ? "DoCommand" : expected.rpc();
        Predicate<Timeline.SentMessage> belongs =
                message -> ExpectedAction.rpcOf(message).equals(rpc) && mayBeAbout(message, bucket);
        return run.latestOf(expected.lane())
                .filter(index -> run.hasOwnCode(index)
                        && run.triggerOf(index)
                                .filter(belongs.and(message -> message.reply))
                                .filter(reply ->
                                        !(reply.refusal && run.event(index).hasMark(MarkKind.APPLY)))
                                .isPresent())
                .boxed()
                .findFirst()
                .filter(last -> run.event(last).time + MIN_SILENCE_MICROS < run.event(run.size() - 1).time)
                .filter(last -> run.requestsSince(expected.lane(), last).noneMatch(belongs))
                .filter(last -> run.latestOf(expected.lane())
                        .takeWhile(index -> index > last)
                        .noneMatch(index -> run.event(index).hasMark(MarkKind.RESTART)
                                || run.event(index).hasMark(MarkKind.CALL)));
    }

    private boolean mayBeAbout(Timeline.SentMessage message, int bucket) {
        Optional<Timeline.SentMessage> request = message.reply
                ? Optional.ofNullable(message.sendingEventIndex).flatMap(run::triggerOf)
                : Optional.of(message);
        return request.map(known -> known.fields.get("bucket")).stream().allMatch(Integer.toString(bucket)::equals);
    }

    /** The last event of the exchange before the node began to repeat itself. */
    Optional<Integer> lastAction() {
        return run.latestOf(expected.lane())
                .filter(index -> run.hasOwnCode(index)
                        && round.repeatsOf(index) == 0
                        && run.event(index).kind != EventKind.TIMER)
                .filter(index -> expected.includes(run, index) && !round.resembles(index))
                .boxed()
                .findFirst();
    }
}

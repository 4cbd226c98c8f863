// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.Recording;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Answers why a node has not performed its {@link ExpectedAction}, in the manner of the Whyline (A. Ko and B. Myers, 2004): with late
 * events in which it could have, and with the events that have set the fields on which its code has returned early.
 */
record WhyNot(RecordedRun run, ExpectedAction expected, Round round) {
    private static final int MAX_ORIGINS = 2;

    /** A node that has got a reply more recently may be about to ask again. */
    static final long MIN_SILENCE_MICROS = 250_000;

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

    /** A field that was never changed has no event worth marking. */
    List<Integer> originsOf(List<Integer> chances) {
        return chances.stream()
                .flatMap(index -> {
                    Conditions conditions = new Conditions(run, index);
                    return earlyReturnsIn(index).stream().flatMap(line -> conditions.readingsOf(line.call()).stream());
                })
                .flatMap(reading -> reading.origin().stream())
                .filter(origin -> run.event(origin).kind != EventKind.START || run.event(origin).cause != null)
                .distinct()
                .limit(MAX_ORIGINS)
                .toList();
    }

    /** The conditions at which an event has stopped, if possible only in classes that can perform the missing action. */
    List<Recording.CallLine> earlyReturnsIn(int index) {
        Conditions conditions = new Conditions(run, index);
        List<Recording.CallLine> all = run.decisionsIn(index).stream()
                .flatMap(call ->
                        conditions.earlyReturnOf(call).map(turn -> new Recording.CallLine(call, turn.line())).stream())
                .toList();
        List<Recording.CallLine> inMethod = all.stream()
                .filter(line -> {
                    ProbedMethod method = line.call().method();
                    return canAct(method.blocks().subList(method.firstBlock(), method.endBlock()));
                })
                .toList();
        List<Recording.CallLine> inClass = all.stream()
                .filter(line -> canAct(line.call().method().blocks()))
                .toList();
        return Stream.of(inMethod, inClass)
                .filter(lines -> !lines.isEmpty())
                .findFirst()
                .orElse(all);
    }

    /** The line at which an event has come closest to the missing action. */
    Optional<Recording.CallLine> closestLineIn(int index) {
        boolean isUnknown = expected.action().givenMethods().isEmpty();
        Stream<Recording.CallLine> calls = run.decisionsIn(index).stream().map(call -> new Recording.CallLine(call, 0));
        return Stream.concat(earlyReturnsIn(index).stream(), calls)
                .filter(line -> isUnknown || canAct(line.call().method().blocks()))
                .findFirst();
    }

    private boolean canAct(List<ProbedMethod.Block> blocks) {
        return blocks.stream()
                .anyMatch(block -> !Collections.disjoint(
                        block.content().methods(), expected.action().givenMethods()));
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
                                || run.event(index).hasMark(MarkKind.CALL)))
                .map(last -> outcomeOfProposalIn(last).orElse(last));
    }

    /** A proposal that fails applies no entry, so only its callback shows in which event it has ended. */
    private Optional<Integer> outcomeOfProposalIn(int proposal) {
        if (!run.event(proposal).hasMark(MarkKind.APPEND) || run.event(proposal).hasMark(MarkKind.APPLY)) {
            return Optional.empty();
        }
        List<ProbedMethod> proposers = methodsIn(proposal).toList();
        return IntStream.range(proposal + 1, run.size())
                .filter(index -> run.isOn(expected.lane(), index))
                .filter(index -> methodsIn(index)
                        .limit(1)
                        .anyMatch(callback -> proposers.stream().anyMatch(method -> method.contains(callback))))
                .boxed()
                .findFirst();
    }

    private Stream<ProbedMethod> methodsIn(int index) {
        return run.decisionsIn(index).stream().map(MethodCall::method);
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

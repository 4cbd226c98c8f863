// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.MainLine;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the few events that explain a failure with a {@link Diagnosis}. The page opens at the first of these that
 * exists: the first wrong action, the violating event, the finding's origin, and a round of the node that is stuck.
 */
final class DiagnosedRun {
    private static final int MAX_EVENTS = 6;
    private static final int EVENTS_OF_ROUND = 3;
    private static final int LATEST_REQUESTS = 200;

    private final RecordedRun run;
    private final Finding finding;
    private final Diagnosis diagnosis;
    private final int bucket;

    /** The marked events. The page opens at the first one. */
    private final Map<Integer, List<Recording.CallLine>> marked = new LinkedHashMap<>();

    private final Set<Integer> round = new HashSet<>();

    DiagnosedRun(RecordedRun run, Finding finding, Diagnosis diagnosis) {
        this.run = run;
        this.finding = finding;
        this.diagnosis = diagnosis;
        this.bucket = diagnosis.bucket().orElse(MethodCall.NO_BUCKET);
    }

    /** Empty if the run has no event to begin with. */
    Optional<Explanation> explain(Optional<Mistake> mistake) {
        Optional<WrongAction> wrong = diagnosis.wrongAction();
        wrong.ifPresent(first -> first.event()
                .position()
                .ifPresent(index -> mark(index, mainLineOf(index).lineOf(first.action()))));
        boolean namesEvent = run.violatingEvent().isPresent() || run.hasWrongResult();
        boolean opensAtViolation =
                namesEvent && marked.isEmpty() && diagnosis.origin().isPresent();
        diagnosis.origin().ifPresent(this::mark);
        Optional<ExpectedAction> expected =
                ExpectedAction.in(run, finding, diagnosis.missingAction()).or(this::busiestSender);
        if (marked.isEmpty()) {
            expected.ifPresent(this::markRound);
        }
        if (marked.isEmpty() || namesEvent) {
            violation().ifPresent(this::mark);
        }
        if (marked.isEmpty()) {
            return Optional.empty();
        }
        int focus = marked.keySet().iterator().next();
        if (run.isSharded()) {
            markHistory(focus);
            neededEvents(focus).forEach(index -> marked.computeIfAbsent(index, this::linesOf));
        } else {
            Lists.reverse(run.timeline().keyEvents()).forEach(this::mark);
        }
        CodeSummary.Mistake shown = mistake.map(Explanation::shown).orElse(null);
        String question = expected.filter(stuck -> wrong.isEmpty())
                .map(ExpectedAction::shownSentence)
                .orElse(null);
        Timeline.Story story =
                new Timeline.Story(focus, diagnosis.bucket().orElse(null), question, /* isComplete= */ true, shown);
        if (opensAtViolation) {
            story = story.at(List.of(violation().orElse(focus), focus));
        }
        return Optional.of(new Explanation(
                run.timeline().with(marked.keySet().stream().sorted().toList(), story), marked, round));
    }

    private MainLine mainLineOf(int index) {
        return new MainLine(run.codeOf(index), run.sources(), bucket);
    }

    private void mark(int index) {
        if (marked.size() < MAX_EVENTS) {
            marked.computeIfAbsent(index, this::linesOf);
        }
    }

    /** What an entry changes matters more than the requests that follow it. */
    private List<Recording.CallLine> linesOf(int index) {
        MainLine main = mainLineOf(index);
        boolean isSendingWrong = run.violatingEvent().equals(Optional.of(index))
                && !run.timeline().messages().isEmpty()
                && Iterables.getLast(run.timeline().messages()).lost == null
                && Iterables.getLast(run.timeline().messages()).handlingEvents.isEmpty();
        return main.orFirstCall(main.lineOf(
                run.event(index).hasMark(MarkKind.APPLY) && !isSendingWrong
                        ? Action.WRITING
                        : run.lastSendingIn(index)));
    }

    private void mark(int index, Optional<Recording.CallLine> line) {
        if (marked.size() < MAX_EVENTS && !marked.containsKey(index)) {
            marked.put(index, mainLineOf(index).orFirstCall(line));
        }
    }

    private void markRound(ExpectedAction expected) {
        WhyNot whyNot = new WhyNot(run, expected);
        List<Integer> chances = whyNot.chances(EVENTS_OF_ROUND, bucket);
        round.addAll(chances);
        whyNot.endOfExchange(bucket)
                .filter(last -> expected.isMissing())
                .ifPresent(
                        last -> mark(last, expected.rpc().isEmpty() ? Optional.empty() : whyNot.closestLineIn(last)));
        for (int index : chances) {
            mark(index, mainLineOf(index).lineOf(expected.action()).or(() -> whyNot.closestLineIn(index)));
        }
        whyNot.lastRequests().forEach(this::mark);
        whyNot.lastAction().ifPresent(this::mark);
    }

    /** How the node has come to its state before {@code focus}. */
    private void markHistory(int focus) {
        int lane = run.event(focus).lane;
        List<Integer> earlier = run.before(focus)
                .filter(index -> run.isOn(lane, index) && run.hasOwnCode(index))
                .boxed()
                .toList();
        if (run.isClient(lane)) {
            Set<Long> paths = new HashSet<>(Set.of(run.event(focus).path));
            earlier.stream()
                    .filter(index -> paths.add(run.event(index).path))
                    .limit(MAX_EVENTS)
                    .forEach(this::mark);
            return;
        }
        run.causeOf(focus)
                .filter(cause -> run.hasOwnCode(cause) && run.event(focus).kind != EventKind.TIMER)
                .ifPresent(this::mark);
        earlier.stream()
                .filter(index -> run.event(index).hasMark(MarkKind.RESTART)
                        || run.event(index).hasMark(MarkKind.SNAPSHOT))
                .limit(1)
                .forEach(this::mark);
        diagnosis.history().stream()
                .filter(index -> index < focus && !run.event(index).appliedBefore)
                .limit(MAX_EVENTS / 2)
                .forEach(this::mark);
    }

    /**
     * The events without which the finding cannot be understood, however many others are marked: the first chunk of the
     * handover in progress, and the last write to the key.
     */
    private List<Integer> neededEvents(int focus) {
        Optional<Timeline.Operation> wrong = run.timeline().operations().stream()
                .filter(operation -> operation.problem() != null && operation.to() != null)
                .findFirst();
        Optional<String> key = wrong.map(Timeline.Operation::key)
                .or(() -> finding.valuesOf(Argument.Type.KEY)
                        .map(name -> RunNames.word(
                                ByteString.copyFromUtf8(name.toString().replaceAll("^\"|\"$", ""))))
                        .findFirst());
        int end = wrong.map(Timeline.Operation::from).orElse(focus);
        Optional<Integer> lastWrite = key.flatMap(name -> run.before(end)
                .filter(index -> run.event(index).writtenKeys.contains(name) && !run.event(index).appliedBefore)
                .boxed()
                .findFirst());
        return Stream.concat(firstChunkBefore(focus).stream(), lastWrite.stream())
                .toList();
    }

    /** The last change of the bucket in the group of an event, before that event. */
    private Optional<Timeline.BucketChange> statusBefore(int index) {
        return Streams.findLast(run.timeline().buckets().stream()
                .filter(change -> change.bucket() == bucket && change.event() < index)
                .filter(change -> run.isInGroupOf(run.event(index).lane, change.event())));
    }

    /** If the group of {@code focus} waits for the bucket: where its server applies, or else gets, the first chunk. */
    private Optional<Integer> firstChunkBefore(int focus) {
        int lane = run.event(focus).lane;
        return statusBefore(focus)
                .filter(change -> change.status().equals("pulling"))
                .flatMap(waiting -> IntStream.rangeClosed(waiting.event(), focus)
                        .filter(index -> run.isInGroupOf(lane, index)
                                && run.event(index).hasFirstChunk
                                && run.event(index).buckets.contains(bucket))
                        .boxed()
                        .min(Comparator.comparing(index ->
                                !(run.isOn(lane, index) && run.event(index).hasMark(MarkKind.APPLY)))));
    }

    /** The node that has sent the most of the latest requests, if the finding does not say who has sent too many. */
    private Optional<ExpectedAction> busiestSender() {
        if (finding.property() != Property.RPC_BUDGET
                || (run.violatingEvent()
                                .map(run::nearestWithCode)
                                .filter(run::hasOwnCode)
                                .isPresent()
                        && run.laneNamedIn(finding).isPresent())) {
            return Optional.empty();
        }
        Multiset<ExpectedAction> requests = LinkedHashMultiset.create();
        Lists.reverse(run.timeline().messages()).stream()
                .filter(message -> !message.reply
                        && message.label != null
                        && message.sendingEventIndex != null
                        && run.hasOwnCode(message.sendingEventIndex))
                .limit(LATEST_REQUESTS)
                .forEach(message -> requests.add(new ExpectedAction(
                        message.from,
                        ExpectedAction.rpcOf(message),
                        Action.calling("NodeContext.call"),
                        Text.EMPTY,
                        /* isMissing= */ false)));
        return requests.elementSet().stream().max(Comparator.comparingInt(requests::count));
    }

    private Optional<Integer> violation() {
        if (!run.timeline().keyEvents().isEmpty()
                && (run.hasWrongResult() || run.violatingEvent().isPresent())) {
            return Optional.of(run.nearestWithCode(LeadingEvents.violationIn(run.timeline())));
        }
        // the test has inspected a node, so its last action has left what was found
        Optional<Integer> named = run.laneNamedIn(finding);
        return run.before(run.size())
                .filter(index -> named.isEmpty() || run.isOn(named.get(), index))
                .filter(index -> run.event(index).lane != null
                        && (run.lab() == 0 || !run.decisionsIn(index).isEmpty()))
                .filter(index -> run.isClient(run.event(index).lane) || isMoreThanPolling(index))
                .boxed()
                .findFirst();
    }

    private boolean isMoreThanPolling(int index) {
        return !run.event(index).marks.isEmpty()
                || run.messageOf(index)
                        .filter(message -> message.label != null && message.topic != Label.Topic.QUERY)
                        .isPresent();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.CallAnalyzer;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.ListingBuilder;
import io.multiraft.grader.code.OpenCalls;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.MethodCall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * What a page shows first of a run.
 *
 * @param timeline has the marked events
 * @param openCalls for some events, the calls to unfold. In the others, each event is folded by itself
 * @param round the events whose {@link Conditions} are shown
 */
record Explanation(Timeline timeline, Map<Integer, OpenCalls.Choice> openCalls, Set<Integer> round) {
    /** Keeps the marked events of {@code timeline}. */
    static Explanation plain(Timeline timeline) {
        return new Explanation(timeline, Map.of(), Set.of());
    }

    /** {@code finding} is empty if the run has passed, or has no simulation. */
    static Explanation of(
            RecordedRun run, Optional<Finding> finding, Optional<Diagnosis> diagnosis, Optional<Mistake> mistake) {
        return diagnosis
                .flatMap(found -> new DiagnosedRun(run, finding.orElseThrow(), found).explain(mistake))
                .or(() -> finding.flatMap(found -> ExpectedAction.in(run, found, Optional.empty()))
                        .flatMap(expected -> ofStuckNode(run, expected)))
                .orElseGet(() -> ofViolation(run));
    }

    /** Opens the direct call that is the {@code cause}, or the last call if the page does not reach back so far. */
    static Explanation ofCalls(RecordedRun run, CallAnalyzer.Cause cause) {
        int last = run.size() - 1;
        int focus = run.before(last)
                .filter(index -> run.event(index).number == cause.call())
                .findFirst()
                .orElse(last);
        List<Integer> marked = Stream.of(focus, last).distinct().toList();
        Timeline.Story story = new Timeline.Story(
                focus,
                null,
                null,
                /* isComplete= */ true,
                cause.mistake().map(Explanation::shown).orElse(null));
        Map<Integer, OpenCalls.Choice> choices = unfold(
                run,
                marked,
                index -> index == focus && cause.facts().isPresent()
                        ? Diagnosis.Action.WRITING
                        : run.lastSendingIn(index));
        return new Explanation(run.timeline().with(marked, story), choices, Set.of());
    }

    static CodeSummary.Mistake shown(Mistake mistake) {
        return new CodeSummary.Mistake(mistake.event(), mistake.facts().shownSentences());
    }

    /** In each marked event, scrolls to the line that has sent its last message. */
    private static Explanation ofViolation(RecordedRun run) {
        Timeline timeline = LeadingEvents.addTo(run.timeline());
        return new Explanation(timeline, unfold(run, timeline.keyEvents(), run::lastSendingIn), Set.of());
    }

    private static Map<Integer, OpenCalls.Choice> unfold(
            RecordedRun run, Collection<Integer> marked, IntFunction<Diagnosis.Action> actionIn) {
        Map<Integer, OpenCalls.Choice> choices = new HashMap<>();
        for (int event : marked) {
            int index = run.nearestWithCode(event);
            OpenCalls calls = new OpenCalls(run.codeOf(index), run.sources(), MethodCall.NO_BUCKET);
            choices.put(index, calls.choose(calls.lineOf(actionIn.apply(index)), DiagnosedRun.LINES_OF_FOCUS));
        }
        return choices;
    }

    /** Adds the events in which a stuck node could have acted to those that the finding is about. */
    private static Optional<Explanation> ofStuckNode(RecordedRun run, ExpectedAction expected) {
        WhyNot whyNot = new WhyNot(run, expected);
        List<Integer> chances = whyNot.chances(/* limit= */ 2, MethodCall.NO_BUCKET);
        if (chances.isEmpty()
                || run.timeline().keyEvents().stream()
                        .anyMatch(index -> run.event(index).hasMark(MarkKind.CAUSE))) {
            return Optional.empty();
        }
        Set<Integer> marked = new TreeSet<>(LeadingEvents.addTo(run.timeline()).keyEvents());
        marked.addAll(chances);
        Timeline.Story story =
                new Timeline.Story(chances.get(0), null, expected.shownSentence(), /* isComplete= */ false, null);
        return Optional.of(new Explanation(
                run.timeline().with(List.copyOf(marked), story),
                unfold(run, marked, run::lastSendingIn),
                Set.copyOf(chances)));
    }

    /**
     * Opens the page at the code of {@code task}, whose check has failed, if any of it has run.
     *
     * @param wrongEvent has a known wrong action. If the task's code has run in it, the page already shows the right line
     */
    Explanation focusedOn(LabTask task, RecordedRun run, Finding finding, Optional<Integer> wrongEvent) {
        TaskFocus focus = new TaskFocus(run, task, finding);
        Map<Integer, List<MethodCall>> calls = focus.lastEvents(bucket());
        if (calls.isEmpty() || wrongEvent.filter(focus::hasRunIn).isPresent()) {
            return this;
        }
        Map<Integer, OpenCalls.Choice> choices = new HashMap<>(openCalls);
        calls.forEach((index, ofTask) ->
                choices.put(index, new OpenCalls(run.codeOf(index), run.sources(), bucket()).only(ofTask)));
        Set<Integer> marked = new TreeSet<>(timeline.keyEvents());
        marked.addAll(calls.keySet());
        Timeline.Story story = Optional.ofNullable(timeline.story())
                .orElse(new Timeline.Story(0, null, null, /* isComplete= */ false, null))
                .at(List.copyOf(calls.keySet()));
        return new Explanation(timeline.with(List.copyOf(marked), story), choices, round);
    }

    int bucket() {
        return Optional.ofNullable(timeline.story()).map(Timeline.Story::bucket).orElse(MethodCall.NO_BUCKET);
    }

    /** Gives an event its code, if that was kept. */
    void addCode(RecordedRun run, int index, ListingBuilder listing) {
        RecordedCode code = run.codeOf(index);
        if (code.calls().isEmpty()) {
            return;
        }
        Optional<Conditions> conditions =
                round.contains(index) ? Optional.of(new Conditions(run, index)) : Optional.empty();
        run.event(index).code = listing.add(
                code,
                call -> run.sources().isDecision(call) ? valuesOf(call, code, conditions) : List.of(),
                openCalls.getOrDefault(index, OpenCalls.Choice.DEFAULT));
    }

    private List<EventCode.Note> valuesOf(MethodCall call, RecordedCode code, Optional<Conditions> conditions) {
        List<EventCode.Note> values = new ArrayList<>();
        conditions.ifPresent(known -> values.addAll(known.notesOf(call)));
        // the label of a reply already says what the line returns
        ReturnedValues.noteOf(call, bucket())
                .filter(result -> code.notesOf(call).stream()
                        .noneMatch(note -> note.kind() == EventCode.Kind.MESSAGE
                                && note.place().line() == result.line()))
                .ifPresent(values::add);
        return values;
    }
}

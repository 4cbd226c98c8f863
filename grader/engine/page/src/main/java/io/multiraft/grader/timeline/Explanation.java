// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.CallAnalyzer;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.ListingBuilder;
import io.multiraft.grader.code.MainLine;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording.CallLine;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a page shows first of a run.
 *
 * @param timeline has the marked events
 * @param mainLines for some events, the lines that matter most
 * @param round the events whose {@link Conditions} are shown
 */
record Explanation(Timeline timeline, Map<Integer, List<CallLine>> mainLines, Set<Integer> round) {
    /** Keeps the marked events of {@code timeline}. */
    static Explanation plain(Timeline timeline) {
        return new Explanation(timeline, Map.of(), Set.of());
    }

    /** {@code finding} is empty if the run has passed, or has no simulation. */
    static Explanation of(
            RecordedRun run, Optional<Finding> finding, Optional<Diagnosis> diagnosis, Optional<Mistake> mistake) {
        Explanation general = diagnosis
                .flatMap(found -> new DiagnosedRun(run, finding.orElseThrow(), found).explain(mistake))
                .or(() -> finding.flatMap(found -> ExpectedAction.in(run, found, Optional.empty()))
                        .flatMap(expected -> ofStuckNode(run, expected)))
                .orElseGet(() -> ofViolation(run));
        return mistake.isPresent() ? general : general.atSenderOfWrongReply(run);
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
        Map<Integer, List<CallLine>> lines = linesOf(
                run,
                marked,
                index -> index == focus && cause.facts().isPresent()
                        ? Diagnosis.Action.WRITING
                        : run.lastSendingIn(index));
        return new Explanation(run.timeline().with(marked, story), lines, Set.of());
    }

    /** Adds the lines of a {@link StallAccount}. */
    Explanation withWaits(List<Text> waits) {
        if (waits.isEmpty() || timeline.events().isEmpty()) {
            return this;
        }
        Timeline.Story old = story();
        String lines = Stream.concat(
                        Stream.ofNullable(old.question()), waits.stream().map(Text::shown))
                .collect(Collectors.joining("\n"));
        Timeline.Story story =
                new Timeline.Story(old.focus(), old.bucket(), lines, old.isComplete(), old.mistake(), old.alsoShown());
        return new Explanation(timeline.with(timeline.keyEvents(), story), mainLines, round);
    }

    /** Marks these {@code events} too. The page still opens at the same event. */
    Explanation alsoMarking(List<Integer> events) {
        Set<Integer> marked = new TreeSet<>(timeline.keyEvents());
        return marked.addAll(events)
                ? new Explanation(timeline.with(List.copyOf(marked), story()), mainLines, round)
                : this;
    }

    /** Marks the event of the {@code places}, and scrolls to them unless other lines are chosen for it. */
    Explanation at(List<PlaceFinder.Found> places) {
        if (places.isEmpty()) {
            return this;
        }
        int event = places.getFirst().event();
        Map<Integer, List<CallLine>> lines = new HashMap<>(mainLines);
        if (lines.getOrDefault(event, List.of()).isEmpty()) {
            lines.put(event, places.stream().map(PlaceFinder.Found::line).toList());
        }
        return new Explanation(timeline, lines, round).alsoMarking(List.of(event));
    }

    private Timeline.Story story() {
        return timeline.story() != null
                ? timeline.story()
                : new Timeline.Story(timeline.focus(), null, null, /* isComplete= */ false, null);
    }

    static CodeSummary.Mistake shown(Mistake mistake) {
        return new CodeSummary.Mistake(mistake.event(), mistake.facts().shownSentences());
    }

    /** In each marked event, scrolls to the line that has sent its last message. */
    private static Explanation ofViolation(RecordedRun run) {
        Timeline timeline = LeadingEvents.addTo(run.timeline());
        return new Explanation(timeline, linesOf(run, timeline.keyEvents(), run::lastSendingIn), Set.of());
    }

    /** If the page would open where a client handles a wrong reply, opens it at the server that has sent this reply. */
    private Explanation atSenderOfWrongReply(RecordedRun run) {
        if (timeline.keyEvents().isEmpty()) {
            return this;
        }
        int focus = timeline.focus();
        List<Integer> origins = run.originsOfWrongReply(focus);
        if (origins.isEmpty()) {
            return this;
        }
        Map<Integer, List<CallLine>> lines = new HashMap<>(linesOf(run, origins, run::lastSendingIn));
        lines.putAll(mainLines);
        Set<Integer> shown = new LinkedHashSet<>(origins);
        shown.add(focus);
        return new Explanation(timeline, lines, round).showing(shown, Map.of(), run);
    }

    private static Map<Integer, List<CallLine>> linesOf(
            RecordedRun run, Collection<Integer> marked, IntFunction<Diagnosis.Action> actionIn) {
        Map<Integer, List<CallLine>> lines = new HashMap<>();
        for (int event : marked) {
            int index = run.nearestWithCode(event);
            MainLine main = new MainLine(run.codeOf(index), run.sources(), MethodCall.NO_BUCKET);
            lines.put(index, main.orFirstCall(main.lineOf(actionIn.apply(index))));
        }
        return lines;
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
                linesOf(run, marked, run::lastSendingIn),
                Set.copyOf(chances)));
    }

    /**
     * Lets the code of {@code task}, whose check has failed, follow that of the event which the finding names. If it
     * names none, as in a stall, the page opens at the task's code.
     */
    Explanation followedBy(LabTask task, RecordedRun run, Finding finding) {
        if (run.size() == 0) {
            return this;
        }
        Optional<Integer> named = switch (finding.property()) {
            case CRASH ->
                run.before(run.size())
                        .limit(2) // the last event may only say that the run has ended
                        .filter(index -> run.codeOf(index).calls().stream().anyMatch(call -> call.exceptionLine() > 0))
                        .boxed()
                        .findFirst()
                        .or(run::violatingEvent);
            case LIVENESS, AVAILABILITY -> run.violatingEvent().map(any -> timeline.focus());
            default ->
                Optional.of(timeline.focus())
                        .filter(any -> !timeline.keyEvents().isEmpty());
        };
        Map<Integer, List<MethodCall>> calls = new TaskFocus(run, task, finding).lastEvents(bucket(), named);
        Set<Integer> shown = new LinkedHashSet<>(named.stream().toList());
        shown.addAll(calls.keySet());
        Optional.ofNullable(timeline.story()).ifPresent(story -> shown.add(story.focus()));
        // the named event keeps its own line; but a direct call has none unless it has thrown, so it shows the task's
        // code
        named.filter(index -> finding.property() == Property.CRASH || run.event(index).kind != EventKind.DIRECT)
                .ifPresent(calls::remove);
        return shown.isEmpty() ? this : showing(shown, calls, run);
    }

    /** Opens at the first of the {@code events}. In some of them, certain {@code calls} matter most. */
    private Explanation showing(Set<Integer> events, Map<Integer, List<MethodCall>> calls, RecordedRun run) {
        Map<Integer, List<CallLine>> lines = new HashMap<>(mainLines);
        calls.forEach((index, ofTask) ->
                lines.put(index, new MainLine(run.codeOf(index), run.sources(), bucket()).beginningsOf(ofTask)));
        Set<Integer> marked = new TreeSet<>(timeline.keyEvents());
        marked.addAll(events);
        return new Explanation(timeline.with(List.copyOf(marked), story().at(List.copyOf(events))), lines, round);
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
                mainLines.getOrDefault(index, List.of()));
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

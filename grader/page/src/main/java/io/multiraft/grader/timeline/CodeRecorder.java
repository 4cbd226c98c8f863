// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.code.ListingBuilder;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Keeps the code that the events of one simulation, or the direct calls of a test, have run. */
final class CodeRecorder {
    /** Limits the memory. Beyond this number of calls and notes, old events lose their code. */
    private static final int MAX_KEPT_ITEMS = 200_000;

    /** Limits the code in a page. */
    static final int MAX_CHARS = 1 << 20;

    private record RecordedEvent(Event event, List<MethodCall> calls, List<PendingNote> notes, List<String> remarks) {
        int size() {
            return calls.size() + notes.size();
        }
    }

    private final CallRecorder calls;
    private final long lastEvent;
    private final Deque<RecordedEvent> withMarks = new ArrayDeque<>();
    private final Deque<RecordedEvent> withoutMarks = new ArrayDeque<>();
    private int keptItems;
    private int highestLab;

    /** Events with a higher number than {@code lastEvent} get no code. */
    CodeRecorder(CallRecorder calls, long lastEvent) {
        this.calls = calls;
        this.lastEvent = lastEvent;
    }

    boolean isAskedFor(Event event) {
        return event.number == lastEvent;
    }

    /** See {@link CallRecorder#ignoring}. */
    void ignoring(Runnable inspection) {
        calls.ignoring(inspection);
    }

    /**
     * Assigns to {@code event} the code that has run since the last one.
     *
     * @param before the rows of the fields before the event; none if they were not read
     */
    void record(
            Event event,
            Map<String, String> before,
            Variables after,
            Function<Recording.Output, Optional<PendingNote>> describe) {
        Recording recording = calls.take();
        List<MethodCall> methods = recording.calls();
        event.ranCode |= !methods.isEmpty();
        if (methods.isEmpty() || event.number > lastEvent) {
            return;
        }
        List<PendingNote> notes = new ArrayList<>();
        if (event.kind == EventKind.START && !after.rows().isEmpty()) {
            notes.addAll(FieldNotes.between(Map.of(), after, recording));
        } else if (before.isEmpty() || after.rows().isEmpty()) {
            notes.addAll(FieldNotes.ofAssignments(recording, after));
        } else {
            notes.addAll(FieldNotes.between(before, after, recording));
        }
        notes.addAll(OutputNotes.ofStateWrites(recording));
        event.hasChangedState = !notes.isEmpty();
        recording.outputs().forEach(output -> describe.apply(output).ifPresent(notes::add));
        for (MethodCall call : methods) {
            highestLab = Math.max(highestLab, call.method().source().lab());
            if (call.exceptionLine() > 0) {
                Text words = Text.of(recording.hasStoppedLoop() ? "code.stopped-here" : "code.throws");
                notes.add(new PendingNote(
                        new Recording.CallLine(call, call.exceptionLine()),
                        EventCode.Kind.EXCEPTION,
                        words::shown,
                        null));
            }
        }
        keep(new RecordedEvent(event, methods, notes, remarksOn(recording)));
    }

    private static List<String> remarksOn(Recording recording) {
        List<String> remarks = new ArrayList<>();
        if (recording.hasStoppedLoop()) {
            remarks.add(Text.format("code.loop-stopped"));
        }
        if (recording.omittedCalls() > 0) {
            remarks.add(Text.format("code.calls-omitted", recording.omittedCalls()));
        }
        if (recording.omittedOutputs() > 0) {
            remarks.add(Text.format("code.outputs-omitted", recording.omittedOutputs()));
        }
        return remarks;
    }

    private void keep(RecordedEvent recorded) {
        while (keptItems > MAX_KEPT_ITEMS) {
            Deque<RecordedEvent> longer = withoutMarks.size() > withMarks.size() ? withoutMarks : withMarks;
            keptItems -= longer.removeFirst().size();
        }
        if (recorded.event.marks.isEmpty()) {
            withoutMarks.addLast(recorded);
        } else {
            withMarks.addLast(recorded);
        }
        keptItems += recorded.size();
    }

    /** Gives their code to the {@code important} events, and then to the latest others for which there is room. */
    Listing finish(List<Event> shown, List<Event> important) {
        if (calls.problem().isPresent()) {
            return Listing.missing(calls.problem().get());
        }
        long firstEvent = shown.isEmpty() ? 0 : shown.get(0).number;
        List<RecordedEvent> all = new ArrayList<>(withMarks);
        all.addAll(withoutMarks);
        all.removeIf(recorded -> recorded.event.number < firstEvent);
        all.sort(Comparator.comparingLong(recorded -> -recorded.event.number));
        ListingBuilder listing = new ListingBuilder(highestLab);
        addWhileRoom(listing, all, important::contains, 2 * MAX_CHARS);
        addWhileRoom(listing, all, event -> !event.marks.isEmpty(), MAX_CHARS / 2);
        addWhileRoom(listing, all, event -> true, MAX_CHARS);
        return listing.build();
    }

    private static void addWhileRoom(
            ListingBuilder listing, List<RecordedEvent> all, Predicate<Event> isWanted, int maxChars) {
        for (RecordedEvent recorded : all) {
            if (recorded.event.code == null && listing.chars() < maxChars && isWanted.test(recorded.event)) {
                recorded.event.code = listing.add(recorded.calls, recorded.notes, recorded.remarks);
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.code.ListingBuilder;
import io.multiraft.grader.code.MethodSources;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Keeps the code that the events of one simulation, or the direct calls of a test, have run. */
final class CodeRecorder {

    /** Limits the code in a page. */
    static final int MAX_CHARS = 1 << 20;

    private final CallRecorder calls;
    private final long askedEvent;
    private final GivenCode given;
    private final KeptCode kept = new KeptCode();

    /** For each lane, the {@linkplain Variables#namesByClass names of its objects}. */
    private final Map<Integer, Map<String, String>> objectNames = new HashMap<>();

    private int highestLab;

    /** The events with the number {@code askedEvent} keep their code, however long the run is. */
    CodeRecorder(CallRecorder calls, long askedEvent, GivenCode given) {
        this.calls = calls;
        this.askedEvent = askedEvent;
        this.given = given;
    }

    boolean isAskedFor(Event event) {
        return event.number == askedEvent;
    }

    /** The highest lab whose code has run so far. */
    int highestLab() {
        return highestLab;
    }

    /** Returns what has run since the last event. */
    Recording take() {
        Recording recording = calls.take();
        highestLab = Math.max(highestLab, recording.highestLab());
        return recording;
    }

    /** See {@link CallRecorder#ignoring}. */
    void ignoring(Runnable inspection) {
        calls.ignoring(inspection);
    }

    /**
     * Assigns to {@code event} the code of a {@linkplain #take recording}.
     *
     * @param before the rows of the fields before the event; none if they were not read
     */
    void record(
            Event event,
            Recording recording,
            Map<String, String> before,
            Variables after,
            Function<Recording.Output, Optional<PendingNote>> describe) {
        List<MethodCall> methods = recording.calls();
        event.ranCode |= !methods.isEmpty();
        if (methods.isEmpty()) {
            return;
        }
        event.lab = recording.highestLab();
        event.path = methods.stream()
                .filter(call -> call.method().source().lab() == event.lab)
                .mapToLong(MethodCall::path)
                .sum();
        if (!after.rows().isEmpty()) {
            objectNames.computeIfAbsent(event.lane, lane -> new HashMap<>()).putAll(after.namesByClass());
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
            if (call.exceptionLine() > 0) {
                Text words = Text.of(recording.hasStoppedLoop() ? "code.stopped-here" : "code.throws");
                notes.add(new PendingNote(
                        new Recording.CallLine(call, call.exceptionLine()),
                        EventCode.Kind.EXCEPTION,
                        words::shown,
                        null));
            }
        }
        kept.add(event, new RecordedCode(methods, notes, remarksOn(recording)), isAskedFor(event));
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

    /** The finished {@code timeline} with the code that was kept of its events. */
    RecordedRun join(Timeline timeline) {
        return new RecordedRun(
                timeline,
                calls.problem().isPresent() ? Map.of() : kept.byEvent(),
                highestLab,
                new MethodSources(highestLab, given),
                objectNames);
    }

    /** Gives their code to the events that are marked or asked for, and then to the latest others for which there is room. */
    Timeline finish(RecordedRun run, Explanation explanation) {
        Timeline timeline = explanation.timeline();
        if (calls.problem().isPresent()) {
            return timeline.with(Listing.missing(calls.problem().get()));
        }
        ListingBuilder listing = new ListingBuilder(run.sources(), explanation.bucket());
        BiConsumer<Predicate<Event>, Integer> addWhileRoom = (isWanted, maxChars) -> {
            for (int index = run.size() - 1; index >= 0 && listing.chars() < maxChars; index--) {
                if (run.event(index).code == null && isWanted.test(run.event(index))) {
                    explanation.addCode(run, index, listing);
                }
            }
        };
        addWhileRoom.accept(MarkedCode.eventsOf(timeline, askedEvent)::contains, 2 * MAX_CHARS);
        addWhileRoom.accept(MarkedCode.eventsOf(timeline, Long.MAX_VALUE)::contains, 2 * MAX_CHARS);
        addWhileRoom.accept(event -> event.anchor != null, 2 * MAX_CHARS);
        addWhileRoom.accept(event -> !event.marks.isEmpty(), MAX_CHARS / 2);
        addWhileRoom.accept(event -> true, MAX_CHARS);
        return timeline.with(listing.build());
    }
}

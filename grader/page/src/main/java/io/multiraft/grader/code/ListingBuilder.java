// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import io.multiraft.grader.code.EventCode.Fold;
import io.multiraft.grader.code.EventCode.Note;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.Recording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Joins recorded calls with their source, and collects the {@link Listing} of a page. */
public final class ListingBuilder {
    /** About what a call or a note takes in the page besides its text. */
    private static final int CHARS_PER_ITEM = 70;

    private static final int NOTES_PER_LINE = 2;

    private final MethodSources sources;
    private final int bucket;
    private final Map<Integer, Integer> positions = new HashMap<>();
    private final List<Listing.Method> methods = new ArrayList<>();
    private long chars;

    /** What is about other buckets than {@code bucket} is folded, unless this is {@link MethodCall#NO_BUCKET}. */
    public ListingBuilder(MethodSources sources, int bucket) {
        this.sources = sources;
        this.bucket = bucket;
    }

    /**
     * The code of an event. Its methods are added to the listing.
     *
     * @param values what a call has read, decided and returned
     */
    public EventCode add(RecordedCode code, Function<MethodCall, List<Note>> values, OpenCalls.Choice choice) {
        Set<MethodCall> open = choice.open();
        List<EventCode.Call> calls = new ArrayList<>();
        for (MethodCall call : code.calls()) {
            Excerpt excerpt = sources.excerptOf(call.method());
            List<Note> notes = toNotes(code.notesOf(call), choice);
            Optional<Recording.CallLine> main =
                    choice.main().filter(line -> line.call().equals(call));
            if (!notes.isEmpty() || !excerpt.isGenerated()) {
                calls.add(new EventCode.Call(
                        positionOf(call.method()),
                        call.depth(),
                        call.times(),
                        excerpt.withContinuations(call.lines()),
                        excerpt.withContinuations(call.partialLines()),
                        notes,
                        counted(values.apply(call)),
                        foldOf(call, code, open),
                        main.isPresent(),
                        main.map(Recording.CallLine::line).orElse(0)));
                chars += CHARS_PER_ITEM;
            }
        }
        return new EventCode(
                open.isEmpty() ? CallFolding.apply(calls, methods) : calls,
                toNotes(code.notesOf(null), choice),
                code.remarks());
    }

    private Fold foldOf(MethodCall call, RecordedCode code, Set<MethodCall> open) {
        if (open.isEmpty() ? call.exceptionLine() > 0 : open.contains(call)) {
            return Fold.OPEN;
        } else if (sources.isOfLowerLayer(call)) {
            return Fold.LOWER_LAYER;
        }
        boolean isCandidate = open.isEmpty()
                && sources.isDecision(call)
                && !code.isAside(call, bucket)
                && !(code.onlyDispatches(call) && call.method().source().hasBuckets());
        return isCandidate ? Fold.OPEN : Fold.MINOR;
    }

    /** If a line has many notes, only a few are shown at first, if possible those about the bucket. */
    private List<Note> toNotes(List<PendingNote> pending, OpenCalls.Choice choice) {
        List<Note> notes = new ArrayList<>();
        for (PendingNote note : pending) {
            boolean isShown = bucket == MethodCall.NO_BUCKET
                    || note.place() == null
                    || pending.stream()
                            .filter(other ->
                                    other.place().line() == note.place().line())
                            .sorted(Comparator.comparing(other ->
                                    !other.mayBeAbout(bucket) && !choice.main().equals(Optional.of(other.place()))))
                            .limit(NOTES_PER_LINE)
                            .anyMatch(note::equals);
            notes.add(note.toNote(!isShown));
        }
        return counted(notes);
    }

    private List<Note> counted(List<Note> notes) {
        notes.forEach(note -> chars += CHARS_PER_ITEM + note.text().length());
        return notes;
    }

    private int positionOf(ProbedMethod method) {
        return positions.computeIfAbsent(method.id(), id -> {
            Listing.Method listed = sources.excerptOf(method).listed();
            listed.source().values().forEach(line -> chars += line.length());
            methods.add(listed);
            return methods.size() - 1;
        });
    }

    /** About how many characters the events so far and their listing take in a page. */
    public long chars() {
        return chars;
    }

    public Listing build() {
        return new Listing(List.copyOf(methods), null);
    }
}

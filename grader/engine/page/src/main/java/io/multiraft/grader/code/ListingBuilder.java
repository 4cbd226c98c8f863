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
import java.util.HashSet;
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

    /** Notes about other buckets than {@code bucket} are folded, unless this is {@link MethodCall#NO_BUCKET}. */
    public ListingBuilder(MethodSources sources, int bucket) {
        this.sources = sources;
        this.bucket = bucket;
    }

    /**
     * The code of an event. Its methods are added to the listing.
     *
     * @param values what a call has read, decided and returned
     * @param mainLines the lines that matter most. The panel scrolls to the first one
     */
    public EventCode add(
            RecordedCode code, Function<MethodCall, List<Note>> values, List<Recording.CallLine> mainLines) {
        Set<MethodCall> open = openCalls(code, mainLines);
        List<EventCode.Call> calls = new ArrayList<>();
        for (MethodCall call : code.calls()) {
            Excerpt excerpt = sources.excerptOf(call.method());
            List<Note> notes = toNotes(code.notesOf(call), mainLines);
            Optional<Recording.CallLine> main =
                    mainLines.stream().filter(line -> line.call().equals(call)).findFirst();
            if (!notes.isEmpty() || !excerpt.isGenerated()) {
                calls.add(new EventCode.Call(
                        positionOf(call.method()),
                        call.depth(),
                        call.times(),
                        excerpt.withContinuations(call.lines()),
                        excerpt.withContinuations(call.partialLines()),
                        notes,
                        counted(values.apply(call)),
                        foldOf(call, open),
                        main.isPresent(),
                        main.map(Recording.CallLine::line).orElse(0)));
                chars += CHARS_PER_ITEM;
            }
        }
        return new EventCode(calls, toNotes(code.notesOf(null), mainLines), code.remarks());
    }

    /**
     * Every method that the student has written for this lab is open, because the bug can be in any of them. Only its
     * further calls about other buckets are folded. If no such method has run, the given code of the lab is open.
     */
    private Set<MethodCall> openCalls(RecordedCode code, List<Recording.CallLine> mainLines) {
        boolean hasOwnCode = code.calls().stream().anyMatch(sources::isOwn);
        Set<MethodCall> open = new HashSet<>();
        Set<Integer> methods = new HashSet<>();
        code.calls().stream()
                .filter(call -> hasOwnCode ? sources.isOwn(call) : !sources.isOfLowerLayer(call))
                .sorted(Comparator.comparing(call -> code.isAside(call, bucket)))
                .filter(call -> methods.add(call.method().id()) || !code.isAside(call, bucket))
                .forEach(open::add);
        mainLines.forEach(line -> open.add(line.call()));
        code.calls().stream()
                .filter(call -> mainLines.isEmpty() && call.exceptionLine() > 0)
                .forEach(open::add);
        return open;
    }

    private Fold foldOf(MethodCall call, Set<MethodCall> open) {
        if (open.contains(call)) {
            return Fold.OPEN;
        }
        return sources.isOfLowerLayer(call) ? Fold.LOWER_LAYER : Fold.MINOR;
    }

    /** If a line has many notes, only a few are shown at first, if possible those about the bucket. */
    private List<Note> toNotes(List<PendingNote> pending, List<Recording.CallLine> mainLines) {
        List<Note> notes = new ArrayList<>();
        for (PendingNote note : pending) {
            boolean isShown = bucket == MethodCall.NO_BUCKET
                    || note.place() == null
                    || pending.stream()
                            .filter(other ->
                                    other.place().line() == note.place().line())
                            .sorted(Comparator.comparing(
                                    other -> !other.mayBeAbout(bucket) && !mainLines.contains(other.place())))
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

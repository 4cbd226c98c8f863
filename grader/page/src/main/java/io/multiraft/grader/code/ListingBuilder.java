// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import io.multiraft.grader.code.EventCode.Fold;
import io.multiraft.grader.code.EventCode.Note;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.SourceCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Joins recorded calls with their source, and collects the {@link Listing} of a page. */
public final class ListingBuilder {
    /** About what a call or a note takes in the page besides its text. */
    private static final int CHARS_PER_ITEM = 70;

    private static final int MAX_TRIVIAL_LINES = 2;

    private final int lab;
    private final Map<String, SourceOutline> outlines = new HashMap<>();
    private final Map<Integer, Excerpt> excerpts = new HashMap<>();
    private final Map<Integer, Integer> positions = new HashMap<>();
    private final List<Listing.Method> methods = new ArrayList<>();
    private long chars;

    /** The code of the labs before {@code lab} is folded. */
    public ListingBuilder(int lab) {
        this.lab = lab;
    }

    /** The code of an event. Its methods are added to the listing. */
    public EventCode add(List<MethodCall> recorded, List<PendingNote> notes, List<String> remarks) {
        List<MethodCall> written = new ArrayList<>();
        List<List<Note>> notesOfCalls = new ArrayList<>();
        for (MethodCall call : recorded) {
            List<Note> own = notesOf(call, notes);
            if (!own.isEmpty() || !excerptOf(call.method()).isGenerated()) {
                written.add(call);
                notesOfCalls.add(own);
            }
        }
        List<EventCode.Call> calls = new ArrayList<>();
        for (int i = 0; i < written.size(); i++) {
            MethodCall call = written.get(i);
            Excerpt excerpt = excerptOf(call.method());
            calls.add(new EventCode.Call(
                    positionOf(call.method()),
                    call.depth(),
                    call.times(),
                    excerpt.withContinuations(call.lines()),
                    excerpt.withContinuations(call.partialLines()),
                    notesOfCalls.get(i),
                    foldOf(call, notesOfCalls.get(i))));
            chars += CHARS_PER_ITEM;
        }
        return new EventCode(CallFolding.apply(calls, methods), notesOf(null, notes), remarks);
    }

    private Fold foldOf(MethodCall call, List<Note> notes) {
        if (call.exceptionLine() > 0) {
            return Fold.OPEN;
        } else if (call.method().source().lab() < lab) {
            return Fold.LOWER_LAYER;
        }
        boolean isTrivial =
                notes.isEmpty() && !call.method().hasBranches() && call.lines().cardinality() <= MAX_TRIVIAL_LINES;
        return isTrivial ? Fold.MINOR : Fold.OPEN;
    }

    /** For null, the notes that belong to no call. */
    private List<Note> notesOf(MethodCall call, List<PendingNote> all) {
        List<Note> notes = new ArrayList<>();
        for (PendingNote pending : all) {
            if (Objects.equals(
                    call, pending.place() == null ? null : pending.place().call())) {
                Note note = pending.toNote();
                notes.add(note);
                chars += CHARS_PER_ITEM + note.text().length();
            }
        }
        return notes;
    }

    private Excerpt excerptOf(ProbedMethod method) {
        SourceCode file = method.source();
        return excerpts.computeIfAbsent(
                method.id(), id -> new Excerpt(method, outlines.computeIfAbsent(file.text(), SourceOutline::new)));
    }

    private int positionOf(ProbedMethod method) {
        return positions.computeIfAbsent(method.id(), id -> {
            Listing.Method listed = excerptOf(method).listed();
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

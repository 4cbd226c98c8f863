// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The log of a server as far as its messages and its status reveal it: the terms of the entries by index. */
final class ObservedLog {
    private static final int MAX_SEGMENTS = 40;

    private final TreeMap<Long, Long> terms = new TreeMap<>();

    /** Entries up to this index may have changed without a message, so a confirmation corrects their terms. */
    private long doubtfulUpTo;

    /** The entries may have changed unobserved, for example in a crash. */
    void doubt() {
        doubtfulUpTo = terms.isEmpty() ? 0 : terms.lastKey();
    }

    /** Whether the entry at prevLogIndex certainly has another term than {@code request} demands. */
    boolean contradicts(AppendEntriesRequest request) {
        Long term = terms.get(request.getPrevLogIndex());
        return request.getPrevLogIndex() > doubtfulUpTo && term != null && term != request.getPrevLogTerm();
    }

    /** Adds the entries that a follower has confirmed. A confirmation does not change the entry at prevLogIndex. */
    void addConfirmed(AppendEntriesRequest request) {
        addEntries(
                contradicts(request)
                        ? request.toBuilder()
                                .setPrevLogTerm(terms.get(request.getPrevLogIndex()))
                                .build()
                        : request);
    }

    /** Adds the entries of {@code request}. The log must also contain the entry at prevLogIndex, so that is added. */
    void addEntries(AppendEntriesRequest request) {
        long index = request.getPrevLogIndex();
        set(index, request.getPrevLogTerm());
        for (var entry : request.getEntriesList()) {
            set(++index, entry.getTerm());
        }
    }

    /**
     * Adds an entry with this term. If it replaces one of another term, the entries after it are not known any more.
     */
    void set(long index, long term) {
        if (index > 0 && term > 0) {
            Long before = terms.put(index, term);
            if (before != null && before != term) {
                terms.tailMap(index, false).clear();
            }
        }
    }

    /** Keeps only the entries from {@code firstIndex - 1}, the compacted index, to {@code lastIndex}. */
    void limitTo(long firstIndex, long lastIndex) {
        terms.tailMap(lastIndex, false).clear();
        terms.headMap(firstIndex - 1, false).clear();
    }

    /** Null also if the entry may have changed unobserved. */
    Long certainTermAt(long index) {
        return index > doubtfulUpTo ? terms.get(index) : null;
    }

    Long termAt(long index) {
        return terms.get(index);
    }

    /**
     * The entries from {@code firstIndex} to {@code lastIndex}, for example {@code 1..4@1 5@3}: entries 1 to 4 have
     * term 1, and entry 5 has term 3. An unknown term is shown as a question mark.
     */
    String text(long firstIndex, long lastIndex) {
        List<String> segments = new ArrayList<>();
        for (long from = firstIndex, to; from <= lastIndex; from = to + 1) {
            if (segments.size() == MAX_SEGMENTS) {
                return String.join(" ", segments) + " …";
            }
            Long term = terms.get(from);
            to = term == null ? lastUnknown(from, lastIndex) : lastOfTerm(from, term, lastIndex);
            segments.add(from + (to > from ? ".." + to : "") + "@" + Objects.toString(term, "?"));
        }
        return String.join(" ", segments);
    }

    /** The entries up to the last one that is known. */
    String text() {
        return terms.isEmpty() ? "" : text(1, terms.lastKey());
    }

    private long lastUnknown(long from, long lastIndex) {
        Map.Entry<Long, Long> next = terms.higherEntry(from);
        return next == null ? lastIndex : Math.min(lastIndex, next.getKey() - 1);
    }

    private long lastOfTerm(long from, long term, long lastIndex) {
        long to = from;
        for (Map.Entry<Long, Long> next :
                terms.subMap(from, false, lastIndex, true).entrySet()) {
            if (next.getKey() != to + 1 || next.getValue() != term) {
                break;
            }
            to++;
        }
        return to;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** A complete log, from index 1 on, whether or not a server has compacted a part of it. Immutable. */
public record LogModel(List<LogEntry> entries) {
    static final LogModel EMPTY = new LogModel(List.of());

    /** Index of the last entry; 0 if the log is empty. */
    public long lastIndex() {
        return entries.size();
    }

    /** Term of the last entry; 0 if the log is empty. */
    long lastTerm() {
        return term(lastIndex());
    }

    /** Term of the entry at {@code index}, which must exist; 0 for index 0. */
    long term(long index) {
        return index == 0 ? 0 : get(index).getTerm();
    }

    LogEntry get(long index) {
        return entries.get((int) index - 1);
    }

    /** Index of the first entry that has the same term as the entry at {@code index}. */
    long firstIndexWithSameTerm(long index) {
        long first = index;
        while (first > 1 && term(first - 1) == term(index)) {
            first--;
        }
        return first;
    }

    /** Whether there is an entry at {@code index} with this term. There is nothing to compare at index 0. */
    boolean matches(long index, long term) {
        return index == 0 || (index > 0 && index <= lastIndex() && term(index) == term);
    }

    /** Whether this log has all entries of {@code other}. */
    boolean startsWith(LogModel other) {
        return matches(other.lastIndex(), other.lastTerm());
    }

    /** The first {@code count} entries. */
    LogModel prefix(long count) {
        return count == lastIndex() ? this : new LogModel(List.copyOf(entries.subList(0, (int) count)));
    }

    LogModel plus(List<LogEntry> newEntries) {
        List<LogEntry> all = new ArrayList<>(entries);
        all.addAll(newEntries);
        return new LogModel(List.copyOf(all));
    }

    /**
     * Length of the longest common prefix of both logs. By the Log Matching property, it is enough to find the last
     * index at which the terms are equal.
     */
    long commonPrefix(LogModel other) {
        long index = Math.min(lastIndex(), other.lastIndex());
        while (index > 0 && term(index) != other.term(index)) {
            index--;
        }
        return index;
    }

    /** The end of a sentence about this log: "ends with 3@2" or "is empty". */
    Text describeEnd() {
        return entries.isEmpty()
                ? Text.of("raft-spec.is-empty")
                : Text.of("raft-spec.ends-with", lastIndex(), lastTerm());
    }

    /** The entries from {@code first} to {@code last} as text: "entry 3@2" or "entries 3@2 to 5@4". */
    Text describeEntries(long first, long last) {
        return first == last
                ? Text.of("raft-spec.entry", first, term(first))
                : Text.of("raft-spec.entries", first, term(first), last, term(last));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;

/**
 * A log, whether or not a server has compacted a part of it. Immutable.
 *
 * @param snapshotIndex the index before the {@code entries}; 0 unless earlier entries are known only as a snapshot
 */
public record LogModel(long snapshotIndex, long snapshotTerm, List<LogEntry> entries) {
    public static final LogModel EMPTY = of();

    /** A log with these entries, from index 1 on. */
    public static LogModel of(LogEntry... entries) {
        return new LogModel(0, 0, List.of(entries));
    }

    /** Index of the last entry; 0 if the log is empty. */
    public long lastIndex() {
        return snapshotIndex + entries.size();
    }

    /** Term of the last entry; 0 if the log is empty. */
    long lastTerm() {
        return term(lastIndex());
    }

    /** Term of the entry at {@code index}, which must exist; 0 for index 0. */
    public long term(long index) {
        return index == snapshotIndex ? snapshotTerm : get(index).getTerm();
    }

    public LogEntry get(long index) {
        return entries.get((int) (index - snapshotIndex) - 1);
    }

    /** The entries after {@code prev}, up to and including {@code last}. */
    List<LogEntry> between(long prev, long last) {
        return entries.subList((int) (prev - snapshotIndex), (int) (last - snapshotIndex));
    }

    /** Index of the first entry that has the same term as the entry at {@code index}. */
    long firstIndexWithSameTerm(long index) {
        long first = index;
        while (first > snapshotIndex + 1 && term(first - 1) == term(index)) {
            first--;
        }
        return first;
    }

    /** Whether there is an entry at {@code index} with this term. There is nothing to compare inside the snapshot. */
    public boolean matches(long index, long term) {
        return index >= 0 && (index < snapshotIndex || (index <= lastIndex() && term(index) == term));
    }

    /** Whether this log has all entries of {@code other}. */
    boolean startsWith(LogModel other) {
        return matches(other.lastIndex(), other.lastTerm());
    }

    /** The log up to and including {@code index}. */
    LogModel prefix(long index) {
        return index == lastIndex() ? this : new LogModel(snapshotIndex, snapshotTerm, between(snapshotIndex, index));
    }

    LogModel plus(LogEntry.Builder entry) {
        return plus(List.of(entry.build()));
    }

    LogModel plus(List<LogEntry> newEntries) {
        return new LogModel(snapshotIndex, snapshotTerm, List.copyOf(Cases.concat(entries, newEntries)));
    }

    /**
     * Length of the longest common prefix of both logs. By the Log Matching property, it is enough to find the last
     * index at which the terms are equal.
     */
    public long commonPrefix(LogModel other) {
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

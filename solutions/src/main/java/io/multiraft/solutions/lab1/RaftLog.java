// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import com.google.protobuf.CodedOutputStream;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * A server's log, in memory. It contains the entries from {@code compactedIndex + 1} to {@code lastIndex}. Earlier
 * entries are compacted: the state machine contains their effect, and the log keeps only the index and the term of the
 * last one. Both are 0 before the first compaction.
 *
 * <p>Invariants: compacted entries are committed, so every new leader has them; terms never decrease from one entry to
 * the next.
 */
final class RaftLog {
    private final List<LogEntry> entries = new ArrayList<>();
    private long compactedIndex;
    private long compactedTerm;

    /** Index of the last compacted entry; 0 if there is none. */
    long compactedIndex() {
        return compactedIndex;
    }

    /** Term of the last compacted entry; 0 if there is none. */
    long compactedTerm() {
        return compactedTerm;
    }

    /** Index of the last entry, even if it is compacted. */
    long lastIndex() {
        return compactedIndex + entries.size();
    }

    /** Term of the last entry, even if it is compacted. */
    long lastTerm() {
        return term(lastIndex());
    }

    /**
     * The term of the entry at {@code index}.
     *
     * @throws IndexOutOfBoundsException unless {@code compactedIndex <= index <= lastIndex}
     */
    long term(long index) {
        return index == compactedIndex ? compactedTerm : get(index).getTerm();
    }

    /** Whether the entry at {@code index} is in the log: {@code compactedIndex < index <= lastIndex}. */
    boolean contains(long index) {
        return compactedIndex < index && index <= lastIndex();
    }

    /**
     * The entry at {@code index}.
     *
     * @throws IndexOutOfBoundsException unless the log {@link #contains} it
     */
    LogEntry get(long index) {
        if (!contains(index)) {
            throw new IndexOutOfBoundsException(
                    "the log contains indices " + (compactedIndex + 1) + " to " + lastIndex() + ", not " + index);
        }
        return entries.get((int) (index - compactedIndex - 1));
    }

    // ---- comparison with another log --------------------------------------------------------------------------------

    /**
     * Whether the entry at {@code index} has the given term. True for index 0 and term 0 if nothing is compacted. False
     * if {@code index < compactedIndex}, because the terms of these entries are not known any more.
     */
    boolean matches(long index, long term) {
        // region 1B: tell whether the entry at this index has this term
        return index >= compactedIndex && index <= lastIndex() && term(index) == term;
        // endregion
    }

    /**
     * The number of entries at the beginning of {@code leaderEntries} that this log already has or has compacted. The
     * next one, if there is any, is missing here or conflicts with an entry of this log.
     *
     * @param leaderEntries the leader's entries after {@code prevLogIndex}
     */
    int countMatching(long prevLogIndex, List<LogEntry> leaderEntries) {
        // region 1B: count the entries that are already in the log
        int matching = 0;
        while (matching < leaderEntries.size()) {
            long index = prevLogIndex + 1 + matching;
            if (index > compactedIndex
                    && !matches(index, leaderEntries.get(matching).getTerm())) {
                break;
            }
            matching++;
        }
        return matching;
        // endregion
    }

    /** The first index in this log whose entry has the same term as the entry at {@code index}. */
    long firstIndexWithSameTerm(long index) {
        // region 1B: find the first entry with the same term
        long first = index;
        while (first > compactedIndex + 1 && term(first - 1) == term(index)) {
            first--;
        }
        return first;
        // endregion
    }

    /**
     * Called on the leader's log after a follower has rejected AppendEntries: returns the nextIndex for the retry. With
     * the follower's conflict hint, the leader skips all entries of a conflicting term at once (end of §5.3).
     *
     * @param prevLogIndex prevLogIndex of the rejected request
     * @param conflictTerm term of the follower's entry at {@code prevLogIndex}; 0 if there is none
     * @param conflictIndex first index of that term in the follower's log or, if {@code conflictTerm} is 0, the index
     *     after the follower's last entry; 0 if the reply has no hint
     */
    long nextIndexAfterConflict(long prevLogIndex, long conflictTerm, long conflictIndex) {
        // region 1B: choose nextIndex after a rejection
        if (conflictIndex == 0) {
            return prevLogIndex;
        }
        if (conflictTerm == 0 || prevLogIndex <= compactedIndex) {
            return conflictIndex;
        }
        // up to prevLogIndex, the follower has no entries of terms higher than conflictTerm
        long index = Math.min(prevLogIndex, lastIndex());
        while (index > compactedIndex && term(index) > conflictTerm) {
            index--;
        }
        return term(index) == conflictTerm ? index + 1 : Math.min(index + 1, conflictIndex);
        // endregion
    }

    // ---- modification -----------------------------------------------------------------------------------------------

    /** Appends {@code entry} after the last one. */
    void append(LogEntry entry) {
        // region 1B: append an entry to the log
        entries.add(entry);
        // endregion
    }

    /** Removes the entry at {@code index} and all that follow it. */
    void truncateFrom(long index) {
        // region 1B: remove the entry at this index and all that follow it
        entries.subList((int) (index - compactedIndex - 1), entries.size()).clear();
        // endregion
    }

    /** Removes all entries up to and including {@code index}, which must be in the log. */
    void compactTo(long index) {
        // region 1D: remove the entries up to and including this index
        long term = term(index);
        entries.subList(0, (int) (index - compactedIndex)).clear();
        compactedIndex = index;
        compactedTerm = term;
        // endregion
    }

    /** Removes all entries. The log continues after the entry at {@code index}, which has the given term. */
    void resetTo(long index, long term) {
        // region 1D: remove all entries; continue after this index
        entries.clear();
        compactedIndex = index;
        compactedTerm = term;
        // endregion
    }

    // ---- replication ------------------------------------------------------------------------------------------------

    /**
     * The entries from {@code index} on, as many as fit into {@code maxBytes} of a message. The first one is always
     * included, whatever its size. Empty if {@code index > lastIndex}.
     */
    List<LogEntry> entriesFrom(long index, long maxBytes) {
        // region 1B: collect the entries for one AppendEntries
        List<LogEntry> batch = new ArrayList<>();
        long bytes = 0;
        for (long i = index; i <= lastIndex(); i++) {
            bytes += sizeInMessage(get(i));
            if (bytes > maxBytes && !batch.isEmpty()) {
                break;
            }
            batch.add(get(i));
        }
        return batch;
        // endregion
    }

    /** Encoded size of {@code entry} in an AppendEntries request, in bytes. */
    static int sizeInMessage(LogEntry entry) {
        return CodedOutputStream.computeMessageSize(AppendEntriesRequest.ENTRIES_FIELD_NUMBER, entry);
    }
}

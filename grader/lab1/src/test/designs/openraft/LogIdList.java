// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The ids of all entries, represented by the first index of each term. */
final class LogIdList {
    private final NavigableMap<Long, Long> termsByFirstIndex = new TreeMap<>();
    private LogId purged;
    private LogId last;

    LogIdList(LogId purged) {
        reset(purged);
    }

    LogId purged() {
        return purged;
    }

    LogId last() {
        return last;
    }

    /** The index must be between the purged and the last one, inclusive. */
    LogId get(long index) {
        return new LogId(termsByFirstIndex.floorEntry(index).getValue(), index);
    }

    boolean contains(LogId id) {
        return id.index() >= purged.index()
                && id.index() <= last.index()
                && get(id.index()).equals(id);
    }

    /** The last index with this term, or 0 if the term is unknown. */
    long lastIndexOf(long term) {
        long end = last.index();
        for (Map.Entry<Long, Long> run : termsByFirstIndex.descendingMap().entrySet()) {
            if (run.getValue() == term) {
                return end;
            }
            end = run.getKey() - 1;
        }
        return 0;
    }

    void append(long term) {
        if (term != last.term()) {
            termsByFirstIndex.put(last.index() + 1, term);
        }
        last = new LogId(term, last.index() + 1);
    }

    void truncate(long since) {
        last = get(since - 1);
        termsByFirstIndex.tailMap(since, true).clear();
    }

    void purge(LogId upTo) {
        if (upTo.index() >= last.index()) {
            reset(upTo);
            return;
        }
        termsByFirstIndex.headMap(upTo.index(), true).clear();
        termsByFirstIndex.put(upTo.index(), upTo.term());
        purged = upTo;
    }

    private void reset(LogId base) {
        termsByFirstIndex.clear();
        termsByFirstIndex.put(base.index(), base.term());
        purged = base;
        last = base;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

/** Identifies an entry. Of two logs, the one with the greater last id is more up-to-date. */
record LogId(long term, long index) implements Comparable<LogId> {
    static final LogId NONE = new LogId(0, 0);

    @Override
    public int compareTo(LogId other) {
        return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }
}

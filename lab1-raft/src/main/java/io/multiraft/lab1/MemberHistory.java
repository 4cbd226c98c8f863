// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.TodoException;
import io.multiraft.raft.Members;
import io.multiraft.storage.Storage;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Optional step 1G: the members that are in force at each index of the log. They are saved apart from the entries,
 * because they outlive the compaction of their entry: a snapshot that is being sent may still need them.
 */
final class MemberHistory {
    private final Storage storage;

    /** The lists of members by their log index. Index 0 always has the initial members, which are not saved. */
    private final NavigableMap<Long, Members> history = new TreeMap<>();

    MemberHistory(Storage storage, Members initial) {
        this.storage = storage;
        history.put(0L, initial);
        load();
    }

    /** The members according to the entries up to and including {@code index}. */
    Members at(long index) {
        return history.floorEntry(index).getValue();
    }

    /** The members according to the whole log. */
    Members latest() {
        return history.lastEntry().getValue();
    }

    /** Reads the saved members. */
    void load() {
        // TODO 1G
    }

    /** Adds and saves {@code members}. */
    void add(Members members) {
        throw new TodoException("1G", "add and save a list of members");
    }

    /** Removes the members whose index is from {@code from} (at least 1) to {@code to} (exclusive), also from the disk. */
    void remove(long from, long to) {
        throw new TodoException("1G", "remove the lists of members in this range of indices");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.raft.Members;
import io.multiraft.raft.rpc.MemberList;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Optional step 1G: the members that are in force at each index of the log. They are saved apart from the entries,
 * because they outlive the compaction of their entry: a snapshot that is being sent may still need them.
 */
final class MemberHistory {
    // region 1G
    private static final String KEYSPACE = "raft";

    /** The key of a list of members is this prefix, followed by its index. */
    private static final ByteString PREFIX = Keys.ofText("members/");

    private static final ByteString END = Keys.ofText("members0");
    // endregion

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
        // region 1G (empty in the skeleton)
        try (Cursor stored = storage.scan(KEYSPACE, PREFIX, END)) {
            while (stored.hasNext()) {
                Members members = Members.of(MemberList.parseFrom(stored.next().value()));
                history.put(members.index(), members);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored members are corrupt", e);
        }
        // endregion
    }

    /** Adds and saves {@code members}. */
    void add(Members members) {
        // region 1G: add and save a list of members
        history.put(members.index(), members);
        ByteString value = members.toMessage().toByteString();
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder().put(KEYSPACE, key(members.index()), value).build());
        // endregion
    }

    /** Removes the members whose index is from {@code from} (at least 1) to {@code to} (exclusive), also from the disk. */
    void remove(long from, long to) {
        // region 1G: remove the lists of members in this range of indices
        if (from < to && !history.subMap(from, to).isEmpty()) {
            history.subMap(from, to).clear();
            storage.write(
                    Durability.DURABLE,
                    WriteBatch.builder()
                            .deleteRange(KEYSPACE, key(from), key(to))
                            .build());
        }
        // endregion
    }

    // region 1G
    private static ByteString key(long index) {
        return PREFIX.concat(Keys.ofLong(index));
    }
    // endregion
}

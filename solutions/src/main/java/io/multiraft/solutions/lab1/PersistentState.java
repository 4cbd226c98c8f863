// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Optional;

/**
 * The persistent state of Figure 2 (currentTerm, votedFor and the log), and the index and the term of the last
 * compacted entry. They are stored in the keyspace {@code raft}. Each log entry has a key of its own, so that an append
 * writes only the new entries.
 *
 * <p>All writes are durable: they are on disk before the server sends the reply of the same event.
 */
final class PersistentState {
    // region 1C
    private static final String KEYSPACE = "raft";
    private static final ByteString CURRENT_TERM = Keys.ofText("currentTerm");
    private static final ByteString VOTED_FOR = Keys.ofText("votedFor");

    /** Key of the index and the term of the last compacted entry. */
    private static final ByteString COMPACTED = Keys.ofText("compacted"); // 1D

    /** The key of an entry is this prefix, followed by the index. */
    private static final ByteString ENTRY_PREFIX = Keys.ofText("entry/");

    /** End (exclusive) of the keys that start with {@link #ENTRY_PREFIX}: '0' is the character after '/'. */
    private static final ByteString ENTRIES_END = Keys.ofText("entry0");
    // endregion

    private final Storage storage;

    PersistentState(Storage storage) {
        this.storage = storage;
    }

    // ---- saving -----------------------------------------------------------------------------------------------------

    /** Saves currentTerm and votedFor. */
    void saveTermAndVote(long currentTerm, Optional<Address> votedFor) {
        // region 1C (empty in the skeleton)
        WriteBatch.Builder batch = WriteBatch.builder().put(KEYSPACE, CURRENT_TERM, Keys.ofLong(currentTerm));
        votedFor.ifPresentOrElse(
                candidate -> batch.put(KEYSPACE, VOTED_FOR, Keys.ofText(candidate.text())),
                () -> batch.delete(KEYSPACE, VOTED_FOR));
        write(batch);
        // endregion
    }

    /** Saves consecutive {@code entries}, the first of which has {@code firstIndex}. */
    void saveEntries(long firstIndex, List<LogEntry> entries) {
        // region 1C (empty in the skeleton)
        WriteBatch.Builder batch = WriteBatch.builder();
        long index = firstIndex;
        for (LogEntry entry : entries) {
            batch.put(KEYSPACE, entryKey(index++), entry.toByteString());
        }
        write(batch);
        // endregion
    }

    /** Removes the entry at {@code index} and all that follow it. */
    void truncateFrom(long index) {
        // region 1C (empty in the skeleton)
        write(WriteBatch.builder().deleteRange(KEYSPACE, entryKey(index), ENTRIES_END));
        // endregion
    }

    /** Removes the entries up to and including the one at {@code index}, which has the given term. */
    void compactTo(long index, long term) {
        // region 1D (empty in the skeleton)
        write(WriteBatch.builder()
                .put(KEYSPACE, COMPACTED, Keys.ofLong(index).concat(Keys.ofLong(term)))
                .deleteRange(KEYSPACE, ENTRY_PREFIX, entryKey(index + 1)));
        // endregion
    }

    /** Removes all entries; the log continues after the entry at {@code index}, which has the given term. */
    void resetTo(long index, long term) {
        // region 1D (empty in the skeleton)
        write(WriteBatch.builder()
                .put(KEYSPACE, COMPACTED, Keys.ofLong(index).concat(Keys.ofLong(term)))
                .deleteRange(KEYSPACE, ENTRY_PREFIX, ENTRIES_END));
        // endregion
    }

    // ---- loading ----------------------------------------------------------------------------------------------------

    /**
     * The saved currentTerm; 0 if there is none.
     *
     * @throws IllegalStateException if the stored value is corrupt
     */
    long loadCurrentTerm() {
        // region 1C (in the skeleton: return 0;)
        return storage.get(KEYSPACE, CURRENT_TERM)
                .map(stored -> decodeLong("currentTerm", stored, 0, Long.BYTES))
                .orElse(0L);
        // endregion
    }

    /** The saved votedFor. */
    Optional<Address> loadVotedFor() {
        // region 1C (in the skeleton: return Optional.empty();)
        return storage.get(KEYSPACE, VOTED_FOR).map(stored -> new Address(stored.toStringUtf8()));
        // endregion
    }

    /**
     * Loads the saved entries into {@code log}, which must be empty.
     *
     * @param currentTerm the saved currentTerm; no entry can have a higher term
     * @throws IllegalStateException if the stored log is corrupt or incomplete: a server that continued without entries
     *     that it has acknowledged could cause the loss of committed entries
     */
    void loadLog(RaftLog log, long currentTerm) {
        // region 1C (empty in the skeleton)
        loadCompacted(log); // 1D
        try (Cursor stored = storage.scan(KEYSPACE, ENTRY_PREFIX, ENTRIES_END)) {
            while (stored.hasNext()) {
                loadEntry(log, stored.next());
            }
        }
        if (log.lastTerm() > currentTerm) {
            throw new IllegalStateException("the last entry of the stored log has term " + log.lastTerm()
                    + ", but the stored currentTerm is " + currentTerm);
        }
        // endregion
    }

    /** Loads the index and the term of the last compacted entry into {@code log}, if they are stored. */
    void loadCompacted(RaftLog log) {
        // region 1D (empty in the skeleton)
        storage.get(KEYSPACE, COMPACTED)
                .ifPresent(stored -> log.resetTo(
                        decodeLong("record of the last compacted entry", stored, 0, 2 * Long.BYTES),
                        decodeLong("record of the last compacted entry", stored, Long.BYTES, 2 * Long.BYTES)));
        // endregion
    }

    // region 1C
    private static void loadEntry(RaftLog log, StoredRecord stored) {
        long index = decodeLong("entry key", stored.key(), ENTRY_PREFIX.size(), ENTRY_PREFIX.size() + Long.BYTES);
        LogEntry entry = decode(index, stored.value());
        if (index != log.lastIndex() + 1 || entry.getTerm() < log.lastTerm()) {
            throw new IllegalStateException("in the stored log, index " + index + " with term " + entry.getTerm()
                    + " follows index " + log.lastIndex() + " with term " + log.lastTerm());
        }
        log.append(entry);
    }

    private static LogEntry decode(long index, ByteString stored) {
        try {
            return LogEntry.parseFrom(stored);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored entry at index " + index + " is corrupt", e);
        }
    }

    /** Decodes the long at {@code offset}. {@code length} is the expected size of the whole of {@code bytes}. */
    private static long decodeLong(String name, ByteString bytes, int offset, int length) {
        if (bytes.size() != length) {
            throw new IllegalStateException(
                    "the stored " + name + " has " + bytes.size() + " bytes instead of " + length);
        }
        return Keys.toLong(bytes, offset);
    }

    private static ByteString entryKey(long index) {
        return ENTRY_PREFIX.concat(Keys.ofLong(index));
    }

    private void write(WriteBatch.Builder batch) {
        storage.write(Durability.DURABLE, batch.build());
    }
    // endregion
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.StateHash;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot for scripted leaders, with the content that the state machine of {@link RaftHarness} has after applying a
 * log.
 *
 * @param lastIncludedIndex index of the last entry that the snapshot replaces
 * @param lastIncludedTerm term of that entry
 * @param records the records, in the order of their keys
 */
record ScriptedSnapshot(long lastIncludedIndex, long lastIncludedTerm, List<SnapshotRecord> records) {
    static final int RECORDS_PER_CHUNK = 4;

    /** The state after the first {@code index} entries of {@code log}. */
    static ScriptedSnapshot afterEntry(LogEntry[] log, int index) {
        Map<String, ByteString> records = new TreeMap<>();
        long hash = StateHash.INITIAL;
        for (int i = 1; i <= index; i++) {
            ByteString command = log[i - 1].getCommand();
            hash = StateHash.next(hash, i, command);
            if (!command.isEmpty()) {
                records.put("slot" + i % StateHash.SLOTS, command);
            }
        }
        records.put("state", Keys.ofLong(index).concat(Keys.ofLong(hash)));
        List<SnapshotRecord> sorted = new ArrayList<>();
        records.forEach((key, value) -> sorted.add(SnapshotRecord.newBuilder()
                .setKey(Keys.ofText(key))
                .setValue(value)
                .build()));
        return new ScriptedSnapshot(index, log[index - 1].getTerm(), sorted);
    }

    /** An invented state after the entry at {@code index}, which is too high for a log. */
    static ScriptedSnapshot at(long index, long term) {
        return new ScriptedSnapshot(index, term, List.of(RaftHarness.inventedState(index)));
    }

    /** The chunk that starts at record {@code offset}. */
    InstallSnapshotRequest chunkAt(int offset) {
        return chunk(offset, RECORDS_PER_CHUNK);
    }

    /** The whole snapshot in one chunk. */
    InstallSnapshotRequest whole() {
        return chunk(0, records.size());
    }

    private InstallSnapshotRequest chunk(int offset, int length) {
        int end = Math.min(offset + length, records.size());
        return InstallSnapshotRequest.newBuilder()
                .setLastIncludedIndex(lastIncludedIndex)
                .setLastIncludedTerm(lastIncludedTerm)
                .setOffset(offset)
                .addAllRecords(records.subList(Math.min(offset, end), end))
                .setDone(end == records.size())
                .build();
    }
}

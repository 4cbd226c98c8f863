// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.StateHash;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Keys;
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
        return new ScriptedSnapshot(
                index,
                log[index - 1].getTerm(),
                records.entrySet().stream()
                        .map(each -> SnapshotRecord.newBuilder()
                                .setKey(Keys.ofText(each.getKey()))
                                .setValue(each.getValue())
                                .build())
                        .toList());
    }

    /** A chunk with at most {@code length} records, starting at record {@code offset}. */
    InstallSnapshotRequest chunk(String leader, long term, int offset, int length) {
        int end = Math.min(offset + length, records.size());
        return InstallSnapshotRequest.newBuilder()
                .setTerm(term)
                .setLeader(leader)
                .setLastIncludedIndex(lastIncludedIndex)
                .setLastIncludedTerm(lastIncludedTerm)
                .setOffset(offset)
                .addAllRecords(records.subList(Math.min(offset, end), end))
                .setDone(end == records.size())
                .build();
    }

    /** The whole snapshot in one chunk. */
    InstallSnapshotRequest singleChunk(String leader, long term) {
        return chunk(leader, term, 0, records.size());
    }
}

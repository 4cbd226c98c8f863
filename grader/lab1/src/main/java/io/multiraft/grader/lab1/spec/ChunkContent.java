// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.util.List;

/** Compares a chunk that a leader has sent with the state from which it must come. */
public final class ChunkContent {
    private ChunkContent() {}

    /** Requires that {@code chunk} has the {@code records} at its offset, and is done only if it has the last one. */
    public static void check(InstallSnapshotRequest chunk, List<SnapshotRecord> records, boolean isFirstChunk) {
        long end = chunk.getOffset() + chunk.getRecordsCount();
        boolean endsCorrectly =
                chunk.getOffset() >= 0 && (chunk.getDone() ? end == records.size() : end <= records.size());
        if (endsCorrectly && records.subList((int) chunk.getOffset(), (int) end).equals(chunk.getRecordsList())) {
            return;
        }
        Object done = chunk.getDone() ? "done" : Text.of("raft-spec.not-done");
        Text problem =
                endsCorrectly ? Text.of("raft-spec.other-records") : Text.of("raft-spec.size-of-state", records.size());
        long index = chunk.getLastIncludedIndex();
        Text facts = Text.of("raft-spec.wrong-chunk", index, chunk.getOffset(), chunk.getRecordsCount(), done, problem);
        throw JudgedServer.violation(
                Property.PROTOCOL, isFirstChunk ? facts.breaking("1D.8") : facts.breaking("1D.9", "1D.8"));
    }
}

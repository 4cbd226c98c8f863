// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The chunks of each handover. */
public final class ChunkLog {
    private final SetMultimap<Handover, Chunk> chunks = LinkedHashMultimap.create();

    /** Adds a chunk, unless an equal one is known. */
    public void add(Chunk chunk) {
        chunks.put(HandoverMessages.handoverOf(chunk), chunk);
    }

    /** The different chunks of {@code handover}. */
    public Set<Chunk> of(Handover handover) {
        return chunks.get(handover);
    }

    /** Whether the chunks lead from the empty cursor to a last chunk. */
    public boolean isComplete(Handover handover) {
        ListMultimap<ByteString, Chunk> unvisited = ArrayListMultimap.create();
        of(handover).forEach(chunk -> unvisited.put(chunk.getCursor(), chunk));
        Deque<Chunk> reached = new ArrayDeque<>(unvisited.removeAll(ByteString.EMPTY));
        while (!reached.isEmpty() && !reached.element().getDone()) {
            reached.addAll(unvisited.removeAll(reached.remove().getNextCursor()));
        }
        return !reached.isEmpty();
    }

    /** The records in all chunks of {@code handover}. */
    public Map<ByteString, ByteString> records(Handover handover) {
        Map<ByteString, ByteString> records = new LinkedHashMap<>();
        of(handover)
                .forEach(chunk ->
                        chunk.getRecordsList().forEach(record -> records.put(record.getKey(), record.getValue())));
        return records;
    }

    /** The number of different sessions in all chunks of {@code handover}. */
    public long sessionCount(Handover handover) {
        return of(handover).stream()
                .flatMap(chunk -> chunk.getSessionsList().stream())
                .map(KeyValue::getKey)
                .distinct()
                .count();
    }
}

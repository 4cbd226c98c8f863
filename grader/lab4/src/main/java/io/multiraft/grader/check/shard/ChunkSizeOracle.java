// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static io.multiraft.grader.check.shard.HandoverMessages.chunkIn;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import java.util.List;

/**
 * Checks that buckets are transferred in chunks that do not exceed the size limits. A chunk may be longer than {@code
 * chunkBytes} only if it consists of a single record.
 */
public record ChunkSizeOracle(int chunkBytes) implements Observer {
    /** Upper bound for the size of a message without its records. The cursors contain keys, which can be long. */
    private static final Limit OVERHEAD = new Limit("4B.19", 10_000);

    /** Upper bound for the tags and lengths with which a record is encoded. */
    private static final Limit RECORD_OVERHEAD = new Limit("4B.19", 12);

    @Override
    public void onSend(Message message) {
        chunkIn(message).ifPresent(chunk -> check(message, chunk));
    }

    private void check(Message message, Chunk chunk) {
        int records = chunk.getRecordsCount() + chunk.getSessionsCount();
        long bytes = sizeOf(chunk.getRecordsList()) + sizeOf(chunk.getSessionsList());
        int bucket = chunk.getBucket();
        long version = chunk.getVersion();
        Efficiency.require(
                records <= 1 || bytes <= chunkBytes,
                Property.SIZE_BUDGET,
                () -> Text.of("shard.chunk-too-large", message.from(), bucket, version, bytes, records, chunkBytes));
        long limit =
                Math.min(RaftOptions.MAX_MESSAGE_BYTES, bytes + records * RECORD_OVERHEAD.value() + OVERHEAD.value());
        int size = message.sizeBytes();
        Efficiency.require(
                size <= limit,
                Property.SIZE_BUDGET,
                () -> Text.of("shard.message-too-large", message, size, bytes, limit, message.from(), bucket, version));
    }

    private static long sizeOf(List<KeyValue> records) {
        return records.stream()
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
    }
}

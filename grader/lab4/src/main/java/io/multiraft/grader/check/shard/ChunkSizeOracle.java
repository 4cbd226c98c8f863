// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PushRequest;

/** Checks that buckets are transferred in chunks that do not exceed the size limits. */
public final class ChunkSizeOracle implements Observer {
    /** Upper bound for the size of a message without its records. The cursors contain keys, which can be long. */
    private static final int MAX_OVERHEAD_BYTES = 10_000;

    /** Upper bound for the tags and lengths with which a record is encoded. */
    private static final int MAX_RECORD_OVERHEAD_BYTES = 12;

    private final int chunkBytes;

    /** Creates an oracle. A chunk may be longer than {@code chunkBytes} only if it consists of a single record. */
    public ChunkSizeOracle(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    @Override
    public void onSend(Message message) {
        if (message.methodName().equals("Pull") && message.isReply()) {
            check(message, message.parse(PullReply.parser()).getChunk());
        } else if (message.methodName().equals("Push") && !message.isReply()) {
            check(message, message.parse(PushRequest.parser()).getChunk());
        }
    }

    private void check(Message message, Chunk chunk) {
        int records = chunk.getRecordsCount() + chunk.getSessionsCount();
        long bytes = chunk.getRecordsList().stream()
                        .mapToLong(record ->
                                record.getKey().size() + record.getValue().size())
                        .sum()
                + chunk.getSessionsList().stream()
                        .mapToLong(session ->
                                session.getKey().size() + session.getValue().size())
                        .sum();
        if (records > 1 && bytes > chunkBytes) {
            throw new Violation(
                    Property.SIZE_BUDGET,
                    Text.of(
                            "shard.chunk-too-large",
                            message.from(),
                            chunk.getBucket(),
                            chunk.getVersion(),
                            bytes,
                            records,
                            chunkBytes));
        }
        long limit = Math.min(
                RaftOptions.MAX_MESSAGE_BYTES, bytes + (long) records * MAX_RECORD_OVERHEAD_BYTES + MAX_OVERHEAD_BYTES);
        if (message.sizeBytes() > limit) {
            throw new Violation(
                    Property.SIZE_BUDGET,
                    Text.of(
                            "shard.message-too-large",
                            message,
                            message.sizeBytes(),
                            bytes,
                            limit,
                            message.from(),
                            chunk.getBucket(),
                            chunk.getVersion()));
        }
    }
}

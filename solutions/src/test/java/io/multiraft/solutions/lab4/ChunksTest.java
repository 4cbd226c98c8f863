// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.solutions.MemoryState;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests that a bucket can be copied in chunks. */
class ChunksTest {
    private static final Handover HANDOVER = new Handover(3, 9);

    @Property(tries = 200, seed = "20261125")
    void theChunksContainTheWholeBucketAndItsSessions(
            @ForAll @Size(max = 20) Map<Integer, @IntRange(max = 300) Integer> valueLengths,
            @ForAll @Size(max = 10) Map<Integer, @IntRange(min = 1, max = 300) Integer> sequences,
            @ForAll @IntRange(min = 1, max = 500) int maxBytes) {
        MemoryState source = new MemoryState();
        valueLengths.forEach((key, length) -> new BucketView(source, 3)
                .put(ByteString.copyFromUtf8("" + key), ByteString.copyFromUtf8("v".repeat(length))));
        sequences.forEach((client, sequence) -> source.addSession(3, "" + client, sequence));
        new BucketView(source, 4).put(ByteString.copyFromUtf8("other"), ByteString.EMPTY);
        MemoryState target = new MemoryState();
        new BucketView(target, 3).put(ByteString.copyFromUtf8("old"), ByteString.EMPTY);
        target.addSession(3, "old", 1);
        ByteString cursor = ByteString.EMPTY;
        Chunk chunk;
        do {
            chunk = Chunks.read(HANDOVER, cursor, source, maxBytes);
            assertThat(chunk.getRecordsCount() + chunk.getSessionsCount() <= 1
                            || chunk.getSerializedSize() <= maxBytes + 400)
                    .isTrue();
            assertThat(chunk.getDone() || chunk.getRecordsCount() + chunk.getSessionsCount() > 0)
                    .isTrue();
            Chunks.write(chunk, target);
            cursor = chunk.getNextCursor();
        } while (!chunk.getDone());
        assertThat(BucketKeysTest.records(target, 3)).isEqualTo(BucketKeysTest.records(source, 3));
        sequences.forEach(
                (client, sequence) -> assertThat(target.session(3, "" + client)).contains((long) sequence));
        assertThat(target.session(3, "old")).isEmpty();
        assertThat(BucketKeysTest.records(target, 4)).isEmpty();
    }

    @Test
    void anEmptyBucketIsOneChunk() {
        Chunk chunk = Chunks.read(HANDOVER, ByteString.EMPTY, new MemoryState(), 100);
        assertThat(chunk.getDone()).isTrue();
        assertThat(chunk.getRecordsList()).isEmpty();
    }

    @Test
    void aChunkIsAboutAsLongAsTheLimit() {
        MemoryState source = new MemoryState();
        for (int i = 0; i < 500; i++) {
            new BucketView(source, 3).put(ByteString.copyFromUtf8("key" + i), ByteString.copyFromUtf8("v".repeat(100)));
        }
        assertThat(Chunks.read(HANDOVER, ByteString.EMPTY, source, 5_000).getSerializedSize())
                .isBetween(4_000, 5_100);
    }
}

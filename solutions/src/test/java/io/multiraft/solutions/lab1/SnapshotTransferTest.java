// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests {@link SnapshotSender} and {@link SnapshotReceiver} together. */
class SnapshotTransferTest {
    private static final long NOW_MICROS = 0;
    private static final Address LEADER = new Address("n1");

    private final MemoryStorage source = new MemoryStorage(MemoryStorage.Image.EMPTY);
    private final MemoryStorage target = new MemoryStorage(MemoryStorage.Image.EMPTY);
    private final SnapshotReceiver receiver = new SnapshotReceiver(target);

    @Property(seed = "20261125")
    void allRecordsArriveInChunksOfLimitedSizeDespiteDuplicates(
            @ForAll @Size(max = 30) List<@IntRange(min = 0, max = 200) Integer> sizes,
            @ForAll @IntRange(min = 1, max = 500) int maxBytes,
            @ForAll @Size(max = 30) List<Boolean> isChunkDeliveredTwice) {
        fill(sizes);
        SnapshotSender sender = sender(7, maxBytes);
        for (int chunkIndex = 0; ; chunkIndex++) {
            InstallSnapshotRequest chunk = sender.chunkToSend(NOW_MICROS);
            assertThat(chunk.getSerializedSize() <= maxBytes + 40 || chunk.getRecordsCount() == 1)
                    .isTrue();
            if (receiver.addChunkAndCheckComplete(chunk)) {
                break;
            }
            if (chunkIndex < isChunkDeliveredTwice.size() && isChunkDeliveredTwice.get(chunkIndex)) {
                assertThat(receiver.addChunkAndCheckComplete(chunk)).isFalse();
            }
            assertThat(chunkIndex).isLessThan(sizes.size()); // at most one chunk per record
            sender.moveTo(receiver.nextOffset());
        }
        assertThat(received()).isEqualTo(source.image().toMap().getOrDefault(StateMachine.KEYSPACE, Map.of()));
        receiver.discard();
    }

    @Test
    void aRestartedReceiverStartsAgainWithTheFirstChunk() {
        fill(List.of(50, 50, 50, 50));
        SnapshotSender sender = sender(7, 60);
        deliver(sender, receiver);
        sender.moveTo(receiver.nextOffset());
        deliver(sender, receiver);
        sender.moveTo(receiver.nextOffset());

        SnapshotReceiver restarted = new SnapshotReceiver(target);
        assertThat(received()).isEmpty();
        assertThat(deliver(sender, restarted)).isFalse();
        assertThat(restarted.nextOffset()).isZero();
        sender.moveTo(0);
        while (!deliver(sender, restarted)) {
            sender.moveTo(restarted.nextOffset());
        }
        assertThat(received()).hasSize(4);
    }

    @Test
    void aChunkOfAnotherSnapshotDiscardsThePartialSnapshot() {
        fill(List.of(50, 50));
        SnapshotSender first = sender(7, 60);
        deliver(first, receiver);
        first.moveTo(1);

        fill(List.of(50, 50, 50));
        SnapshotSender second = sender(9, 60);
        assertThat(deliver(second, receiver)).isFalse();
        assertThat(received()).hasSize(1);
        assertThat(deliver(first, receiver)).isFalse();
        assertThat(receiver.nextOffset()).isZero();
        assertThat(received()).isEmpty();
    }

    @Test
    void aSnapshotIsNotAffectedByLaterWrites() {
        fill(List.of(50, 50));
        SnapshotSender sender = sender(7, 60);
        deliver(sender, receiver);
        source.write(
                Durability.RELAXED,
                WriteBatch.builder().clear(StateMachine.KEYSPACE).build());
        sender.moveTo(receiver.nextOffset());
        assertThat(deliver(sender, receiver)).isTrue();
        assertThat(received()).hasSize(2);
    }

    @Test
    void anEmptySnapshotIsASingleChunk() {
        assertThat(deliver(sender(7, 60), receiver)).isTrue();
    }

    @Test
    void aSenderRecognisesItsCurrentChunk() {
        fill(List.of(50, 50));
        SnapshotSender sender = sender(7, 60);
        InstallSnapshotRequest first = sender.chunkToSend(NOW_MICROS);
        assertThat(sender.isCurrentChunk(first)).isTrue();
        sender.moveTo(1);
        assertThat(sender.isCurrentChunk(first)).isFalse();
        assertThat(sender(8, 60).isCurrentChunk(first)).isFalse();
    }

    @Test
    void aChunkIsOverdueWhenItsTimeoutHasPassed() {
        SnapshotSender sender = sender(7, 60);
        sender.chunkToSend(1_000_000);
        assertThat(sender.isOverdue(1_100_000)).isFalse();
        assertThat(sender.isOverdue(1_300_000)).isTrue();
        sender.chunkToSend(1_300_000);
        assertThat(sender.isOverdue(1_400_000)).isFalse();
    }

    /** Returns whether the snapshot is complete with the current chunk of {@code from}. */
    private static boolean deliver(SnapshotSender from, SnapshotReceiver to) {
        return to.addChunkAndCheckComplete(from.chunkToSend(NOW_MICROS));
    }

    private void fill(List<Integer> sizes) {
        WriteBatch.Builder batch = WriteBatch.builder().clear(StateMachine.KEYSPACE);
        for (int i = 0; i < sizes.size(); i++) {
            batch.put(StateMachine.KEYSPACE, Keys.ofLong(i), ByteString.copyFrom(new byte[sizes.get(i)]));
        }
        source.write(Durability.RELAXED, batch.build());
    }

    private SnapshotSender sender(long lastIncludedIndex, int maxBytes) {
        RaftLog log = new RaftLog();
        log.resetTo(lastIncludedIndex, 2);
        return new SnapshotSender(new Snapshot(lastIncludedIndex, source.view()), log, 3, LEADER, maxBytes);
    }

    private Map<ByteString, ByteString> received() {
        return target.image().toMap().getOrDefault(SnapshotReceiver.KEYSPACE, Map.of());
    }
}

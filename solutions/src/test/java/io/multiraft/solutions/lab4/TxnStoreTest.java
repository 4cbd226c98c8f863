// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import static io.multiraft.solutions.Cursors.readAll;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.solutions.MemoryState;
import io.multiraft.solutions.lab2.StoreFactory;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.layer.TxnStore;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The given wrapper keeps values, locks and records apart, and no request can make a bucket stuck. */
class TxnStoreTest {
    private final MemoryState state = new MemoryState();
    private final TxnStore store = new TxnStore(
            new StoreFactory().create(KvLimits.DEFAULT), () -> new TransactionParticipant(KvLimits.DEFAULT), key -> {});

    private ExecutionResult send(TxnRequest request) {
        return store.execute(TxnCommands.wrap(ByteString.EMPTY, request), state);
    }

    private static TxnRequest prepare(long id, String key) {
        return TxnMessages.prepare(
                id, List.of(0), Transaction.EMPTY.put(key, "new").operations());
    }

    @Test
    void theStoreCanUseEveryNameEvenThoseOfLocksAndRecords() {
        send(prepare(1, "a"));
        Map<ByteString, ByteString> tables = Map.copyOf(state.records());
        List<ByteString> names = new ArrayList<>(List.of(ByteString.EMPTY, Keys.ofText("a"), Keys.ofText("\0")));
        state.records()
                .keySet()
                .forEach(name ->
                        IntStream.rangeClosed(20, name.size()).forEach(length -> names.add(name.substring(0, length))));
        State view = TxnStore.valuesOf(state);
        State model = new MemoryState();
        Random random = new Random(1);

        for (int step = 0; step < 2_000; step++) {
            List<ByteString> range = random.ints(2, 0, names.size())
                    .mapToObj(names::get)
                    .sorted(ByteString.unsignedLexicographicalComparator())
                    .toList();
            ByteString from = range.get(0);
            ByteString to = step % 3 == 0 ? ByteString.EMPTY : range.get(1);
            for (State each : List.of(view, model)) {
                switch (step % 8) {
                    case 0 -> each.deleteRange(from, to);
                    case 1 -> each.delete(from);
                    default -> each.put(to, Keys.ofLong(step));
                }
            }
            assertThat(view.get(from)).isEqualTo(model.get(from));
            assertThat(readAll(view.scan(from, to))).isEqualTo(readAll(model.scan(from, to)));
        }
        assertThat(state.records()).containsAllEntriesOf(tables);
    }

    @Test
    void aSessionRecordsLockedButNotThatAPlainCommandWaits() {
        send(prepare(1, "a"));

        assertThat(send(prepare(2, "a")).isRecorded()).isTrue();
        assertThat(store.execute(KvCommands.command(Operation.PUT, "a", "v"), state)
                        .isRecorded())
                .isFalse();
    }

    @Test
    void afterAnyRequestsEachLockHasARecordWhoseEndRemovesEverything() {
        Random random = new Random(1);
        for (int step = 0; step < 2_000; step++) {
            send(prepare(random.nextInt(3), "k" + random.nextInt(3)).toBuilder()
                    .setTypeValue(random.nextInt(6))
                    .setCommit(random.nextBoolean())
                    .build());
            Leftovers left = TxnStore.leftoversOf(state, ByteString.EMPTY);
            assertThat(left.getRecordsList())
                    .flatMap(TxnRecord::getKeysList)
                    .containsExactlyInAnyOrderElementsOf(left.getLockedKeysList());
        }
        IntStream.range(0, 3).forEach(id -> send(TxnMessages.finish(id, false)));

        assertThat(state.records().keySet()).map(ByteString::toStringUtf8).containsOnly("k0", "k1", "k2");
    }

    @Test
    void pagesContainEachRecordOnce() {
        IntStream.range(0, 100).forEach(id -> send(prepare(id, id + "k".repeat(4_000))));
        Leftovers.Builder all = TxnStore.leftoversOf(state, ByteString.EMPTY).toBuilder();
        assertThat(all.getNextCursor()).isNotEmpty();
        while (!all.getNextCursor().isEmpty()) {
            Leftovers page = TxnStore.leftoversOf(state, all.getNextCursor());
            all.clearNextCursor().mergeFrom(page);
        }

        assertThat(all.getLockedKeysList()).hasSize(100).doesNotHaveDuplicates();
        assertThat(all.getRecordsList()).hasSize(100).doesNotHaveDuplicates();
    }

    @Test
    void requestsThatCouldStopAServerOrMisplaceAKeyAreRefused() {
        TxnRequest valid = prepare(1, "d0");

        assertThat(TxnCommands.problemOf(valid, 0, 3, KvLimits.DEFAULT)).isEmpty();
        assertThat(List.of(
                        prepare(1, "d1"),
                        valid.toBuilder().clearBuckets().build(),
                        valid.toBuilder().addBuckets(3).build(),
                        valid.toBuilder().addBuckets(-1).build(),
                        valid.toBuilder().setTypeValue(99).build(),
                        valid.toBuilder()
                                .addOperations(
                                        valid.getOperations(0).toBuilder().setKindValue(99))
                                .build(),
                        valid.toBuilder()
                                .setExtra(ByteString.copyFrom(new byte[700 << 10]))
                                .build()))
                .allMatch(request ->
                        TxnCommands.problemOf(request, 0, 3, KvLimits.DEFAULT).isPresent());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.TxnCommands;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A log of small commands that write large values is applied in pieces, each of which can be committed. */
class LongLogTest {
    private static final String LARGE = "x".repeat(500_000);
    private static final int COMMANDS = 40;

    private static final class CountingStorage extends ForwardingStorage implements DurableStorage {
        private long uncommittedBytes;

        CountingStorage() {
            super(new VolatileStorage());
        }

        @Override
        public void write(Durability durability, WriteBatch batch) {
            super.write(durability, batch);
            Iterables.filter(batch.operations(), WriteBatch.Put.class)
                    .forEach(put -> uncommittedBytes += put.value().size());
            assertThat(uncommittedBytes).isLessThan(6 << 20);
        }

        @Override
        public Uncommitted uncommitted() {
            return new Uncommitted(false, uncommittedBytes);
        }

        @Override
        public void commit() {
            uncommittedBytes = 0;
        }

        @Override
        public void close() {
            // nothing to release
        }
    }

    static Stream<KvCommand> appends() {
        return Stream.of(
                KvCommands.command(Operation.APPEND, "a", "+"),
                TxnCommands.wrap(
                        Keys.ofText("a"),
                        TxnMessages.run(Transaction.EMPTY.append("a", "+").operations())));
    }

    @ParameterizedTest
    @MethodSource("appends")
    void fewWritesAreInMemoryAtOnce(KvCommand append) {
        List<KvCommand> commands = new ArrayList<>(List.of(KvCommands.command(Operation.PUT, "a", LARGE)));
        commands.addAll(Collections.nCopies(COMMANDS, append));
        CountingStorage storage = new CountingStorage();
        Follower.receive(storage, commands, COMMANDS);
        Map<String, String> exported = new TreeMap<>();
        Follower.recover(storage, Follower.CODE, notice -> {}).list(new TreeSet<>(), Follower.listerInto(exported));
        assertThat(exported).isEqualTo(Map.of("a", LARGE + "+".repeat(COMMANDS)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static io.multiraft.solutions.Cursors.readAll;

import com.google.protobuf.ByteString;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.function.LongConsumer;

/** A state machine that stores all commands. */
final class CommandList implements StateMachine {
    private static final ByteString APPLIED_INDEX = Keys.ofText("appliedIndex");
    private static final ByteString COMMAND = Keys.ofText("command/");

    private final Storage storage;
    private final LongConsumer duringApply;

    CommandList(Storage storage, LongConsumer duringApply) {
        this.storage = storage;
        this.duringApply = duringApply;
    }

    @Override
    public long appliedIndex() {
        return storage.get(KEYSPACE, APPLIED_INDEX)
                .map(bytes -> Keys.toLong(bytes, 0))
                .orElse(0L);
    }

    @Override
    public void apply(long index, ByteString command) {
        if (index != appliedIndex() + 1) {
            throw new IllegalStateException("index " + index + " is applied after index " + appliedIndex());
        }
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder()
                        .put(KEYSPACE, APPLIED_INDEX, Keys.ofLong(index))
                        .put(KEYSPACE, COMMAND.concat(Keys.ofLong(index)), command)
                        .build());
        duringApply.accept(index);
    }

    @Override
    public Snapshot snapshot() {
        return new Snapshot(appliedIndex(), storage.view());
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        storage.write(
                Durability.RELAXED,
                WriteBatch.builder().replace(KEYSPACE, keyspace).build());
        if (appliedIndex() != lastIncludedIndex) {
            throw new IllegalStateException(
                    "the snapshot up to index " + lastIncludedIndex + " has appliedIndex " + appliedIndex());
        }
    }

    List<String> commands() {
        return readAll(storage.scan(KEYSPACE, COMMAND, ByteString.EMPTY)).stream()
                .map(stored -> stored.value().toStringUtf8())
                .toList();
    }
}

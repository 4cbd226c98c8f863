// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.kv.rpc.*;
import io.multiraft.lab4.Model.*;
import io.multiraft.service.*;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.storage.*;

/** Runs the machine, and carries out its effects on the state and on the cached view. */
final class Replica implements Application<Entry> {
    private static final ByteString CONFIG = Keys.ofText("c");
    private static final ByteString SLOT = Keys.ofText("s");
    private static final ByteString DEBT = Keys.ofText("o");
    private static final ByteString WRONG_GROUP =
            KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();

    private final Machine machine;
    private final Application<KvCommand> store;
    final View view = new View();

    Replica(long gid, Application<KvCommand> store) {
        machine = new Machine(gid);
        this.store = store;
    }

    @Override
    public Entry decode(ByteString bytes) {
        return Codec.entry(bytes);
    }

    private int bucketOf(KvCommand command) {
        return view.config == null
                ? 0
                : Key2BucketID.of(command.getKey(), view.config.buckets().size());
    }

    boolean serves(KvCommand command) {
        return view.slot(bucketOf(command)) instanceof Serving;
    }

    @Override
    public long sessionScope(Entry entry) {
        return entry instanceof User(KvCommand command) ? bucketOf(command) : 0;
    }

    @Override
    public ExecutionResult execute(Entry entry, State state) {
        return switch (entry) {
            case User(KvCommand command)
            when serves(command) -> store.execute(command, new Window(state, bucketOf(command)));
            case User _ -> ExecutionResult.notRecorded(WRONG_GROUP);
            case Internal internal -> {
                machine.step(view, internal).forEach(effect -> perform(effect, state));
                yield ExecutionResult.notRecorded(ByteString.EMPTY);
            }
        };
    }

    @Override
    public ByteString read(Entry entry, StateReader state) {
        return entry instanceof User(KvCommand command) && serves(command)
                ? store.read(command, new Window(state, bucketOf(command)))
                : WRONG_GROUP;
    }

    private void perform(Effect effect, State state) {
        switch (effect) {
            case SetConfig(Config config) -> {
                view.config = config;
                state.put(CONFIG, Codec.of(config));
            }
            case SetSlot(int bucket, Away(Trail trail))
            when !(trail instanceof Parked) -> {
                view.slots.remove(bucket);
                state.delete(SLOT.concat(Keys.ofLong(bucket)));
            }
            case SetSlot(int bucket, Slot slot) -> {
                view.slots.put(bucket, slot);
                state.put(SLOT.concat(Keys.ofLong(bucket)), Codec.of(slot));
            }
            case Wipe(int bucket) -> {
                new Window(state, bucket).deleteRange(ByteString.EMPTY, ByteString.EMPTY);
                state.dropSessions(bucket);
            }
            case Fill(Chunk chunk) -> {
                var window = new Window(state, chunk.getBucket());
                chunk.getRecordsList().forEach(pair -> window.put(pair.getKey(), pair.getValue()));
                chunk.getSessionsList()
                        .forEach(pair -> state.mergeSession(
                                chunk.getBucket(), new StoredRecord(pair.getKey(), pair.getValue())));
            }
            case Owe(Debt debt) -> {
                view.debts.put(new DebtId(debt.bucket(), debt.to().version()), debt);
                state.put(debtKey(debt.bucket(), debt.to().version()), Codec.of(debt.to()));
            }
            case Forget(int bucket, long version) -> {
                view.debts.remove(new DebtId(bucket, version));
                state.delete(debtKey(bucket, version));
            }
        }
    }

    private static ByteString debtKey(int bucket, long version) {
        return DEBT.concat(Keys.ofLong(bucket)).concat(Keys.ofLong(version));
    }

    @Override
    public void stateReplaced(StateReader state) {
        view.config = state.get(CONFIG).map(Codec::config).orElse(null);
        view.slots.clear();
        try (Cursor cursor = state.scan(SLOT, Keys.ofText("t"))) {
            cursor.forEachRemaining(row -> view.slots.put((int) Keys.toLong(row.key(), 1), Codec.slot(row.value())));
        }
        view.debts.clear();
        try (Cursor cursor = state.scan(DEBT, Keys.ofText("p"))) {
            cursor.forEachRemaining(row -> {
                var debt = new Debt((int) Keys.toLong(row.key(), 1), Codec.source(row.value()));
                view.debts.put(new DebtId(debt.bucket(), debt.to().version()), debt);
            });
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Bucket;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnRecord;
import java.util.Optional;

/** A bucket whose values belong to the store of lab 2, and whose locks and records lie beside them. */
final class StoredBucket implements Bucket {
    private final Application<KvCommand> store;
    private final State state;
    private final TxnTables tables;
    private boolean hasChanged;

    StoredBucket(Application<KvCommand> store, State state) {
        this.store = store;
        this.state = state;
        this.tables = new TxnTables(state);
    }

    /** Whether the participant has written anything through this object. */
    boolean hasChanged() {
        return hasChanged;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        KvReply reply = execute(Operation.GET, key, ByteString.EMPTY);
        return reply.getError() == ErrorCode.OK ? Optional.of(reply.getValue()) : Optional.empty();
    }

    @Override
    public void write(ByteString key, Optional<ByteString> value) {
        hasChanged = true;
        KvReply reply =
                execute(value.isPresent() ? Operation.PUT : Operation.DELETE, key, value.orElse(ByteString.EMPTY));
        if (reply.getError() == ErrorCode.TOO_LARGE) {
            throw new IllegalArgumentException("the store refuses more than " + (reply.getLimitBytes() >> 10)
                    + " KiB: check all sizes before the first write");
        }
    }

    private KvReply execute(Operation operation, ByteString key, ByteString value) {
        ExecutionResult result = store.execute(KvCommands.command(operation, key, value), new ValueView(state));
        return TxnCommands.decode(KvReply.parser(), result.reply());
    }

    @Override
    public Optional<Lock> getLock(ByteString key) {
        return tables.lock(key);
    }

    @Override
    public void putLock(ByteString key, Lock lock) {
        hasChanged = true;
        ByteString encoded = encode(lock);
        if (getLock(key).isEmpty()) {
            setLockCount(tables.lockCount() + 1);
        }
        state.put(TxnTables.LOCKS.concat(key), encoded);
    }

    @Override
    public void deleteLock(ByteString key) {
        hasChanged = true;
        if (getLock(key).isPresent()) {
            state.delete(TxnTables.LOCKS.concat(key));
            setLockCount(tables.lockCount() - 1);
        }
    }

    private void setLockCount(long count) {
        if (count == 0) {
            state.delete(TxnTables.LOCK_COUNT);
        } else {
            state.put(TxnTables.LOCK_COUNT, Keys.ofLong(count));
        }
    }

    @Override
    public Optional<TxnRecord> getRecord(long id) {
        return tables.record(id);
    }

    @Override
    public void putRecord(TxnRecord record) {
        hasChanged = true;
        state.put(TxnTables.nameOfRecord(record.getId()), encode(record));
    }

    @Override
    public void deleteRecord(long id) {
        hasChanged = true;
        state.delete(TxnTables.nameOfRecord(id));
    }

    /** Encodes what will be stored. That includes replies, which stay in sessions. */
    static ByteString encode(MessageLite message) {
        if (message.getSerializedSize() > TxnCommands.MAX_ENCODED_BYTES) {
            throw new IllegalArgumentException("a " + message.getClass().getSimpleName() + " is limited to "
                    + (TxnCommands.MAX_ENCODED_BYTES >> 10) + " KiB, but has " + (message.getSerializedSize() >> 10)
                    + " KiB");
        }
        return message.toByteString();
    }
}

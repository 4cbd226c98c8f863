// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Bucket;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds out which requests a participant cannot handle yet. They must not enter the log, where they would stop every
 * server of the group.
 */
final class MissingSteps {
    private final Supplier<TxnParticipant> newParticipant;
    private final Map<TxnRequest.Type, Optional<String>> steps = new EnumMap<>(TxnRequest.Type.class);

    MissingSteps(Supplier<TxnParticipant> newParticipant) {
        this.newParticipant = newParticipant;
    }

    /** The unwritten step that requests of {@code type} need. */
    Optional<String> of(TxnRequest.Type type) {
        return steps.computeIfAbsent(type, this::tryRequest);
    }

    private Optional<String> tryRequest(TxnRequest.Type type) {
        TxnRequest sample = TxnMessages.prepare(
                1, List.of(0), Transaction.EMPTY.put("sample", "").operations());
        try {
            newParticipant.get().handle(sample.toBuilder().setType(type).build(), new EmptyBucket());
            return Optional.empty();
        } catch (RuntimeException e) {
            // any other exception comes from written code, whose protocol need not allow this sample
            return e instanceof TodoException todo ? Optional.of(todo.step()) : Optional.empty();
        }
    }

    private static final class EmptyBucket implements Bucket {
        @Override
        public Optional<ByteString> get(ByteString key) {
            return Optional.empty();
        }

        @Override
        public void write(ByteString key, Optional<ByteString> value) {}

        @Override
        public Optional<Lock> getLock(ByteString key) {
            return Optional.empty();
        }

        @Override
        public void putLock(ByteString key, Lock lock) {}

        @Override
        public void deleteLock(ByteString key) {}

        @Override
        public Optional<TxnRecord> getRecord(long id) {
            return Optional.empty();
        }

        @Override
        public void putRecord(TxnRecord record) {}

        @Override
        public void deleteRecord(long id) {}
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnOperation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A list of reads, writes and conditions that takes effect entirely or not at all. Each operation sees the writes before
 * it. Immutable: {@code Transaction.EMPTY.expect("a", "1").put("a", "2")} is a compare-and-set. Strings are stored in
 * UTF-8; one that is cut inside a character causes an {@link IllegalArgumentException}.
 */
public record Transaction(List<TxnOperation> operations) {
    /** The transaction without operations. */
    public static final Transaction EMPTY = new Transaction(List.of());

    /** The most operations in a transaction. */
    public static final int MAX_OPERATIONS = 128;

    /** The limit for all keys and values that a transaction contains, and for all values that its Gets return. */
    public static final int MAX_BYTES = 600 << 10;

    /** The limit for the new values in one bucket. Without it, small appends to large values could stall a group. */
    public static final int MAX_WRITTEN_BYTES = 1 << 20;

    /** Sets the position of each operation. */
    public Transaction {
        List<TxnOperation> numbered = new ArrayList<>(operations.size());
        for (TxnOperation operation : operations) {
            int position = numbered.size();
            numbered.add(
                    operation.getPosition() == position
                            ? operation
                            : operation.toBuilder().setPosition(position).build());
        }
        operations = List.copyOf(numbered);
    }

    /** Adds a read. */
    public Transaction get(String key) {
        return with(Kind.GET, KvCommands.utf8(key), Optional.empty());
    }

    /** Like {@link #get(String)}, for any bytes. */
    public Transaction get(byte[] key) {
        return with(Kind.GET, ByteString.copyFrom(key), Optional.empty());
    }

    /** Adds a write. */
    public Transaction put(String key, String value) {
        return with(Kind.PUT, KvCommands.utf8(key), Optional.of(KvCommands.utf8(value)));
    }

    /** Like {@link #put(String, String)}, for any bytes. */
    public Transaction put(byte[] key, byte[] value) {
        return with(Kind.PUT, ByteString.copyFrom(key), Optional.of(ByteString.copyFrom(value)));
    }

    /** Adds an append. A missing key counts as an empty value. */
    public Transaction append(String key, String value) {
        return with(Kind.APPEND, KvCommands.utf8(key), Optional.of(KvCommands.utf8(value)));
    }

    /** Like {@link #append(String, String)}, for any bytes. */
    public Transaction append(byte[] key, byte[] value) {
        return with(Kind.APPEND, ByteString.copyFrom(key), Optional.of(ByteString.copyFrom(value)));
    }

    /** Adds a deletion. A missing key is no error. */
    public Transaction delete(String key) {
        return with(Kind.DELETE, KvCommands.utf8(key), Optional.empty());
    }

    /** Like {@link #delete(String)}, for any bytes. */
    public Transaction delete(byte[] key) {
        return with(Kind.DELETE, ByteString.copyFrom(key), Optional.empty());
    }

    /** Adds the condition that {@code key} has {@code value}. */
    public Transaction expect(String key, String value) {
        return with(Kind.EXPECT, KvCommands.utf8(key), Optional.of(KvCommands.utf8(value)));
    }

    /** Like {@link #expect(String, String)}, for any bytes. */
    public Transaction expect(byte[] key, byte[] value) {
        return with(Kind.EXPECT, ByteString.copyFrom(key), Optional.of(ByteString.copyFrom(value)));
    }

    /** Adds the condition that {@code key} does not exist. */
    public Transaction expectMissing(String key) {
        return with(Kind.EXPECT, KvCommands.utf8(key), Optional.empty());
    }

    /** Like {@link #expectMissing(String)}, for any bytes. */
    public Transaction expectMissing(byte[] key) {
        return with(Kind.EXPECT, ByteString.copyFrom(key), Optional.empty());
    }

    /** Adds any operation, with any bytes. */
    public Transaction with(Kind kind, ByteString key, Optional<ByteString> value) {
        TxnOperation.Builder operation = TxnOperation.newBuilder().setKind(kind).setKey(key);
        value.ifPresent(operation::setValue);
        List<TxnOperation> longer = new ArrayList<>(operations);
        longer.add(operation.build());
        return new Transaction(longer);
    }

    /** Whether the transaction consists only of reads and conditions. */
    public boolean isReadOnly() {
        return operations.stream().map(TxnOperation::getKind).allMatch(kind -> kind == Kind.GET || kind == Kind.EXPECT);
    }

    /** The result of a transaction that is too large to be sent; empty if it is not. */
    public Optional<TxnResult> checkLimits(KvLimits limits) {
        if (operations.size() > MAX_OPERATIONS) {
            return Optional.of(new TxnResult.TooManyOperations(MAX_OPERATIONS));
        } else if (operations.stream().anyMatch(operation -> operation.getKey().size() > limits.maxKeyBytes())) {
            return Optional.of(new TxnResult.TooLarge(limits.maxKeyBytes()));
        }
        return TxnMessages.bytesOf(operations) > MAX_BYTES
                ? Optional.of(new TxnResult.TooLarge(MAX_BYTES))
                : Optional.empty();
    }
}

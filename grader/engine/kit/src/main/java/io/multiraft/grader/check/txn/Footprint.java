// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a transaction requires of the state before it, and how it changes that state.
 *
 * @param writes for each key, the sum of the writes to it
 */
record Footprint(List<Read> reads, Map<ByteString, Write> writes) {
    /** Appends {@code value}, or replaces the old value with it. A deletion has no value. */
    record Write(boolean replaces, Optional<ByteString> value) {
        static final Write NONE = new Write(false, Optional.empty());

        static Write of(TxnOperation operation) {
            return switch (operation.getKind()) {
                case PUT -> new Write(true, Optional.of(operation.getValue()));
                case APPEND -> new Write(false, Optional.of(operation.getValue()));
                case DELETE -> new Write(true, Optional.empty());
                default -> NONE;
            };
        }

        ByteString bytes() {
            return value.orElse(ByteString.EMPTY);
        }

        Optional<ByteString> applyTo(Optional<ByteString> old) {
            return replaces || old.isEmpty() ? value : Optional.of(old.get().concat(bytes()));
        }

        Write then(Write next) {
            return new Write(replaces || next.replaces, next.applyTo(value));
        }
    }

    /** After the transaction's {@code own} earlier writes, the key has {@code value}; if {@code isNegated}, any other. */
    record Read(ByteString key, Write own, Optional<ByteString> value, boolean isNegated, boolean isCondition) {
        boolean holds(Optional<ByteString> before) {
            return own.applyTo(before).equals(value) != isNegated;
        }

        boolean contradictsOwnWrite() {
            return own.replaces
                    ? !holds(Optional.empty())
                    : !isNegated
                            && own.value.isPresent()
                            && value.filter(bytes -> bytes.endsWith(own.bytes()))
                                    .isEmpty();
        }

        /** Whether the read tells what other transactions have written. */
        boolean isExternal() {
            return !isNegated && !own.replaces && !contradictsOwnWrite();
        }

        /** What they have written, if {@link #isExternal}. */
        ByteString externalBytes() {
            return value.map(bytes ->
                            bytes.substring(0, bytes.size() - own.bytes().size()))
                    .orElse(ByteString.EMPTY);
        }
    }

    /** The footprint of a transaction with this result. If that is unknown: the footprint in case it commits. */
    static Footprint of(Transaction transaction, TxnResult result) {
        List<Read> reads = new ArrayList<>();
        Map<ByteString, Write> writes = new LinkedHashMap<>();
        Iterator<Optional<ByteString>> values = result instanceof TxnResult.Committed committed
                ? committed.values().iterator()
                : Collections.emptyIterator();
        for (TxnOperation operation : transaction.operations()) {
            ByteString key = operation.getKey();
            Write own = writes.getOrDefault(key, Write.NONE);
            if (result instanceof TxnResult.ConditionFailed failed && failed.position() == operation.getPosition()) {
                return new Footprint(List.of(new Read(key, own, expectedBy(operation), true, true)), Map.of());
            } else if (operation.getKind() == TxnOperation.Kind.EXPECT) {
                reads.add(new Read(key, own, expectedBy(operation), false, true));
            } else if (operation.getKind() != TxnOperation.Kind.GET) {
                writes.put(key, own.then(Write.of(operation)));
            } else if (values.hasNext()) {
                reads.add(new Read(key, own, values.next(), false, false));
            }
        }
        return result instanceof TxnResult.Committed || result instanceof TxnResult.Unknown
                ? new Footprint(reads, writes)
                : new Footprint(List.of(), Map.of());
    }

    static Optional<ByteString> expectedBy(TxnOperation condition) {
        return condition.hasValue() ? Optional.of(condition.getValue()) : Optional.empty();
    }

    Footprint restrictedTo(Set<ByteString> keys) {
        return new Footprint(
                reads.stream().filter(read -> keys.contains(read.key)).toList(),
                new LinkedHashMap<>(Maps.filterKeys(writes, keys::contains)));
    }

    boolean isEmpty() {
        return reads.isEmpty() && writes.isEmpty();
    }
}

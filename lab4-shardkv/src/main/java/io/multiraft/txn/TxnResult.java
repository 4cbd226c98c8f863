// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/** The result of a transaction. Only one that is {@link Committed} or {@link Unknown} can have an effect. */
public sealed interface TxnResult {
    /**
     * The transaction has taken effect, exactly once.
     *
     * @param values what each Get has read, in their order; empty for a missing key
     */
    record Committed(List<Optional<ByteString>> values) implements TxnResult {
        public Committed {
            values = List.copyOf(values);
        }

        /** Copies of the {@link #values}. */
        public List<Optional<byte[]>> bytes() {
            return values.stream()
                    .map(value -> value.map(ByteString::toByteArray))
                    .toList();
        }

        /**
         * The {@link #values} as UTF-8.
         *
         * @throws IllegalStateException if one of them is not valid UTF-8
         */
        public List<Optional<String>> texts() {
            if (!values.stream().flatMap(Optional::stream).allMatch(ByteString::isValidUtf8)) {
                throw new IllegalStateException(
                        "the transaction has committed, but has read a value that is not UTF-8: use bytes()");
            }
            return values.stream()
                    .map(value -> value.map(ByteString::toStringUtf8))
                    .toList();
        }
    }

    /** The condition at {@code position} among all operations, from 0, does not hold. Others may not hold either. */
    record ConditionFailed(int position) implements TxnResult {}

    /** A key, a resulting value, the whole transaction or all that it reads or writes exceeds {@code limitBytes}. */
    record TooLarge(long limitBytes) implements TxnResult {}

    /** The transaction has more than {@code limit} operations. Only the given code returns this. */
    record TooManyOperations(int limit) implements TxnResult {}

    /** The client gave up, and knows that the transaction will never take effect. It is safe to repeat. */
    record Aborted(String reason) implements TxnResult {}

    /** The client gave up. The transaction may have taken effect, and if not, it still may. */
    record Unknown(String reason) implements TxnResult {}

    /** The code of the client or of a server lacks a step. Only the given code returns this. */
    record Unsupported(String reason) implements TxnResult {}
}

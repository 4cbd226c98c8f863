// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A command or transaction from its submission to its result. The lock of the {@link SessionPool} guards its fields. */
final class Call<R> {
    /** About what the objects of a call or of a result take, without keys and values. */
    static final int OVERHEAD_BYTES = 1 << 10;

    final List<ByteString> keys;
    final long bytes;
    final boolean isTransaction;
    final boolean isReadOnly;

    /** Runs on the event loop. */
    final BiConsumer<SessionPool.Session, Consumer<R>> execution;

    /** Fails only with a {@link StoreException}. Its callbacks must not block. */
    final CompletableFuture<R> result = new CompletableFuture<>();

    final long submittedNanos = System.nanoTime();

    /** Whether the program has left too many earlier results waiting for their callbacks. */
    BooleanSupplier isHeldBack = () -> false;

    boolean isSent;

    Call(
            List<ByteString> keys,
            long bytes,
            boolean isTransaction,
            boolean isReadOnly,
            BiConsumer<SessionPool.Session, Consumer<R>> execution) {
        this.keys = keys;
        this.bytes = bytes + (long) OVERHEAD_BYTES * keys.size();
        this.isTransaction = isTransaction;
        this.isReadOnly = isReadOnly;
        this.execution = execution;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.multiraft.client.KeyValueStore;
import io.multiraft.client.StoreException;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/** The client library as the command line uses it: its failures become messages of the catalogue. */
public record BlockingKvClient(KeyValueStore store) implements AutoCloseable {

    /** Like {@link #open(Supplier)}, with a single session. */
    public static BlockingKvClient open(KvClient client, Duration timeout) {
        return open(() -> KeyValueStore.open(() -> client, 1, timeout));
    }

    /**
     * Opens the {@code store}.
     *
     * @throws CannotRunException if the client's code fails
     */
    public static BlockingKvClient open(Supplier<KeyValueStore> store) {
        try {
            return new BlockingKvClient(store.get());
        } catch (StoreException e) {
            throw clientFailure(e.getCause());
        }
    }

    /** Executes a command, and {@linkplain #await awaits} its result. */
    public KvResult execute(Operation operation, ByteString key, ByteString value) {
        return await(store.execute(KvCommands.command(operation, key, value)));
    }

    /**
     * Waits for a result of {@link KeyValueStore#execute}. If there is none in time, returns {@link KvResult.GaveUp}.
     *
     * @throws CannotRunException if the client's code fails
     */
    public static KvResult await(Future<KvResult> result) {
        return await(result, KvResult.GaveUp::new);
    }

    /** Like {@link #await(Future)}. {@code noResult} gets the reason why there is no result. */
    public static <R> R await(Future<R> result, Function<String, R> noResult) {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return noResult.apply(Text.format("cluster.interrupted"));
        } catch (ExecutionException e) {
            Throwable thrownByClient = e.getCause().getCause();
            if (thrownByClient != null) {
                throw clientFailure(thrownByClient);
            }
            return noResult.apply(Text.format("cluster.no-result-of-client"));
        }
    }

    private static CannotRunException clientFailure(Throwable cause) {
        return new CannotRunException(
                Text.format("cluster.client-failed", cause, CodeUnderTest.place(List.of(cause.getStackTrace()))),
                cause);
    }

    @Override
    public void close() {
        store.close();
    }
}

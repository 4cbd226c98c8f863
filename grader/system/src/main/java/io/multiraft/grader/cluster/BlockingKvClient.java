// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A blocking client of the key-value store, for the command line. It executes one operation at a time. */
public record BlockingKvClient(ClientHost<KvClient> clients, Duration timeout) implements AutoCloseable {
    /** The client should give up by itself at the timeout. If it does not, the wait ends this much later. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    /**
     * Starts {@code client}, and returns a blocking client that uses it.
     *
     * @param timeout time limit for each command; the client must have been created with the same one
     * @throws CannotRunException if the client's code fails
     */
    public static BlockingKvClient open(KvClient client, Duration timeout) {
        Address name = new Address("client-" + ProcessHandle.current().pid());
        try {
            return new BlockingKvClient(ClientHost.open(name, List.of(client)), timeout);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (CompletionException e) {
            throw clientFailure(e);
        }
    }

    /**
     * Executes a command. If there is no result in time, returns {@link KvResult.GaveUp}.
     *
     * @throws CannotRunException if the client's code fails
     */
    public KvResult execute(Operation operation, ByteString key, ByteString value) {
        KvCommand command = KvCommands.command(operation, key, value);
        try {
            return clients.<KvResult>call(0, (client, onResult) -> client.execute(command, onResult))
                    .get(timeout.plus(GRACE_PERIOD).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return new KvResult.GaveUp(Text.format("cluster.no-result-of-client"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new KvResult.GaveUp(Text.format("cluster.interrupted"));
        } catch (ExecutionException e) {
            throw clientFailure(e);
        }
    }

    /** {@code failure} comes from a future of the host, which wraps what the client's code has thrown. */
    private static CannotRunException clientFailure(Exception failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause().getCause(), failure.getCause());
        return new CannotRunException(
                Text.format("cluster.client-failed", cause, CodeUnderTest.place(List.of(cause.getStackTrace()))),
                failure);
    }

    @Override
    public void close() {
        clients.close();
    }
}

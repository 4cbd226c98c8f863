// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.lab2.campaign.KvCaller;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A client of a {@link KvCluster} or {@link ShardCluster}; it executes one command at a time. All commands and results
 * are part of the history. In a sharded store, all writes of a run must have different values, because the oracles
 * recognise a write by its value.
 */
public final class StoreClient {
    /** Longer than the 10 s after which a client under test gives up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(11);

    private final SystemUnderTest cluster;
    private final KvHistoryChecker historyChecker;
    private final int number;
    private final Address address;
    private final KvCaller caller;
    private final Function<ByteString, Text> keyDescription;

    /**
     * Creates a client.
     *
     * @param caller executes the commands
     * @param keyDescription describes a key in messages, without an article
     */
    StoreClient(
            SystemUnderTest cluster,
            KvHistoryChecker historyChecker,
            int number,
            Address address,
            KvCaller caller,
            Function<ByteString, Text> keyDescription) {
        this.cluster = cluster;
        this.historyChecker = historyChecker;
        this.number = number;
        this.address = address;
        this.caller = caller;
        this.keyDescription = keyDescription;
    }

    /** The address of this client. */
    public Address address() {
        return address;
    }

    /** Submits a command without waiting for its result. */
    public PendingResult<KvResult> submit(KvCommand command) {
        PendingResult<KvResult> pending = new PendingResult<>();
        int operation = historyChecker.recordCall(number, command, cluster.simulation.nowMicros());
        caller.execute(command, result -> {
            historyChecker.recordReturn(operation, result, cluster.simulation.nowMicros());
            pending.complete(result);
        });
        return pending;
    }

    /** Whether the client has reported a result, and that result is not {@link KvResult.GaveUp}. */
    public static boolean isExecuted(PendingResult<KvResult> pending) {
        return pending.isDone() && !(pending.result().get() instanceof KvResult.GaveUp);
    }

    /** Executes a command and returns its result; the run fails if the client gives up. */
    public KvResult execute(KvCommand command) {
        PendingResult<KvResult> pending = submit(command);
        long startMicros = cluster.simulation.nowMicros();
        cluster.await(TIMEOUT, pending::isDone);
        long waitedMillis = (cluster.simulation.nowMicros() - startMicros) / 1_000;
        cluster.require(isExecuted(pending), Property.LIVENESS, () -> {
            Text key = keyDescription.apply(command.getKey());
            return Text.sentences(
                    Text.of("kv.no-result", address, command.getOperation(), key, waitedMillis),
                    pending.isDone() ? Text.of("kv.ended-as", pending.text()) : Text.EMPTY);
        });
        return pending.result().orElseThrow();
    }

    /** Stores a value. */
    public void put(String key, String value) {
        execute(KvCommands.command(Operation.PUT, key, value));
    }

    /** Appends to a value. */
    public void append(String key, String value) {
        execute(KvCommands.command(Operation.APPEND, key, value));
    }

    /** Deletes a key; false if it did not exist. */
    public boolean delete(String key) {
        return execute(KvCommands.command(Operation.DELETE, key, "")) instanceof KvResult.Done;
    }

    /** Reads a value; empty if the key does not exist. */
    public Optional<String> get(String key) {
        return execute(KvCommands.command(Operation.GET, key, "")) instanceof KvResult.Found found
                ? Optional.of(found.value().toStringUtf8())
                : Optional.empty();
    }

    /**
     * Reads {@code key} and fails the run unless its value is {@code value}, which is null if the key must not exist.
     */
    public void expectValue(String key, String value, Property property, Text why) {
        String found = get(key).orElse(null);
        cluster.require(Objects.equals(found, value), property, () -> {
            Text subject = keyDescription.apply(ByteString.copyFromUtf8(key));
            return Text.of("kv.wrong-value", subject, describeValue(value), why, describeValue(found));
        });
    }

    /** Like the method above, with words that are not in the catalogue. */
    public void expectValue(String key, String value, Property property, String why) {
        expectValue(key, value, property, Text.verbatim(why));
    }

    private static Text describeValue(String value) {
        if (value == null) {
            return Text.of("kv.no-value");
        }
        return value.length() <= 80
                ? Text.of("kv.value", value)
                : Text.of("kv.long-value", value.length(), ValueExcerpt.of(value, 80));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Wraps the store that a shard server uses to execute commands. It records each command, and what the bucket contained
 * before the command.
 */
final class StoreProbe extends StoreWrapper {

    /**
     * A command that the store has executed.
     *
     * @param before what the bucket contained before the command
     * @param missedByScan a key of the bucket that a scan of the whole bucket does not return after the command
     * @param reply the encoded reply of the store
     * @param isRecorded whether the result is recorded in the client's session
     */
    record Execution(
            KvCommand command,
            SortedMap<String, String> before,
            Optional<String> missedByScan,
            ByteString reply,
            boolean isRecorded) {}

    private final Function<String, Collection<String>> keysOfSameBucket;
    private final Set<String> readKeys;
    private final Consumer<Runnable> uncounted;
    private final List<Execution> executions = new ArrayList<>();
    private BiConsumer<KvCommand, StateReader> inspection = (command, bucket) -> {};
    private boolean wasCalled;

    /**
     * Wraps {@code store}.
     *
     * @param keysOfSameBucket returns all keys that clients use in the bucket of a key
     * @param readKeys receives the keys of all Gets that the store executes
     * @param uncounted runs the reads of this class, so that they do not count as work of the server
     */
    StoreProbe(
            Application<KvCommand> store,
            Function<String, Collection<String>> keysOfSameBucket,
            Set<String> readKeys,
            Consumer<Runnable> uncounted) {
        super(store);
        this.keysOfSameBucket = keysOfSameBucket;
        this.readKeys = readKeys;
        this.uncounted = uncounted;
    }

    /** From now on, {@code check} gets each command, and its bucket after the execution. */
    void inspectWith(BiConsumer<KvCommand, StateReader> check) {
        inspection = check;
    }

    /** The given code calls {@link #stateReplaced} before each command, even one that does not return. */
    boolean wasCalled() {
        return wasCalled;
    }

    /** All executions since the previous call of this method. */
    List<Execution> takeExecutions() {
        List<Execution> taken = List.copyOf(executions);
        executions.clear();
        return taken;
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        SortedMap<String, String> before = new TreeMap<>();
        Collection<String> keys = keysOfSameBucket.apply(BucketData.textOf(command.getKey()));
        uncounted.accept(() -> {
            for (String key : keys) {
                KvReply reply = get(BucketData.bytesOf(key), state);
                if (reply.getError() == ErrorCode.OK) {
                    before.put(key, BucketData.textOf(reply.getValue()));
                }
            }
        });
        recordRead(command);
        ExecutionResult result = super.execute(command, state);
        uncounted.accept(() -> CallRecorder.outsideOfEvents(() -> inspection.accept(command, state)));
        SortedSet<String> missedByScan = new TreeSet<>();
        uncounted.accept(() -> missedByScan.addAll(CallRecorder.inspect(() -> missedByScan(keys, state))));
        executions.add(
                new Execution(command, before, missedByScan.stream().findFirst(), result.reply(), result.isRecorded()));
        return result;
    }

    /** Those of {@code keys} that {@code get} finds in the bucket, but a scan does not. */
    private static Set<String> missedByScan(Collection<String> keys, StateReader bucket) {
        Set<String> missed = new HashSet<>(keys);
        missed.removeIf(key -> bucket.get(BucketData.bytesOf(key)).isEmpty());
        if (missed.isEmpty()) {
            return missed;
        }
        try (Cursor records = bucket.scan(ByteString.EMPTY, ByteString.EMPTY)) {
            while (records.hasNext()) {
                missed.remove(BucketData.textOf(records.next().key()));
            }
            return missed;
        } catch (UnsupportedOperationException e) {
            return Set.of(); // the store of lab 2 does not scan, so a server need not offer it
        }
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        recordRead(command);
        return super.read(command, state);
    }

    /** Rule 2C.6 lets a store reload its values here, and the given code calls this before each command. */
    @Override
    public void stateReplaced(StateReader state) {
        wasCalled = true;
        uncounted.accept(() -> super.stateReplaced(state));
    }

    private void recordRead(KvCommand command) {
        if (command.getOperation() == Operation.GET) {
            readKeys.add(BucketData.textOf(command.getKey()));
        }
    }
}

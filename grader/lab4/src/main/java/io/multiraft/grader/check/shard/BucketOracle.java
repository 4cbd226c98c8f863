// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static io.multiraft.grader.check.Property.DETERMINISM;
import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.HandoverMessages.COMMAND_METHOD;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.lab4.harness.ExecutedWrite;
import io.multiraft.grader.lab4.harness.ExecutedWrite.StoredValue;
import io.multiraft.grader.lab4.harness.TrackedKeys;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks that no write is lost, repeated, or executed by the wrong group while buckets move. The oracle sees every
 * write that a server executes, and the values that were stored just before the write.
 *
 * <p>The first server that applies an entry represents its group. A group sends a bucket to the new owner only after
 * one of its servers has applied all writes to the bucket. The oracle therefore sees the writes of all groups to a
 * bucket in a single order. Each write must take effect once, in the group that owns the bucket, and must find the data
 * that the earlier writes have left. Only this group, or one to which it has sent the bucket, may acknowledge the
 * write.
 *
 * <p>All writes in a run must have different values.
 */
public final class BucketOracle implements Observer {

    /**
     * A write that took effect.
     *
     * @param server the first server of the group that applied the write
     * @param index index of the write in the group's log
     * @param configVersion a version in which the group owned the bucket; 0 until the ownership has been checked
     */
    private record AppliedWrite(long gid, SimNode server, long index, long configVersion) {
        Text text() {
            return Text.of("shard.applied-write", gid, server, index);
        }
    }

    /** The writes to a bucket so far. */
    private static final class BucketHistory {
        private Optional<AppliedWrite> lastWrite = Optional.empty();
        private final Map<ByteString, StoredValue> content = new HashMap<>();
        private final Map<ByteString, AppliedWrite> lastWriteByKey = new HashMap<>();
        /** By gid: the version of the latest handover for which a server of this group has sent a chunk. */
        private final Map<Long, Long> sentVersionByGroup = new HashMap<>();

        /** The last write, unless group {@code gid} has executed it. */
        Optional<AppliedWrite> lastWriteOutside(long gid) {
            return lastWrite.filter(last -> last.gid() != gid);
        }
    }

    /** One of the writes that a server executed when it applied an entry; empty if it executed no more. */
    private record EntryResult(SimNode server, Optional<ExecutedWrite> execution) {

        /** Ignores keys that only one result contains, because the number of tracked keys grows during a run. */
        boolean agreesWith(EntryResult other) {
            if (execution.isEmpty() || other.execution.isEmpty()) {
                return execution.isEmpty() && other.execution.isEmpty();
            }
            ExecutedWrite here = execution.get();
            ExecutedWrite there = other.execution.get();
            return here.command().equals(there.command())
                    && here.after().equals(there.after())
                    && here.before().entrySet().stream()
                            .allMatch(each -> there.before()
                                    .getOrDefault(each.getKey(), each.getValue())
                                    .equals(each.getValue()));
        }
    }

    /** An entry that a server applies, and the writes that it has executed for it. A service may batch commands. */
    private record AppliedEntry(SimNode server, long index, List<ExecutedWrite> executions) {
        EntryResult resultAt(int position) {
            return new EntryResult(server, executions.stream().skip(position).findFirst());
        }
    }

    private record WrittenValue(ByteString key, ByteString value) {
        static WrittenValue of(KvCommand command) {
            return new WrittenValue(command.getKey(), command.getValue());
        }
    }

    private record CommandId(long clientId, long sequence) {}

    private final KnownConfigs configs;
    private final TrackedKeys keys;
    private final Function<Address, Optional<Long>> groupOf;
    private final Map<Integer, BucketHistory> buckets = new TreeMap<>();

    /** By gid and index: the result of the first server that applied the entry. */
    private final Map<Long, Map<Long, AppliedEntry>> firstResults = new HashMap<>();

    private final Map<Address, AppliedEntry> currentEntries = new HashMap<>();
    private final Map<WrittenValue, AppliedWrite> writes = new HashMap<>();

    /** The ids and numbers with which each write has reached a server. */
    private final SetMultimap<WrittenValue, CommandId> idsOfWrites = HashMultimap.create();

    private long handovers;

    /**
     * Creates an oracle.
     *
     * @param groupOf returns the gid of a server's group; empty for other nodes
     */
    public BucketOracle(KnownConfigs configs, TrackedKeys keys, Function<Address, Optional<Long>> groupOf) {
        this.configs = configs;
        this.keys = keys;
        this.groupOf = groupOf;
    }

    /** How often two consecutive writes to a bucket were executed by different groups. */
    public long handovers() {
        return handovers;
    }

    /** The gid of the group in which the write of {@code value} to {@code key} took effect; empty if it did not. */
    public Optional<Long> groupThatWrote(ByteString key, ByteString value) {
        return Optional.ofNullable(writes.get(new WrittenValue(key, value))).map(AppliedWrite::gid);
    }

    // ---- observed events ------------------------------------------------------------------------------------------

    @Override
    public void onBoot(SimNode node) {
        currentEntries.remove(node.address());
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Applied applied) {
            groupOf.apply(node.address()).ifPresent(gid -> {
                finishEntry(node, gid);
                currentEntries.put(node.address(), new AppliedEntry(node, applied.index(), new ArrayList<>()));
            });
        } else if (effect instanceof NodeEffect.Report report && report.detail() instanceof ExecutedWrite write) {
            groupOf.apply(node.address()).ifPresent(gid -> recordExecution(node, gid, write));
        }
    }

    /**
     * Checks replies to clients, and records which chunks are sent. Once a group has sent a chunk of a bucket, it must
     * not write to this bucket until it owns the bucket again.
     */
    @Override
    public void onSend(Message message) {
        HandoverMessages.validChunkIn(message).ifPresent(chunk -> recordSentChunk(message.from(), chunk));
        if (message.method().equals(COMMAND_METHOD) && message.isReply()) {
            groupOf.apply(message.from()).ifPresent(gid -> checkReply(message, gid));
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.method().equals(COMMAND_METHOD) && !message.isReply()) {
            ShardRequest request = message.parse(ShardRequest.parser());
            if (hasUniqueValue(request.getCommand())) {
                idsOfWrites.put(
                        WrittenValue.of(request.getCommand()),
                        new CommandId(request.getClientId(), request.getSequence()));
            }
        }
    }

    /** Whether the attempts of a write have had one id and one positive number, which no other write has had. */
    private boolean isNumberedCorrectly(KvCommand command) {
        Set<CommandId> ids = idsOfWrites.get(WrittenValue.of(command));
        return ids.size() <= 1
                && ids.stream()
                        .allMatch(id -> id.sequence() > 0 && Collections.frequency(idsOfWrites.values(), id) == 1);
    }

    /**
     * Checks the reply OK to a write. A group may acknowledge a write that it has executed, or a duplicate that it
     * knows from a received session.
     */
    private void checkReply(Message reply, long gid) {
        KvCommand command = reply.request().parse(ShardRequest.parser()).getCommand();
        if (!hasUniqueValue(command) || reply.parse(KvReply.parser()).getError() != ErrorCode.OK) {
            return;
        }
        int bucketId = keys.bucketOf(command.getKey());
        AppliedWrite write = requireExecuted(
                command,
                () -> Text.of("shard.ok-without-execution", reply.from(), describe(command), gid)
                        .breaking(
                                !isNumberedCorrectly(command)
                                        ? "4A.10"
                                        : configs.ownerOf(bucketId) == gid ? "4A.8" : "4A.5"));
        require(
                write.gid() == gid
                        || buckets.get(bucketId).sentVersionByGroup.getOrDefault(write.gid(), 0L)
                                > write.configVersion(),
                SINGLE_OWNER,
                HANDOVER,
                () -> Text.of(
                        "shard.acknowledged-by-other-group",
                        reply.from(),
                        gid,
                        describe(command),
                        write.text(),
                        bucketId,
                        configs.describeOwners(bucketId, write.configVersion())));
    }

    /** Checks the result that a client under test reports. It may report Done without having received OK. */
    public void checkResult(Address client, KvCommand command, KvResult result) {
        if (result instanceof KvResult.Done && hasUniqueValue(command)) {
            requireExecuted(command, () -> Text.of("shard.done-without-execution", client, describe(command)));
        }
    }

    private AppliedWrite requireExecuted(KvCommand command, Supplier<Text> facts) {
        AppliedWrite write = writes.get(WrittenValue.of(command));
        require(write != null, LINEARIZABILITY, EXACTLY_ONCE, facts);
        return write;
    }

    private static boolean hasUniqueValue(KvCommand command) {
        return (command.getOperation() == Operation.PUT || command.getOperation() == Operation.APPEND)
                && !command.getValue().isEmpty();
    }

    private void recordSentChunk(Address server, Chunk chunk) {
        groupOf.apply(server)
                .ifPresent(gid -> buckets.computeIfAbsent(chunk.getBucket(), key -> new BucketHistory())
                        .sentVersionByGroup
                        .merge(gid, chunk.getVersion(), Math::max));
    }

    private void recordExecution(SimNode node, long gid, ExecutedWrite execution) {
        AppliedEntry entry = currentEntries.get(node.address());
        require(
                entry != null,
                PROTOCOL,
                () -> Text.of("shard.executed-outside-log", node, describe(execution.command())));
        entry.executions().add(execution);
        if (isFirst(gid, entry)) {
            checkWrite(new AppliedWrite(gid, node, entry.index(), 0), execution);
        } else {
            compareWithFirst(gid, entry, entry.executions().size() - 1);
        }
    }

    /** Checks that the server has omitted no write of its current entry. */
    private void finishEntry(SimNode node, long gid) {
        AppliedEntry entry = currentEntries.get(node.address());
        if (entry != null && !isFirst(gid, entry)) {
            compareWithFirst(gid, entry, entry.executions().size());
        }
    }

    @SuppressWarnings("ReferenceEquality") // a server that restarts applies an equal entry again
    private boolean isFirst(long gid, AppliedEntry entry) {
        return firstResults.computeIfAbsent(gid, key -> new HashMap<>()).computeIfAbsent(entry.index(), index -> entry)
                == entry;
    }

    /** Checks that a server executes the same write at this position of an entry as the first server that applied it. */
    private void compareWithFirst(long gid, AppliedEntry entry, int position) {
        EntryResult first = firstResults.get(gid).get(entry.index()).resultAt(position);
        EntryResult result = entry.resultAt(position);
        if (!first.agreesWith(result)) {
            throw new Violation(
                    DETERMINISM,
                    SINGLE_OWNER,
                    first.server().equals(entry.server())
                            ? Text.of(
                                    "shard.differs-after-restart",
                                    entry.server(),
                                    entry.index(),
                                    describe(first),
                                    describe(result))
                            : Text.of("shard.servers-differ", gid, entry.index(), describe(first), describe(result)));
        }
    }

    private static Text describe(EntryResult result) {
        return result.execution()
                .map(write -> Text.of(
                        "shard.executed-and-found",
                        result.server(),
                        describe(write.command()),
                        describe(write.before())))
                .orElse(Text.of("shard.executed-nothing", result.server()));
    }

    // ---- checks of a write ------------------------------------------------------------------------------------------

    private void checkWrite(AppliedWrite write, ExecutedWrite execution) {
        KvCommand command = execution.command();
        int bucketId = keys.bucketOf(command.getKey());
        BucketHistory bucket = buckets.computeIfAbsent(bucketId, key -> new BucketHistory());
        checkTakesEffectOnce(write, bucketId, command);
        AppliedWrite ownedWrite = checkOwnership(write, bucketId, bucket, command);
        checkContent(ownedWrite, bucketId, bucket, execution);
        if (hasUniqueValue(command)) {
            writes.put(WrittenValue.of(command), ownedWrite);
        }
        bucket.lastWrite = Optional.of(ownedWrite);
        bucket.content.put(command.getKey(), execution.after());
        bucket.lastWriteByKey.put(command.getKey(), ownedWrite);
    }

    private void checkTakesEffectOnce(AppliedWrite write, int bucketId, KvCommand command) {
        AppliedWrite earlier = writes.get(WrittenValue.of(command));
        if (earlier != null) {
            Text owners = configs.describeOwners(bucketId, configs.latestVersion());
            boolean hasMoved =
                    buckets.get(bucketId).sentVersionByGroup.getOrDefault(earlier.gid(), 0L) > earlier.configVersion();
            Text facts = Text.of("shard.executed-twice", describe(command), earlier.text(), write.text(), owners)
                    .breaking(!isNumberedCorrectly(command) ? "4A.10" : hasMoved ? "4B.8" : "4A.7");
            throw new Violation(EXACTLY_ONCE, LINEARIZABILITY, facts);
        }
    }

    /** Checks that the group owned the bucket. Returns {@code write} with a version in which it did. */
    private AppliedWrite checkOwnership(AppliedWrite write, int bucketId, BucketHistory bucket, KvCommand command) {
        long lastVersion = bucket.lastWrite.map(AppliedWrite::configVersion).orElse(0L);
        long sentVersion = bucket.sentVersionByGroup.getOrDefault(write.gid(), 0L);
        boolean isSameOwnership = bucket.lastWrite.isPresent()
                && bucket.lastWrite.get().gid() == write.gid()
                && sentVersion <= lastVersion;
        Optional<Long> version = isSameOwnership
                ? Optional.of(lastVersion)
                : configs.firstVersionWithOwner(Math.max(lastVersion, sentVersion), bucketId, write.gid());
        if (version.isEmpty()) {
            long since = Math.max(1, Math.max(lastVersion, sentVersion));
            throw new Violation(
                    SINGLE_OWNER,
                    LINEARIZABILITY,
                    Text.sentences(
                            Text.of("shard.executed-by-other-group", write.text(), describe(command), bucketId, since)
                                    .breaking(
                                            configs.firstVersionWithOwner(0, bucketId, write.gid())
                                                            .isPresent()
                                                    ? "4A.4"
                                                    : "4A.5"),
                            explainLostOwnership(write, bucket, sentVersion),
                            configs.describeOwners(bucketId, since)));
        }
        handovers += bucket.lastWriteOutside(write.gid()).isPresent() ? 1 : 0;
        return new AppliedWrite(write.gid(), write.server(), write.index(), version.get());
    }

    private static Text explainLostOwnership(AppliedWrite write, BucketHistory bucket, long sentVersion) {
        return bucket.lastWriteOutside(write.gid())
                .map(last -> Text.of("shard.written-elsewhere", last.text(), last.configVersion()))
                .orElse(sentVersion > 0 ? Text.of("shard.chunk-already-sent", sentVersion) : Text.EMPTY);
    }

    private void checkContent(AppliedWrite write, int bucketId, BucketHistory bucket, ExecutedWrite execution) {
        execution.before().forEach((key, found) -> {
            StoredValue expected = bucket.content.getOrDefault(key, StoredValue.ABSENT);
            if (expected.equals(found)) {
                return;
            }
            Text why = Optional.ofNullable(bucket.lastWriteByKey.get(key))
                    .map(last -> Text.of("shard.after-last-write", last.text()))
                    .orElse(Text.of("shard.never-written"));
            Text facts = Text.sentences(
                    Text.of(
                                    "shard.wrong-value",
                                    text(key),
                                    bucketId,
                                    write.text(),
                                    found.text(),
                                    expected.text(),
                                    why,
                                    found.equals(StoredValue.ABSENT))
                            .breaking(isValueOfOtherBucket(found, bucketId) ? "4A.1" : "general.linearizable"),
                    bucket.lastWriteOutside(write.gid())
                            .map(last -> Text.of("shard.previous-write", last.text()))
                            .orElse(Text.EMPTY),
                    configs.describeOwners(bucketId, write.configVersion()));
            throw configs.latestVersion() <= 1
                    ? new Violation(LINEARIZABILITY, facts)
                    : new Violation(HANDOVER, LINEARIZABILITY, facts);
        });
    }

    private boolean isValueOfOtherBucket(StoredValue value, int bucketId) {
        return value.size() > 0
                && buckets.entrySet().stream()
                        .anyMatch(other -> other.getKey() != bucketId
                                && other.getValue().content.containsValue(value));
    }

    // ---- text of violations -----------------------------------------------------------------------------------------

    private static Text describe(KvCommand command) {
        return command.getOperation() == Operation.DELETE
                ? Text.of("shard.command", command.getOperation(), text(command.getKey()))
                : Text.of("shard.write", command.getOperation(), text(command.getKey()), text(command.getValue()));
    }

    private static Text describe(Map<ByteString, StoredValue> contents) {
        return Text.list(contents.entrySet().stream()
                .map(each -> Text.of(
                        "shard.record", text(each.getKey()), each.getValue().text()))
                .toList());
    }

    private static Text text(ByteString bytes) {
        return bytes.isValidUtf8()
                ? Text.verbatim('"' + ValueExcerpt.of(bytes.toStringUtf8(), 24) + '"')
                : Text.of("shard.bytes", bytes.size());
    }
}

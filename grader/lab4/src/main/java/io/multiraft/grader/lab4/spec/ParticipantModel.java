// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.common.collect.Iterables;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnOperation.Kind;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Compares what each bucket replies and stores with what the handout demands of a participant. */
final class ParticipantModel {
    /**
     * What a bucket has promised to an attempt.
     *
     * @param writes the new value of each written key; an empty Optional for a deletion
     * @param incarnation that of the server which has made the promise
     */
    private record Promise(
            List<TxnOperation> operations, Map<ByteString, Optional<ByteString>> writes, long incarnation) {}

    private final ScriptedBuckets buckets;
    private final TxnProfile profile;
    private final BiConsumer<Property, Text> onMistake;

    /** By bucket and attempt. */
    private final Table<Integer, Long, Promise> promises = TreeBasedTable.create();

    /** The attempts whose primary must still know that they have committed. */
    private final Set<Long> committed = new HashSet<>();

    /** {@code onMistake} gets each mistake, with the property that it can lead to. */
    ParticipantModel(ScriptedBuckets buckets, TxnProfile profile, BiConsumer<Property, Text> onMistake) {
        this.buckets = buckets;
        this.profile = profile;
        this.onMistake = onMistake;
    }

    /**
     * Is called before {@code bucket} executes {@code command}. The result must be called afterwards, with the reply.
     */
    Consumer<KvReply> observe(int bucket, KvCommand command) {
        Execution execution = new Execution(bucket, command);
        return execution::check;
    }

    static boolean writes(TxnOperation operation) {
        return operation.getKind() != Kind.GET && operation.getKind() != Kind.EXPECT;
    }

    /** One command, and what its bucket contained before it. */
    private final class Execution {
        private final int bucket;
        private final Address server;
        private final KvCommand command;
        private final Map<ByteString, ByteString> valuesBefore = buckets.values();
        private final List<ByteString> lockedKeys;
        private final Text name;

        Execution(int bucket, KvCommand command) {
            this.bucket = bucket;
            this.server = ScriptedBuckets.addressOf(bucket);
            this.command = command;
            this.lockedKeys = buckets.readLeftovers(bucket).getLockedKeysList();
            this.name = Text.verbatim(TxnCommands.requestIn(command)
                    .map(buckets::nameOf)
                    .orElse(command.getOperation().name()));
        }

        void check(KvReply reply) {
            Optional<TxnRequest> request = TxnCommands.requestIn(command);
            if (request.isPresent()) {
                check(request.get(), TxnCommands.replyIn(reply));
            } else if (reply.getError() != ErrorCode.TIMEOUT) {
                Kind kind = Kind.valueOf(command.getOperation().name());
                checkLocks(TxnMessages.run(Transaction.EMPTY
                        .with(kind, command.getKey(), Optional.empty())
                        .operations()));
            }
        }

        private void check(TxnRequest request, TxnReply reply) {
            switch (request.getType()) {
                case RUN, PREPARE -> {
                    if (reply.getStatus() == Status.LOCKED) {
                        checkRefusal(request);
                    } else {
                        checkLocks(request);
                        checkOperations(request, reply);
                    }
                }
                case DECIDE -> checkDecision(request, reply.getStatus());
                case FINISH -> checkEnd(request.getId(), request.getCommit());
                case FORGET -> committed.remove(request.getId());
                case OTHER, UNRECOGNIZED -> {}
            }
        }

        /**
         * Reports a request that conflicts with the locks of another transaction. Readers may share a key in other
         * protocols, so only a write makes a conflict.
         */
        private void checkLocks(TxnRequest request) {
            promises.row(bucket)
                    .forEach((holder, promise) -> request.getOperationsList().stream()
                            .filter(own -> holder != request.getId()
                                    && promise.operations().stream()
                                            .anyMatch(other -> other.getKey().equals(own.getKey())
                                                    && (writes(own) || writes(other))))
                            .findFirst()
                            .map(TxnOperation::getKey)
                            .ifPresent(key -> report(Text.of(
                                            "txn.mistake.passes-lock",
                                            server,
                                            name,
                                            TxnText.key(key),
                                            buckets.nameOf(holder))
                                    .breaking(orRestart(lockedKeys.contains(key) ? "4F.3" : "4F.2", promise)))));
        }

        /** {@code rule}, unless the server may have forgotten its {@code promise} in a restart. */
        private String orRestart(String rule, Promise promise) {
            return promise.incarnation() == buckets.simulation.node(server).incarnation() ? rule : "4F.7";
        }

        private void checkRefusal(TxnRequest request) {
            List<ByteString> keys = request.getOperationsList().stream()
                    .map(TxnOperation::getKey)
                    .toList();
            if (promises.row(bucket).values().stream()
                    .flatMap(promise -> promise.operations().stream())
                    .noneMatch(locked -> keys.contains(locked.getKey()))) {
                onMistake.accept(
                        Property.LIVENESS,
                        Text.of("txn.mistake.needless-lock", server, name)
                                .breaking(Collections.disjoint(keys, lockedKeys) ? "4F.4" : "4F.6"));
            }
        }

        private void checkOperations(TxnRequest request, TxnReply reply) {
            Map<ByteString, Optional<ByteString>> writes = new LinkedHashMap<>();
            List<Optional<ByteString>> reads = new ArrayList<>();
            List<Integer> failedConditions = new ArrayList<>();
            for (TxnOperation operation : request.getOperationsList()) {
                ByteString key = operation.getKey();
                Optional<ByteString> value = writes.getOrDefault(key, valueBefore(key));
                switch (operation.getKind()) {
                    case GET -> reads.add(value);
                    case PUT -> writes.put(key, Optional.of(operation.getValue()));
                    case APPEND ->
                        writes.put(
                                key, Optional.of(value.orElse(ByteString.EMPTY).concat(operation.getValue())));
                    case DELETE -> writes.put(key, Optional.empty());
                    case EXPECT -> {
                        if (!value.equals(TxnMessages.valueOf(operation))) {
                            failedConditions.add(operation.getPosition());
                        }
                    }
                    case UNRECOGNIZED -> {}
                }
            }
            checkReply(reply, reads, failedConditions);

            boolean isOk = reply.getStatus() == Status.OK;
            if (request.getType() == TxnRequest.Type.RUN) {
                checkValues(isOk ? writes : Map.of(), isOk ? "4E.1" : "4E.3");
                return;
            }
            checkValues(Map.of(), "4F.8");
            if (isOk) {
                promises.put(
                        bucket,
                        request.getId(),
                        new Promise(
                                request.getOperationsList(),
                                writes,
                                buckets.simulation.node(server).incarnation()));
            }
        }

        private void checkReply(TxnReply reply, List<Optional<ByteString>> reads, List<Integer> failedConditions) {
            List<Optional<ByteString>> returned = CoordinatorModel.valuesIn(List.of(reply));
            if (reply.getStatus() == Status.CONDITION_FAILED && !failedConditions.contains(reply.getPosition())) {
                report(Text.of("txn.mistake.condition-holds", server, name, reply.getPosition()));
            } else if (reply.getStatus() == Status.OK && !failedConditions.isEmpty()) {
                report(Text.of("txn.mistake.condition-ignored", server, name, failedConditions.get(0)));
            } else if (reply.getStatus() == Status.OK && !returned.equals(reads)) {
                report(wrongReply(describe(returned), describe(reads))
                        .breaking(returned.size() == reads.size() ? "4E.1" : "4E.5"));
            }
        }

        private static Text describe(List<Optional<ByteString>> values) {
            return Text.concat(
                    "[", Text.list(values.stream().map(TxnText::value).toList()), "]");
        }

        private Text wrongReply(Object actual, Object expected) {
            return Text.of("txn.mistake.wrong-reply", server, name, actual, expected);
        }

        private void checkDecision(TxnRequest request, Status reply) {
            long id = request.getId();
            boolean commits = committed.contains(id) || (promises.contains(bucket, id) && request.getCommit());
            Status expected = commits ? Status.COMMITTED : Status.ABORTED;
            if (reply != expected) {
                Promise promise = promises.get(bucket, id);
                report(wrongReply(reply, expected)
                        .breaking(promise != null ? orRestart("4F.1", promise) : profile.since4G("4G.1", "4F.1")));
            }
            if (commits) {
                committed.add(id);
            }
            // a primary may leave its own writes to a later FINISH
            if (!commits || !buckets.values().equals(valuesBefore) || isApplied(promises.get(bucket, id))) {
                checkEnd(id, commits);
            }
        }

        private boolean isApplied(Promise promise) {
            return promise == null
                    || promise.writes().entrySet().stream()
                            .allMatch(write -> write.getValue().equals(valueBefore(write.getKey())));
        }

        private void checkEnd(long id, boolean commits) {
            Optional<Promise> promise = Optional.ofNullable(promises.remove(bucket, id));
            checkValues(
                    promise.filter(any -> commits).map(Promise::writes).orElse(Map.of()),
                    promise.map(each -> orRestart("4F.1", each)).orElse(profile.since4G("4G.5", "4F.1")));
        }

        /** The command must have stored exactly these {@code writes}, by this {@code rule}. */
        private void checkValues(Map<ByteString, Optional<ByteString>> writes, String rule) {
            for (ByteString key : Iterables.concat(
                    writes.keySet(), valuesBefore.keySet(), buckets.values().keySet())) {
                Optional<ByteString> expected = writes.getOrDefault(key, valueBefore(key));
                if (!buckets.valueOf(key).equals(expected)) {
                    report(Text.of(
                                    "txn.mistake.wrong-value",
                                    server,
                                    name,
                                    TxnText.key(key),
                                    TxnText.value(buckets.valueOf(key)),
                                    TxnText.value(expected))
                            .breaking(rule));
                }
            }
        }

        private Optional<ByteString> valueBefore(ByteString key) {
            return Optional.ofNullable(valuesBefore.get(key));
        }

        private void report(Text mistake) {
            onMistake.accept(Property.LINEARIZABILITY, mistake);
        }
    }
}

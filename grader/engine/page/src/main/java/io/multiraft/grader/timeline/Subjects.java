// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.describe.TxnFacts;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Notes which keys and buckets each event touches, so that a reader can follow one of them through the run. */
final class Subjects {
    private final RunNames names;
    private final Set<ByteString> keys = new LinkedHashSet<>();

    /** The keys that each attempt of a transaction has prepared. Its later requests do not name them. */
    private final SetMultimap<Long, ByteString> preparedKeys = LinkedHashMultimap.create();

    Subjects(RunNames names) {
        this.names = names;
    }

    /** Adds {@code key} to those that a reader can follow, and returns its name. */
    String nameOf(ByteString key) {
        keys.add(key);
        return names.key(key);
    }

    /** All keys so far. */
    List<Timeline.Key> keys() {
        return keys.stream()
                .map(key -> new Timeline.Key(names.key(key), bucketOf(key).orElse(null)))
                .toList();
    }

    private Optional<Integer> bucketOf(ByteString key) {
        return Optional.of(names.bucketCount()).filter(count -> count > 0).map(count -> Key2BucketID.of(key, count));
    }

    /**
     * {@code event} applies log entries with these {@code contents}.
     *
     * @param unchanged says for a key that its write has changed nothing, and whether it was executed
     */
    void addApplied(Event event, List<Message> contents, Function<ByteString, Optional<Description>> unchanged) {
        event.commands.clear();
        for (Message content : contents) {
            add(event, content);
            Message inner = content instanceof GroupCommand group && group.hasClient() ? group.getClient() : content;
            if (inner instanceof KvCommand command && isPlain(command)) {
                event.commands.add(command);
            }
        }
        event.commands.stream()
                .filter(command -> command.getOperation() != Operation.GET)
                .map(KvCommand::getKey)
                .distinct()
                .forEach(key -> {
                    Optional<Description> remark = unchanged.apply(key);
                    remark.ifPresent(words -> event.mark(words.kind(), words.text()));
                    if (remark.filter(words -> words.kind() == MarkKind.IGNORED).isEmpty()) {
                        event.writtenKeys.add(nameOf(key));
                    }
                });
        event.hasNoEffect =
                !contents.isEmpty() && event.commands.size() == contents.size() && event.writtenKeys.isEmpty();
    }

    /** Whether the command is about its key, and no request of a transaction. */
    static boolean isPlain(KvCommand command) {
        return TxnRequestText.requestIn(command).isEmpty();
    }

    /** {@code event} sends, receives or executes {@code content}, which may be any message above Raft. */
    void add(Event event, Message content) {
        switch (content) {
            case KvCommand command ->
                TxnRequestText.requestIn(command)
                        .ifPresentOrElse(
                                request -> addRequest(event, request, bucketOf(command.getKey())),
                                () -> event.keys.add(nameOf(command.getKey())));
            case TxnOperation operation -> event.keys.add(nameOf(operation.getKey()));
            case Chunk chunk -> addChunk(event, chunk);
            default -> addFields(event, content);
        }
    }

    private void addFields(Event event, Message content) {
        FieldDescriptor bucket = content.getDescriptorForType().findFieldByName("bucket");
        if (bucket != null) {
            event.buckets.add((Integer) content.getField(bucket));
        }
        for (Object value : content.getAllFields().values()) {
            for (Object element : value instanceof List<?> list ? list : List.of(value)) {
                if (element instanceof Message inner) {
                    add(event, inner);
                }
            }
        }
    }

    private void addRequest(Event event, TxnRequest request, Optional<Integer> bucket) {
        bucket.ifPresent(event.buckets::add);
        addFields(event, request);
        if (request.getType() == TxnRequest.Type.PREPARE) {
            request.getOperationsList().forEach(operation -> preparedKeys.put(request.getId(), operation.getKey()));
        }
        preparedKeys.get(request.getId()).stream()
                .filter(key -> bucketOf(key).equals(bucket))
                .forEach(key -> event.keys.add(nameOf(key)));
    }

    private void addChunk(Event event, Chunk chunk) {
        event.buckets.add(chunk.getBucket());
        event.hasFirstChunk |= chunk.getCursor().isEmpty();
        for (KeyValue record : chunk.getRecordsList()) {
            if (!TxnFacts.isLockOrRecord(record.getKey())) {
                event.keys.add(nameOf(record.getKey()));
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import static io.multiraft.shard.rpc.BucketStatus.ABSENT;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Inspection;
import io.multiraft.grader.diagnosis.ClientData.Item;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a server shows after an event. Of its status, only the fields that the handout asks for are used.
 *
 * @param buckets without those that are {@code ABSENT}
 * @param data empty if the state is too large, or cannot be read
 */
record ServerView(Address server, long gid, long version, Map<Integer, BucketStatus> buckets, Optional<Data> data) {
    private static final int MAX_RECORDS = 300;
    private static final int MAX_BUCKETS = 64;
    private static final NodeEvent STATUS = new NodeEvent.Request(
            -1, new Address("grader"), ShardKvServiceGrpc.getStatusMethod().getFullMethodName(), ByteString.EMPTY);

    /** The records of the state, the clients' data among them, and the number of sessions, both by bucket. */
    record Data(
            Map<StoredRecord, Optional<Item>> records, SetMultimap<Integer, Item> items, Multiset<Integer> sessions) {
        boolean hasKey(int bucket, ByteString key) {
            return items.get(bucket).stream().anyMatch(item -> item.key().equals(key));
        }

        /** Whether {@code value} occurs anywhere, in whatever layout. */
        boolean contains(ByteString value) {
            byte[] wanted = value.toByteArray();
            return records.keySet().stream()
                    .anyMatch(record -> Bytes.indexOf(record.value().toByteArray(), wanted) >= 0);
        }
    }

    /** Empty if the status has several pages, or if the code throws, as it does while a method is unwritten. */
    static Optional<ServerView> read(SimNode node, long nowMicros, RunFacts run) {
        return Inspection.attempt(() -> {
            for (NodeEffect effect : node.query(STATUS, nowMicros)) {
                if (effect instanceof NodeEffect.Reply reply) {
                    return Optional.of(StatusReply.parseFrom(reply.payload()))
                            .filter(status -> status.getNextBucket() == 0)
                            .map(status -> of(node, status, run));
                }
            }
            return Optional.empty();
        });
    }

    private static ServerView of(SimNode node, StatusReply status, RunFacts run) {
        Map<Integer, BucketStatus> buckets = new TreeMap<>();
        status.getBucketsList().forEach(bucket -> buckets.put(bucket.getBucket(), bucket.getStatus()));
        buckets.values().removeIf(ABSENT::equals);
        Map<StoredRecord, Optional<Item>> known = run.viewOf(node.address())
                .flatMap(ServerView::data)
                .map(Data::records)
                .orElse(Map.of());
        Optional<Data> data = node.objectsUnderTest().stream()
                .filter(object -> object instanceof ShownState && run.configs.bucketCount() <= MAX_BUCKETS)
                .findFirst()
                .flatMap(shown -> readData(((ShownState) shown).state().get(), known, run));
        return new ServerView(
                node.address(), ConfigHistory.gidOf(node.address()), status.getConfigVersion(), buckets, data);
    }

    private static Optional<Data> readData(StateReader state, Map<StoredRecord, Optional<Item>> known, RunFacts run) {
        List<StoredRecord> records = firstRecords(state.scan(ByteString.EMPTY, ByteString.EMPTY));
        if (records.size() == MAX_RECORDS) {
            return Optional.empty();
        }
        Data data = new Data(new HashMap<>(), LinkedHashMultimap.create(), HashMultiset.create());
        for (StoredRecord record : records) {
            Optional<Item> item = known.containsKey(record) ? known.get(record) : run.clientData.recognise(record);
            data.records.put(record, item);
            item.ifPresent(found -> data.items.put(run.configs.bucketOf(found.key()), found));
        }
        for (int bucket = 0; bucket < run.configs.bucketCount(); bucket++) {
            data.sessions.add(
                    bucket,
                    firstRecords(state.sessions(bucket, ByteString.EMPTY)).size());
        }
        return data.sessions.size() < MAX_RECORDS ? Optional.of(data) : Optional.empty();
    }

    private static List<StoredRecord> firstRecords(Cursor records) {
        try (records) {
            return ImmutableList.copyOf(Iterators.limit(records, MAX_RECORDS));
        }
    }

    BucketStatus status(int bucket) {
        return buckets.getOrDefault(bucket, ABSENT);
    }

    List<Integer> bucketsThatAre(BucketStatus status) {
        return buckets.keySet().stream()
                .filter(bucket -> status(bucket) == status)
                .toList();
    }
}

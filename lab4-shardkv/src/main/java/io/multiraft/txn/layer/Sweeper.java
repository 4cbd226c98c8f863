// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TodoException;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Finds the records that stay in the buckets of a leader, and has them recovered. It reads them with Gets, because only
 * the member knows how it stores buckets. An idle group sends nothing: a bucket that was found empty is not read again
 * until a request, a new term or a new configuration may have changed that.
 */
final class Sweeper {
    private static final int UNSEEN_BUCKETS_PER_SWEEP = 200;
    private static final int LISTED_BUCKETS_PER_SWEEP = 1_000;
    private static final int INSPECTED_BUCKETS_PER_EVENT = 200;
    private static final Duration PAUSE_BETWEEN_EVENTS = Duration.ofMillis(10);
    private static final long DELAY_MICROS = TxnCoordinator.RECOVERY_DELAY.toNanos() / 1_000;

    /** A client may prepare one bucket after the other, and must have time for all of them. */
    private static final long MICROS_PER_BUCKET = 50_000;

    private final NodeContext context;
    private final ShardMember member;
    private final int bucketCount;
    private final IntFunction<ByteString> keyIn;
    private final TxnCoordinator coordinator;

    private final Set<Integer> owned = new HashSet<>();
    private final Set<Integer> unseen = new LinkedHashSet<>();
    private final Set<Integer> watched = new TreeSet<>();
    private final Set<Integer> due = new LinkedHashSet<>();

    /** By bucket: when each of its records was first seen or last recovered. */
    private final Map<Integer, Map<TxnRecord, Long>> waitingSince = new HashMap<>();

    /** From this bucket on, {@link #owned} has not been brought up to date yet. */
    private int firstUnlisted;

    private long term;
    private long configVersion;

    Sweeper(
            NodeContext context,
            ShardMember member,
            int bucketCount,
            IntFunction<ByteString> keyIn,
            TxnCoordinator coordinator) {
        this.context = context;
        this.member = member;
        this.bucketCount = bucketCount;
        this.keyIn = keyIn;
        this.coordinator = coordinator;
    }

    /** Includes {@code bucket} in the next sweep. */
    void watch(int bucket) {
        watched.add(bucket);
    }

    void sweep(long currentTerm) {
        long currentVersion = statusFrom(bucketCount).getConfigVersion();
        if (currentTerm != term || currentVersion != configVersion) {
            term = currentTerm;
            configVersion = currentVersion;
            owned.clear();
            firstUnlisted = 0;
        }
        findOwnedBuckets();
        unseen.stream().limit(UNSEEN_BUCKETS_PER_SWEEP).forEach(watched::add);
        watched.forEach(unseen::remove);
        watched.stream().filter(this::mayBeOwned).forEach(due::add);
        watched.clear();
        inspectDueBuckets();
    }

    /** Transactions may have touched any number of buckets since the last sweep, so this can take several events. */
    private void inspectDueBuckets() {
        for (int bucket : due.stream().limit(INSPECTED_BUCKETS_PER_EVENT).toList()) {
            due.remove(bucket);
            inspect(bucket, ByteString.EMPTY, new ArrayList<>());
        }
        if (!due.isEmpty()) {
            context.setTimer("txn/inspect", PAUSE_BETWEEN_EVENTS, this::inspectDueBuckets);
        }
    }

    private StatusReply statusFrom(int bucket) {
        return member.status(StatusRequest.newBuilder().setFirstBucket(bucket).build());
    }

    private boolean mayBeOwned(int bucket) {
        return bucket >= firstUnlisted || owned.contains(bucket);
    }

    /** Continues the list. A member counts the records of each bucket, so a long list would stall the event loop. */
    private void findOwnedBuckets() {
        int listed = 0;
        while (firstUnlisted < bucketCount && listed < LISTED_BUCKETS_PER_SWEEP) {
            StatusReply page = statusFrom(firstUnlisted);
            for (BucketState state : page.getBucketsList()) {
                if (state.getStatus() == BucketStatus.SERVING || state.getStatus() == BucketStatus.PULLING) {
                    owned.add(state.getBucket());
                    unseen.add(state.getBucket());
                }
            }
            listed += page.getBucketsCount();
            firstUnlisted = page.getNextBucket() > firstUnlisted ? page.getNextBucket() : bucketCount;
        }
        waitingSince.keySet().removeIf(bucket -> !mayBeOwned(bucket));
    }

    private void inspect(int bucket, ByteString cursor, List<TxnRecord> found) {
        ShardRequest get = ShardRequest.newBuilder()
                .setCommand(TxnCommands.inspect(keyIn.apply(bucket), cursor))
                .setConfigVersion(configVersion)
                .build();
        member.doCommand(get, reply -> handlePage(bucket, reply, found));
    }

    private void handlePage(int bucket, KvReply reply, List<TxnRecord> found) {
        if (reply.getError() != ErrorCode.OK) {
            unseen.add(bucket);
            return;
        }
        Leftovers page = TxnCommands.leftoversIn(reply.getValue());
        found.addAll(page.getRecordsList());
        if (page.getNextCursor().isEmpty()) {
            recoverOldRecords(bucket, found);
        } else {
            inspect(bucket, page.getNextCursor(), found);
        }
    }

    private void recoverOldRecords(int bucket, List<TxnRecord> records) {
        long now = context.nowMicros();
        Map<TxnRecord, Long> earlier = Objects.requireNonNullElse(waitingSince.remove(bucket), Map.of());
        for (TxnRecord record : records) {
            long since = earlier.getOrDefault(record, now);
            if (now - since >= Math.max(DELAY_MICROS, record.getBucketsCount() * MICROS_PER_BUCKET)) {
                try {
                    coordinator.recover(bucket, record);
                } catch (TodoException e) {
                    return; // before step 4G, records stay
                }
                since = now;
            }
            waitingSince.computeIfAbsent(bucket, ignored -> new HashMap<>()).put(record, since);
            watch(bucket);
        }
    }
}

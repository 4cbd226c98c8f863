// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Iterator;
import java.util.function.IntFunction;

/** Builds the reply to a Status request, which contains one page of the group's buckets. */
final class StatusPage {
    private static final int MAX_BUCKETS_PER_PAGE = 1_000;

    /** Maximum number of records scanned for one reply, so that a large store does not block the event loop. */
    private static final int MAX_SCANNED_RECORDS = 20_000;

    private static final long MAX_SCANNED_BYTES = 64 << 20;

    private final StateReader state;
    private final StatusReply.Builder page = StatusReply.newBuilder();
    private int scanBudget = MAX_SCANNED_RECORDS;
    private long byteBudget = MAX_SCANNED_BYTES;

    StatusPage(StateReader state) {
        this.state = state;
    }

    /**
     * Builds the page that begins with bucket {@code first}.
     *
     * @param lastFailure maps a bucket id to the reason why the latest attempt to pull the bucket failed; the reason is
     *     empty if the attempt did not fail
     */
    StatusReply build(GroupState group, RaftStatus raft, int first, IntFunction<String> lastFailure) {
        Config config = group.curConfig();
        page.setGid(group.gid())
                .setConfigVersion(config.version())
                .setBucketCount(config.version() == 0 ? 0 : config.buckets().size())
                .setRole(raft.role().name())
                .setLeader(raft.leader().map(Address::text).orElse(""))
                .setPendingDeletions(group.pendingDeletions().size());
        Iterator<BucketMetadata> buckets = group.buckets()
                .filter(bucket -> bucket.id() >= first && !bucket.is(BucketStatus.ABSENT))
                .iterator();
        while (buckets.hasNext() && page.getNextBucket() == 0) {
            BucketMetadata bucket = buckets.next();
            if (page.getBucketsCount() == MAX_BUCKETS_PER_PAGE) {
                page.setNextBucket(bucket.id());
            } else {
                page.addBuckets(describe(bucket, lastFailure.apply(bucket.id())));
            }
        }
        return page.build();
    }

    private BucketState.Builder describe(BucketMetadata bucket, String lastFailure) {
        BucketState.Builder result = BucketState.newBuilder()
                .setBucket(bucket.id())
                .setStatus(bucket.status())
                .setVersion(bucket.version())
                .setNote(lastFailure);
        bucket.frozenCopyInfo()
                .ifPresent(copy -> result.setFrozenCopyVersion(copy.version()).setFrozenCopyNextGid(copy.nextGid()));
        if (bucket.is(BucketStatus.PULLING)) {
            bucket.previousOwner()
                    .ifPresent(owner -> result.setFromGid(owner.gid()).setFromVersion(owner.version()));
        }
        countRecords(bucket.id(), result);
        return result;
    }

    private void countRecords(int bucket, BucketState.Builder result) {
        long records = 0;
        long bytes = 0;
        try (Cursor stored = new BucketReader(state, bucket).scan(ByteString.EMPTY, ByteString.EMPTY)) {
            for (; stored.hasNext() && scanBudget > 0 && bytes < byteBudget; scanBudget--) {
                StoredRecord next = stored.next();
                records++;
                bytes += next.key().size() + next.value().size();
            }
            byteBudget -= bytes;
            result.setRecords(records).setBytes(bytes).setAtLeast(stored.hasNext());
        }
    }
}

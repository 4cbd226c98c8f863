// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;

/**
 * The status of a server whose group owns one bucket, before the task on keys. The skeleton counts the keys of each bucket
 * that it reports, and so reaches a gap exactly if it has a bucket at or after the first one that the request names.
 */
final class StatusWithoutKeys {
    private StatusWithoutKeys() {}

    static StatusReply of(ShardMember member, int firstBucket, int bucketCount) {
        for (int first = firstBucket; ; first++) {
            try {
                StatusReply reply = member.status(
                        StatusRequest.newBuilder().setFirstBucket(first).build());
                BucketState.Builder skipped = BucketState.newBuilder()
                        .setBucket(first - 1)
                        .setStatus(BucketStatus.SERVING)
                        .setVersion(reply.getConfigVersion());
                return first == firstBucket
                        ? reply
                        : reply.toBuilder().addBuckets(skipped).build();
            } catch (TodoException e) {
                if (first >= bucketCount) {
                    throw bucketCount > 0 && hasStatusOfNoBucket(member)
                            ? new Violation(Property.PROTOCOL, Text.of("shard-task.no-such-bucket", bucketCount - 1))
                            : e;
                }
            }
        }
    }

    /** False if the gap is in the status itself. */
    private static boolean hasStatusOfNoBucket(ShardMember member) {
        return ModelBasedTest.runUpToGap(() -> member.status(
                StatusRequest.newBuilder().setFirstBucket(Integer.MAX_VALUE).build()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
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

    static StatusReply of(Address server, ShardMember member, int firstBucket, int bucketCount, long versionOfLoss) {
        for (int first = firstBucket; ; first++) {
            try {
                StatusReply reply = member.status(
                        StatusRequest.newBuilder().setFirstBucket(first).build());
                Violation.requireResult(reply, () -> Text.concat(server, ".status"));
                BucketState.Builder skipped = BucketState.newBuilder()
                        .setBucket(first - 1)
                        .setStatus(
                                reply.getConfigVersion() < versionOfLoss ? BucketStatus.SERVING : BucketStatus.FROZEN)
                        .setVersion(reply.getConfigVersion());
                return first == firstBucket
                        ? reply
                        : reply.toBuilder().addBuckets(skipped).build();
            } catch (TodoException e) {
                if (first < bucketCount) {
                    continue;
                }
                if (bucketCount == 0 || reachesGapFrom(member, Integer.MAX_VALUE)) {
                    throw e; // the gap is in the status itself
                }
                throw new Violation(
                        Property.PROTOCOL,
                        Text.of("shard-task.no-such-bucket", bucketCount - 1, server, highestBucket(member, first)));
            }
        }
    }

    /** The highest bucket that the server reports, if it reports one from {@code lowest} on. */
    private static int highestBucket(ShardMember member, int lowest) {
        int reported = lowest;
        int tooHigh = Integer.MAX_VALUE;
        while (tooHigh - reported > 1) {
            int middle = reported + (tooHigh - reported) / 2;
            if (reachesGapFrom(member, middle)) {
                reported = middle;
            } else {
                tooHigh = middle;
            }
        }
        return reported;
    }

    private static boolean reachesGapFrom(ShardMember member, int firstBucket) {
        return !ModelBasedTest.runUpToGap(() -> member.status(
                StatusRequest.newBuilder().setFirstBucket(firstBucket).build()));
    }
}

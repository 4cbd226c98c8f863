// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.node.TodoException;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The buckets of a group, according to one of its servers.
 *
 * @param configVersion the version of the configuration that this server has applied
 */
record GroupBuckets(long configVersion, List<ShardedStatusQuery.BucketInfo> buckets) {

    /** Reads all pages of a shard server's status; empty if the code for the status is not written yet. */
    static Optional<GroupBuckets> read(Function<StatusRequest, StatusReply> status) {
        List<ShardedStatusQuery.BucketInfo> buckets = new ArrayList<>();
        int first = 0;
        try {
            while (true) {
                StatusReply page = status.apply(
                        StatusRequest.newBuilder().setFirstBucket(first).build());
                page.getBucketsList().stream()
                        .map(ShardedStatusQuery.BucketInfo::of)
                        .forEach(buckets::add);
                if (page.getNextBucket() <= first) {
                    return Optional.of(new GroupBuckets(page.getConfigVersion(), List.copyOf(buckets)));
                }
                first = page.getNextBucket();
            }
        } catch (TodoException e) {
            return Optional.empty(); // opening the page must not stop a server
        }
    }

    /** Whether no bucket changes its status before there is a configuration after {@code latestVersion}. */
    boolean isSettled(long latestVersion) {
        return configVersion >= latestVersion && buckets.stream().allMatch(GroupBuckets::isServed);
    }

    /** At most {@code limit} buckets, in ascending order. Those that are being handed over are chosen first. */
    List<ShardedStatusQuery.BucketInfo> limitedTo(int limit) {
        return buckets.stream()
                .sorted(Comparator.comparing(GroupBuckets::isServed))
                .limit(limit)
                .sorted(Comparator.comparingInt(ShardedStatusQuery.BucketInfo::bucket))
                .toList();
    }

    private static boolean isServed(ShardedStatusQuery.BucketInfo bucket) {
        return bucket.status().equals("serving");
    }
}

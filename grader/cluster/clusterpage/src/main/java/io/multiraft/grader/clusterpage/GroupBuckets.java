// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.TodoException;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The buckets of a group, according to one of its servers.
 *
 * @param configVersion the version of the configuration that this server has applied
 */
record GroupBuckets(long configVersion, List<ShardedStatusQuery.BucketInfo> buckets) {

    /**
     * Reads all pages of a shard server's status, each in an event of its own, so that heartbeats need not wait. The
     * result is empty if the code for the status is not written yet.
     */
    static final class Reader {
        private final NodeContext context;
        private final BiConsumer<StatusRequest, Reply<StatusReply>> status;
        private final Consumer<Optional<GroupBuckets>> onResult;
        private final List<ShardedStatusQuery.BucketInfo> buckets = new ArrayList<>();
        private long oldestVersion = Long.MAX_VALUE;

        Reader(
                NodeContext context,
                BiConsumer<StatusRequest, Reply<StatusReply>> status,
                Consumer<Optional<GroupBuckets>> onResult) {
            this.context = context;
            this.status = status;
            this.onResult = onResult;
        }

        void readFrom(int first) {
            try {
                status.accept(StatusRequest.newBuilder().setFirstBucket(first).build(), page -> add(page, first));
            } catch (TodoException e) {
                onResult.accept(Optional.empty()); // opening the page must not stop a server
            }
        }

        private void add(StatusReply page, int first) {
            page.getBucketsList().forEach(bucket -> buckets.add(ShardedStatusQuery.BucketInfo.of(bucket)));
            oldestVersion = Math.min(oldestVersion, page.getConfigVersion());
            if (page.getNextBucket() > first) {
                context.setTimer("page/buckets", Duration.ofMillis(1), () -> readFrom(page.getNextBucket()));
            } else {
                onResult.accept(Optional.of(new GroupBuckets(oldestVersion, List.copyOf(buckets))));
            }
        }
    }

    /** Whether no bucket changes its status before there is a configuration after {@code latestVersion}. */
    boolean isSettled(long latestVersion) {
        return configVersion >= latestVersion && buckets.stream().allMatch(GroupBuckets::isServed);
    }

    boolean serves(int bucket) {
        return buckets.stream().anyMatch(each -> each.bucket() == bucket && isServed(each));
    }

    /** The buckets that wait for their data. */
    Set<Integer> pulling() {
        return buckets.stream()
                .filter(each -> each.status().equals("pulling"))
                .map(ShardedStatusQuery.BucketInfo::bucket)
                .collect(Collectors.toSet());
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

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.metrics;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.host.server.Server;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Keys;
import java.util.concurrent.CompletableFuture;

/** How many buckets a shard server has with each status. */
record BucketCounts(long configVersion, Multiset<BucketStatus> byStatus) {

    /** Asks a server that runs a {@link MeasuredNode}. Each page is an event of its own, so that commands need not wait. */
    static CompletableFuture<BucketCounts> read(Server server) {
        return readFrom(0, server, EnumMultiset.create(BucketStatus.class));
    }

    private static CompletableFuture<BucketCounts> readFrom(int first, Server server, Multiset<BucketStatus> counts) {
        return server.submit(MeasuredNode.READ_BUCKETS, Keys.ofLong(first)).thenCompose(encoded -> {
            StatusReply page = FileAccess.unchecked(() -> StatusReply.parseFrom(encoded));
            page.getBucketsList().forEach(bucket -> counts.add(bucket.getStatus()));
            return page.getNextBucket() > first
                    ? readFrom(page.getNextBucket(), server, counts)
                    : CompletableFuture.completedFuture(new BucketCounts(page.getConfigVersion(), counts));
        });
    }
}

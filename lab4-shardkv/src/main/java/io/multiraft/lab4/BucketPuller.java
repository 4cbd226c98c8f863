// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.PeerRequests;

/**
 * Pulls newly gained buckets from their previous owners. This runs on the leader: it requests one chunk after another
 * and appends each to the log. The replicated state says which chunk is next, so a new leader continues where its
 * predecessor stopped.
 */
final class BucketPuller {
    private final GroupState group;
    private final NodeContext context;
    private final ReplicatedService service;
    private final CallOptions callOptions;
    private final PeerRequests<Integer> requests;

    BucketPuller(GroupState group, NodeContext context, ReplicatedService service, ShardOptions options) {
        this.group = group;
        this.context = context;
        this.service = service;
        this.callOptions = CallOptions.DEFAULT.withDeadline(options.transferTimeout());
        this.requests = new PeerRequests<>(options.transferTimeout());
    }

    PeerRequests<Integer> requests() {
        return requests;
    }

    /**
     * Requests the next chunk of each bucket with status {@code PULLING}, unless an attempt is in progress or the limit
     * of concurrent requests to the previous owner has been reached.
     */
    void sendRequests() {
        // TODO 4B
    }
}

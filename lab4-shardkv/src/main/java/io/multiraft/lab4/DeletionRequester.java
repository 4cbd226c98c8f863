// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.group.PeerRequests;

/**
 * Asks previous owners to delete the frozen copies of buckets that this group has received. This runs on the leader,
 * which records each completed deletion in the log. The group adopts new configurations without waiting for deletions,
 * so a previous owner that never comes back blocks nothing.
 */
final class DeletionRequester {
    private final GroupState group;
    private final NodeContext context;
    private final ReplicatedService service;
    private final CallOptions callOptions;
    private final PeerRequests<Handover> requests;

    DeletionRequester(GroupState group, NodeContext context, ReplicatedService service, ShardOptions options) {
        this.group = group;
        this.context = context;
        this.service = service;
        this.callOptions = CallOptions.DEFAULT.withDeadline(options.transferTimeout());
        this.requests = new PeerRequests<>(options.transferTimeout());
    }

    PeerRequests<Handover> requests() {
        return requests;
    }

    /**
     * Sends a Delete request for each pending deletion, unless an attempt is in progress or the limit of concurrent
     * requests to the previous owner has been reached.
     */
    void sendRequests() {
        // TODO 4D
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.group.GroupMultimap;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.group.PeerRequests;
import io.multiraft.shard.group.PeerRequests.Attempt;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;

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
        // region 4D (empty in the skeleton)
        GroupMultimap<Handover> deletions = group.pendingDeletions().byGroup();
        for (long gid : deletions.gids()) {
            for (Handover handover : requests.inRoundRobinOrder(deletions.get(gid))) {
                if (requests.isAtLimit(gid)) {
                    break;
                }
                startAttempt(handover, group.pendingDeletions().previousOwner(handover));
            }
        }
        // endregion
    }

    // region 4D
    private void startAttempt(Handover handover, PreviousOwner previousOwner) {
        requests.startAttempt(handover, previousOwner.gid(), group.addressesOf(previousOwner), context.nowMicros())
                .ifPresent(attempt -> sendDelete(handover, attempt));
    }

    private void sendDelete(Handover handover, Attempt attempt) {
        DeleteRequest request = DeleteRequest.newBuilder()
                .setGid(group.gid())
                .setBucket(handover.bucket())
                .setVersion(handover.version())
                .build();
        context.call(attempt.server(), ShardKvServiceGrpc.getDeleteMethod(), request, callOptions, reply -> {
            if (requests.isCurrent(handover, attempt)) {
                handleReply(handover, attempt, reply);
            }
        });
    }

    // Rule 4D.8: only OK ends a pending deletion. It goes through the log, so that later leaders stop asking, too.
    private void handleReply(Handover handover, Attempt attempt, DeleteReply reply) {
        if (reply.getError() == TransferError.OK) {
            service.proposeInternal(
                    GroupCommands.confirmDeletion(handover), outcome -> handleOutcome(handover, attempt, outcome));
        } else {
            requests.fail(handover, attempt, reply.getError().name());
        }
    }

    private void handleOutcome(Handover handover, Attempt attempt, Outcome outcome) {
        requests.complete(handover, attempt);
        if (outcome instanceof Outcome.Replied) {
            sendRequests();
        }
    }
    // endregion
}

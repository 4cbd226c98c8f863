// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardEvent;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.group.PeerRequests;
import io.multiraft.shard.group.PeerRequests.Attempt;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;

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
        // region 4B (empty in the skeleton)
        // before 4C: for (long gid : group.bucketsToPull().gids().stream().limit(1).toList()) {
        for (long gid : group.bucketsToPull().gids()) {
            // before 4C: for (int id : group.bucketsToPull().get(gid).stream().limit(1).toList()) {
            for (int id : requests.inRoundRobinOrder(group.bucketsToPull().get(gid))) {
                // Rule 4C.3: each previous owner has a limit of its own, so one that is down delays no other.
                if (requests.isAtLimit(gid)) { // 4C
                    break;
                }
                startAttempt(group.bucket(id));
            }
        }
        // endregion
    }

    // region 4B
    private void startAttempt(BucketMetadata bucket) {
        PreviousOwner owner = bucket.previousOwner().orElseThrow();
        List<Address> members = group.addressesOf(owner);
        requests.startAttempt(bucket.id(), owner.gid(), members, context.nowMicros())
                .ifPresent(attempt -> sendPull(bucket, owner, attempt));
    }

    private void sendPull(BucketMetadata bucket, PreviousOwner owner, Attempt attempt) {
        PullRequest request = PullRequest.newBuilder()
                .setGid(group.gid())
                .setBucket(bucket.id())
                .setVersion(owner.version())
                .setCursor(bucket.cursor())
                .build();
        context.call(attempt.server(), ShardKvServiceGrpc.getPullMethod(), request, callOptions, reply -> {
            if (requests.isCurrent(bucket.id(), attempt)) {
                handleReply(bucket, attempt, reply);
            }
        });
    }

    // Rule 4B.9: a chunk takes effect only through the log. After a failure, the next poll tries again (4B.13).
    private void handleReply(BucketMetadata bucket, Attempt attempt, PullReply reply) {
        if (reply.getError() == TransferError.OK) {
            service.proposeInternal(
                    GroupCommands.installChunk(reply.getChunk()), outcome -> handleOutcome(bucket, attempt, outcome));
        } else {
            requests.fail(bucket.id(), attempt, reply.getError().name());
        }
    }

    private void handleOutcome(BucketMetadata bucket, Attempt attempt, Outcome outcome) {
        requests.complete(bucket.id(), attempt);
        if (outcome instanceof Outcome.Replied) {
            traceIfComplete(bucket);
            sendRequests();
        }
    }

    private void traceIfComplete(BucketMetadata bucket) {
        if (group.bucket(bucket.id()).is(BucketStatus.SERVING)) {
            PreviousOwner owner = bucket.previousOwner().orElseThrow();
            context.trace(new ShardEvent.TookOverBucket(group.gid(), bucket.id(), owner.version(), owner.gid()));
        }
    }
    // endregion
}

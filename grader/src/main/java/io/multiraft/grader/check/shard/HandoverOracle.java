// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.StatusReply;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Checks that each handover uses the messages that {@code shardkv.proto} defines for it: chunks transfer the bucket,
 * and a Delete request ends the handover. Many faults affect only these messages. Without this check, code could avoid
 * such faults by sending the same information in other messages.
 */
public final class HandoverOracle implements Observer {

    /** A message about {@code handover} has reached a server of the group {@code gid}. */
    private record Delivery(long gid, Handover handover) {}

    private final KnownConfigs configs;
    private final Function<Address, Optional<Long>> groupOf;
    private final Set<Delivery> lastChunks = new HashSet<>();
    private final Set<Delivery> deleteRequests = new HashSet<>();

    /**
     * Creates an oracle.
     *
     * @param groupOf returns the gid of a server's group; empty for other nodes
     */
    public HandoverOracle(KnownConfigs configs, Function<Address, Optional<Long>> groupOf) {
        this.configs = configs;
        this.groupOf = groupOf;
    }

    @Override
    public void onDeliver(Message message) {
        if (message.methodName().equals("Pull") && message.isReply()) {
            recordChunk(message.to(), message.parse(PullReply.parser()).getChunk());
        } else if (message.methodName().equals("Push") && !message.isReply()) {
            recordChunk(message.to(), message.parse(PushRequest.parser()).getChunk());
        } else if (message.methodName().equals("Delete") && !message.isReply()) {
            DeleteRequest request = message.parse(DeleteRequest.parser());
            record(deleteRequests, message.to(), new Handover(request.getBucket(), request.getVersion()));
        }
    }

    private void recordChunk(Address receiver, Chunk chunk) {
        if (chunk.getDone()) {
            record(lastChunks, receiver, new Handover(chunk.getBucket(), chunk.getVersion()));
        }
    }

    private void record(Set<Delivery> deliveries, Address receiver, Handover handover) {
        groupOf.apply(receiver).ifPresent(gid -> deliveries.add(new Delivery(gid, handover)));
    }

    /** Checks that the group of {@code server} has received each bucket that it serves according to {@code status}. */
    public void checkServedBuckets(Address server, StatusReply status) {
        long gid = groupOf.apply(server).orElseThrow();
        Violation.unless(
                status.getConfigVersion() <= configs.latestVersion(),
                Property.PROTOCOL,
                () -> "The Status of " + server + " shows version " + status.getConfigVersion()
                        + " of the configuration, but the newest version that the config servers have sent is "
                        + configs.latestVersion() + ".");
        for (BucketState bucket : status.getBucketsList()) {
            if (bucket.getStatus() == BucketStatus.SERVING) {
                configs.lastTransfer(bucket.getBucket(), status.getConfigVersion())
                        .filter(transfer -> transfer.toGid() == gid)
                        .ifPresent(transfer -> checkReceived(server, transfer));
            }
        }
    }

    private void checkReceived(Address server, KnownConfigs.Transfer transfer) {
        Handover handover = transfer.handover();
        Violation.unless(
                lastChunks.contains(new Delivery(transfer.toGid(), handover)),
                Property.HANDOVER,
                Property.SINGLE_OWNER,
                () -> server + " reports bucket " + handover.bucket() + " as SERVING, but no server of group "
                        + transfer.toGid() + " has received the last chunk of this bucket. Group " + transfer.fromGid()
                        + " lost the bucket with version " + handover.version());
    }

    /**
     * Describes a bucket whose last handover has had no Delete request; empty if there is no such bucket.
     * Earlier handovers need no such request, because the bucket may have returned and replaced the frozen copy.
     */
    public Optional<String> findMissingDelete() {
        return configs.lastTransfers().stream()
                .filter(transfer -> !deleteRequests.contains(new Delivery(transfer.fromGid(), transfer.handover())))
                .findFirst()
                .map(transfer -> "group " + transfer.fromGid() + " has not received a Delete request for bucket "
                        + transfer.handover().bucket() + ", which it lost with version "
                        + transfer.handover().version() + ".");
    }
}

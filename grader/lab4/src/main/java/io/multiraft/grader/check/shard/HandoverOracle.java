// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.HandoverMessages.chunkIn;
import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.check.shard.HandoverMessages.isOkReply;
import static io.multiraft.grader.check.shard.HandoverMessages.isRequest;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.StatusReply;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Checks that each handover uses the messages that {@code shardkv.proto} defines for it: chunks transfer the bucket,
 * and a Delete request ends a handover that was pulled. Many faults affect only these messages. Without this check,
 * code could avoid such faults by sending the same information in other messages.
 */
public final class HandoverOracle implements Observer {
    /**
     * A leader that waits between its requests stays far below this limit in each period. Without it, a group that
     * repeats a request as soon as it is confirmed would make the tests run for minutes.
     */
    private static final int MAX_CONFIRMATIONS = 1_000;

    private static final long PERIOD_MICROS = 20_000_000;

    private final KnownConfigs configs;
    private final DelayReasons delays;
    private final Function<Address, Optional<Long>> groupOf;

    /** The transfers whose last chunk has gone from the previous owner to the new one. */
    private final Set<Transfer> completed = new HashSet<>();

    /** The completed transfers for which a Delete request has then gone back to the previous owner. */
    private final Set<Transfer> deletionRequested = new HashSet<>();

    /** The completed transfers whose last chunk was pushed. The reply tells the previous owner to delete its copy. */
    private final Set<Transfer> pushed = new HashSet<>();

    /** The handovers for which a Delete request has got the reply OK. */
    private final Set<Handover> confirmed = new HashSet<>();

    /** For each handover: the number of these replies in the current period. */
    private final Multiset<Handover> confirmations = HashMultiset.create();

    private long periodEndMicros;

    /**
     * Creates an oracle.
     *
     * @param groupOf returns the gid of a server's group; empty for other nodes
     */
    public HandoverOracle(KnownConfigs configs, DelayReasons delays, Function<Address, Optional<Long>> groupOf) {
        this.configs = configs;
        this.delays = delays;
        this.groupOf = groupOf;
    }

    @Override
    public void onDeliver(Message message) {
        chunkIn(message)
                .filter(Chunk::getDone)
                .flatMap(chunk -> transferOf(handoverOf(chunk), message.from(), message.to()))
                .ifPresent(transfer -> {
                    completed.add(transfer);
                    if (!message.isReply()) {
                        pushed.add(transfer);
                    }
                });
        if (isRequest(message, "Delete")) {
            transferOf(handoverOf(message), message.to(), message.from())
                    .filter(completed::contains)
                    .ifPresent(deletionRequested::add);
        } else if (isOkReply(message, "Delete")) {
            countConfirmation(message);
        }
    }

    private void countConfirmation(Message reply) {
        if (reply.sentMicros() >= periodEndMicros) {
            periodEndMicros = reply.sentMicros() + PERIOD_MICROS;
            confirmations.clear();
        }
        Address server = reply.to();
        Handover handover = handoverOf(reply.request());
        confirmed.add(handover);
        confirmations.add(handover);
        require(
                confirmations.count(handover) <= MAX_CONFIRMATIONS,
                RPC_BUDGET,
                () -> Text.of(
                        "shard.delete-repeated", server, handover.bucket(), handover.version(), MAX_CONFIRMATIONS));
    }

    /** How many buckets have reached their new owner. Unlike the writes after a move, this does not depend on a client. */
    public int completedTransfers() {
        return completed.size();
    }

    /** The transfer between the groups of two servers; empty if one of the nodes belongs to no group. */
    private Optional<Transfer> transferOf(Handover handover, Address previousOwner, Address newOwner) {
        return groupOf.apply(previousOwner)
                .flatMap(fromGid -> groupOf.apply(newOwner).map(toGid -> new Transfer(handover, fromGid, toGid)));
    }

    /** Checks that the group of {@code server} has received each bucket that it serves according to {@code status}. */
    public void checkServedBuckets(Address server, StatusReply status) {
        long gid = groupOf.apply(server).orElseThrow();
        OptionalLong unknown = configs.firstUnknownVersion(status.getConfigVersion());
        require(
                unknown.isEmpty(),
                PROTOCOL,
                () -> Text.of("shard.unknown-version", server, status.getConfigVersion(), unknown.getAsLong()));
        for (BucketState bucket : status.getBucketsList()) {
            if (bucket.getStatus() == BucketStatus.SERVING) {
                configs.lastTransfer(bucket.getBucket(), status.getConfigVersion())
                        .filter(transfer -> transfer.toGid() == gid)
                        .ifPresent(transfer -> checkReceived(server, transfer));
            }
        }
    }

    private void checkReceived(Address server, Transfer transfer) {
        Handover handover = transfer.handover();
        require(
                completed.contains(transfer),
                HANDOVER,
                SINGLE_OWNER,
                () -> Text.of(
                                "shard.served-without-last-chunk",
                                server,
                                handover.bucket(),
                                transfer.toGid(),
                                transfer.fromGid(),
                                handover.version())
                        .breaking(
                                delays.hasBegun(transfer)
                                        ? "4B.12"
                                        : configs.wasUnassigned(transfer) ? "4B.17" : "4B.4"));
    }

    /**
     * Describes a bucket whose last handover was pulled, and has had no Delete request with the reply OK; empty if there
     * is none. Earlier handovers need no such request, because the bucket may have returned and replaced the frozen copy.
     */
    public Optional<Text> findMissingDelete() {
        return configs.lastTransfers().stream()
                .filter(this::lacksDelete)
                .findFirst()
                .map(this::describeMissingDelete);
    }

    private boolean lacksDelete(Transfer transfer) {
        return !pushed.contains(transfer)
                && !(deletionRequested.contains(transfer) && confirmed.contains(transfer.handover()));
    }

    private Text describeMissingDelete(Transfer transfer) {
        Handover handover = transfer.handover();
        return Text.of(
                        deletionRequested.contains(transfer)
                                ? "shard.delete-not-confirmed"
                                : "shard.delete-not-requested",
                        transfer.toGid(),
                        handover.bucket(),
                        handover.version(),
                        transfer.fromGid())
                .breaking(delays.rulesOfMissingDelete(transfer.handover()));
    }

    /**
     * The rules that are broken if group {@code gid} keeps data of one of these {@code buckets}. After the reply OK,
     * either the deletion has left something, or there has been none.
     */
    public String[] rulesOfGarbage(long gid, IntPredicate buckets) {
        return configs.lastTransfers().stream()
                .map(last -> last.handover().bucket())
                .filter(buckets::test)
                .flatMap(bucket -> Streams.findLast(configs.transfers(bucket, configs.latestVersion()).stream()
                                .filter(transfer -> transfer.fromGid() == gid))
                        .stream())
                .filter(this::lacksDelete)
                .findFirst()
                .map(transfer -> delays.rulesOfMissingDelete(transfer.handover()))
                .orElse(new String[] {"4D.6", "4D.5"});
    }

    /** Whether the last chunk of {@code transfer} has reached its new owner. */
    public boolean hasArrived(Transfer transfer) {
        return completed.contains(transfer);
    }

    /** Whether group {@code gid} has pulled a bucket whose previous owner has not confirmed the deletion. */
    public boolean hasPendingDeletion(long gid) {
        return completed.stream()
                .anyMatch(transfer -> transfer.toGid() == gid
                        && lacksDelete(transfer)
                        && delays.lastDeleted(transfer.handover().bucket()).isPresent());
    }
}

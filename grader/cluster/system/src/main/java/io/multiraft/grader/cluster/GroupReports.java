// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.cluster.BucketHolders.Holder;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.shard.rpc.BucketState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Asks groups over the network how far their handovers have come. Each group is asked only once, so that all decisions of
 * one command rest on the same answer.
 */
final class GroupReports {
    private final GroupSurvey config;
    private final UnaryCalls calls;
    private final Map<Long, Optional<Report>> reports = new HashMap<>();

    /** What the leader of a group has said about its buckets, after it had adopted {@code configVersion}. */
    record Report(long configVersion, Map<Integer, BucketState> buckets) {
        /** Whether the bucket that {@code holder} stands for has arrived completely at this group. */
        boolean hasReceived(Holder holder) {
            return holder.hasReceived(configVersion, stateOf(holder));
        }

        /** Whether this group can still hand that bucket to its next owner. */
        boolean canSend(Holder holder) {
            return holder.canSend(configVersion, stateOf(holder));
        }

        private BucketState stateOf(Holder holder) {
            return buckets.getOrDefault(holder.bucket(), BucketState.getDefaultInstance());
        }
    }

    GroupReports(GroupSurvey config, UnaryCalls calls) {
        this.config = config;
        this.calls = calls;
    }

    /**
     * The report of the group in {@code holder}, which has owned a bucket for some versions. The first call for a group
     * blocks for up to several seconds.
     *
     * @return empty if the group has no leader with a majority, or if that leader does not reply
     */
    Optional<Report> fetch(Holder holder) {
        return reports.computeIfAbsent(holder.gid(), any -> ask(holder));
    }

    /** A client of the group's present members. */
    GroupClient clientOf(Holder holder) {
        return new GroupClient(
                config.shardGroup(holder.gid())
                        .map(known -> Members.of(known.getMembers()).all())
                        .orElse(holder.servers()),
                calls);
    }

    private Optional<Report> ask(Holder holder) {
        GroupClient client = clientOf(holder);
        GroupSurvey group = client.survey();
        // An entry that the leader has not applied yet may delete a frozen copy.
        return group.leader()
                .filter(server -> group.isMajority(group.views().keySet()))
                .filter(server ->
                        awaitApplied(client, server, group.views().get(server).getLastIndex()))
                .flatMap(client::bucketsOf)
                .filter(reply -> reply.getGid() == holder.gid())
                .map(reply -> new Report(
                        reply.getConfigVersion(),
                        reply.getBucketsList().stream()
                                .collect(Collectors.toMap(BucketState::getBucket, state -> state, (a, b) -> b))));
    }

    private boolean awaitApplied(GroupClient client, Address server, long index) {
        return calls.repeatUntil(
                () -> client.describe(server)
                        .filter(view -> view.getLastApplied() >= index)
                        .isPresent(),
                calls.patience());
    }
}

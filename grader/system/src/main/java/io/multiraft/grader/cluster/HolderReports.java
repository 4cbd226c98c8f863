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

/** What the leaders of groups say about their buckets. Each group is asked once, when its answer is first needed. */
final class HolderReports {
    private final GroupSurvey config;
    private final UnaryCalls calls;
    private final Map<Long, Optional<Report>> reports = new HashMap<>();

    private record Report(long configVersion, Map<Integer, BucketState> buckets) {
        BucketState stateOf(Holder holder) {
            return buckets.getOrDefault(holder.bucket(), BucketState.getDefaultInstance());
        }
    }

    HolderReports(GroupSurvey config, UnaryCalls calls) {
        this.config = config;
        this.calls = calls;
    }

    boolean hasReceived(Holder holder) {
        return reportOf(holder)
                .filter(report -> holder.hasReceived(report.configVersion(), report.stateOf(holder)))
                .isPresent();
    }

    boolean canSend(Holder holder) {
        return reportOf(holder)
                .filter(report -> holder.canSend(report.configVersion(), report.stateOf(holder)))
                .isPresent();
    }

    boolean isSilent(Holder holder) {
        return reportOf(holder).isEmpty();
    }

    GroupClient clientOf(Holder holder) {
        return new GroupClient(
                config.shardGroup(holder.gid())
                        .map(known -> Members.of(known.getMembers()).all())
                        .orElse(holder.servers()),
                calls);
    }

    private Optional<Report> reportOf(Holder holder) {
        return reports.computeIfAbsent(holder.gid(), any -> ask(holder));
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

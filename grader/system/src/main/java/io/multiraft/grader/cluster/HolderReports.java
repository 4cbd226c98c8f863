// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.cluster.BucketHolders.Holder;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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
        Optional<Address> leader = group.leader()
                .filter(server -> group.isMajority(group.views().keySet()))
                .filter(server ->
                        awaitApplied(client, server, group.views().get(server).getLastIndex()));
        Map<Integer, BucketState> buckets = new HashMap<>();
        StatusRequest.Builder request = StatusRequest.newBuilder();
        while (true) {
            Optional<StatusReply> page = leader.flatMap(
                            server -> client.call(server, ShardKvServiceGrpc.getStatusMethod(), request.build()))
                    .filter(reply -> reply.getGid() == holder.gid());
            page.ifPresent(reply -> reply.getBucketsList().forEach(state -> buckets.put(state.getBucket(), state)));
            if (page.isEmpty() || page.get().getNextBucket() <= request.getFirstBucket()) {
                return page.map(reply -> new Report(reply.getConfigVersion(), buckets));
            }
            request.setFirstBucket(page.get().getNextBucket());
        }
    }

    private boolean awaitApplied(GroupClient client, Address server, long index) {
        return calls.repeatUntil(
                () -> client.describe(server)
                        .filter(view -> view.getLastApplied() >= index)
                        .isPresent(),
                UnaryCalls.TIMEOUT);
    }
}

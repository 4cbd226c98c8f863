// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.BucketHolders.Holder;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.ForgetRequest;
import io.multiraft.host.rpc.Generation;
import io.multiraft.host.rpc.GroupChangeReply;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lets empty servers take the place of a group whose directories are lost, if that loses no data (ADR 19). They begin at a
 * version before which the lost group had handed over all its buckets, and whose handovers it has not completed.
 */
public final class LostGroup {
    private final long gid;
    private final UnaryCalls calls;
    private final GroupClient configClient;
    private final GroupSurvey config;
    private final BucketHolders holders = new BucketHolders();

    /** What the leaders of other groups have replied, by gid; empty for a group whose leader has not. */
    private final Map<Long, Optional<Report>> reports = new TreeMap<>();

    private record Report(long configVersion, Map<Integer, BucketState> buckets) {
        BucketState stateOf(int bucket) {
            return buckets.getOrDefault(bucket, BucketState.getDefaultInstance());
        }
    }

    LostGroup(long gid, List<Address> configServers, UnaryCalls calls) {
        this.gid = gid;
        this.calls = calls;
        this.configClient = new GroupClient(configServers, calls);
        this.config = configClient.survey();
    }

    /**
     * Makes the config servers forget the directories of the group {@code gid}.
     *
     * @param history returns the configuration with a given version, or the {@linkplain ConfigCommands#LATEST latest}
     * @throws GroupChangeException if the group runs, if data might be lost, or if the config servers do not reply
     */
    public static void forget(long gid, List<Address> configServers, LongFunction<Config> history) {
        try (UnaryCalls calls = new GrpcCalls()) {
            new LostGroup(gid, configServers, calls).forget(history);
        }
    }

    void forget(LongFunction<Config> history) {
        requireMajority(config.views().keySet());
        KnownGroup known = config.shardGroup(gid).orElseThrow(() -> refusal(Text.of("cluster.nothing-to-forget", gid)));
        GroupSurvey group = new GroupClient(Members.of(known.getMembers()).all(), calls).survey();
        if (group.isOf(known)) {
            throw refusal(Text.of(
                    "cluster.group-is-not-lost",
                    gid,
                    Addresses.format(List.copyOf(group.views().keySet()))));
        }
        Generation.Builder next = known.getGeneration().toBuilder();
        if (!KnownGroups.isForgotten(known)) { // otherwise, the command is being repeated
            next.setNumber(next.getNumber() + 1)
                    .setFirstVersion(findFirstVersion(history))
                    .addAllLostDirectories(known.getDirectoriesList());
        }
        ForgetRequest request = ForgetRequest.newBuilder()
                .setName(GroupSurvey.nameOf(gid))
                .setNext(next)
                .build();
        requireMajority(config.views().keySet().stream()
                .filter(server -> accepts(server, request))
                .collect(Collectors.toSet()));
    }

    private boolean accepts(Address configServer, ForgetRequest request) {
        return configClient
                .call(configServer, GroupServiceGrpc.getForgetMethod(), request)
                .filter(reply -> reply.getResult() == GroupChangeReply.Result.ACCEPTED)
                .isPresent();
    }

    private void requireMajority(Set<Address> configServers) {
        if (!config.isMajority(configServers)) {
            throw new GroupChangeException(
                    GroupChangeException.Reason.TIMED_OUT, Text.of("cluster.forget-unconfirmed"));
        }
    }

    private long findFirstVersion(LongFunction<Config> history) {
        long latest = history.apply(ConfigCommands.LATEST).version();
        SortedSet<Integer> everOwned = new TreeSet<>();
        for (long version = 1; version <= latest; version++) {
            Config next = history.apply(version);
            List<Integer> owned = IntStream.range(0, next.buckets().size())
                    .filter(bucket -> next.buckets().get(bucket) == gid)
                    .boxed()
                    .toList();
            if (!owned.isEmpty()
                    && owned.stream().allMatch(this::isFrozenElsewhere)
                    && everOwned.stream().allMatch(this::hasArrivedElsewhere)) {
                return version;
            }
            everOwned.addAll(owned);
            holders.advanceTo(next);
        }
        everOwned.removeIf(this::hasArrivedElsewhere);
        if (!everOwned.isEmpty()) {
            throw refusal(describeRisk(everOwned));
        }
        return latest + 1;
    }

    private Text describeRisk(SortedSet<Integer> buckets) {
        Text what = buckets.size() == 1
                ? Text.of("cluster.bucket", buckets.first())
                : Text.of("cluster.buckets", buckets.size());
        List<Long> silent = reports.keySet().stream()
                .filter(other -> reports.get(other).isEmpty())
                .toList();
        return silent.isEmpty()
                ? Text.of("cluster.only-copy-is-lost", gid, what, Text.page("docs/export.md"))
                : Text.of("cluster.copies-unconfirmed", gid, what, Text.list(silent));
    }

    private boolean isFrozenElsewhere(int bucket) {
        return otherHolderConfirms(bucket, (holder, report) -> holder.hasFrozenCopy(report.stateOf(bucket)));
    }

    private boolean hasArrivedElsewhere(int bucket) {
        return otherHolderConfirms(
                bucket, (holder, report) -> holder.hasReceived(report.configVersion(), report.stateOf(bucket)));
    }

    private boolean otherHolderConfirms(int bucket, BiPredicate<Holder, Report> claim) {
        return holders.of(bucket)
                .filter(holder -> holder.gid() != gid)
                .flatMap(holder -> reports.computeIfAbsent(holder.gid(), any -> ask(holder))
                        .filter(report -> claim.test(holder, report)))
                .isPresent();
    }

    private Optional<Report> ask(Holder holder) {
        GroupClient client = new GroupClient(
                config.shardGroup(holder.gid())
                        .map(known -> Members.of(known.getMembers()).all())
                        .orElse(holder.servers()),
                calls);
        Optional<Address> leader = client.survey().leader();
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

    private static GroupChangeException refusal(Text reason) {
        return new GroupChangeException(
                GroupChangeException.Reason.REFUSED, Text.of("cluster.change-refused-early", reason));
    }
}

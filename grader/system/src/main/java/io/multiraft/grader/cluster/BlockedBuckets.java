// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.BucketHolders.Holder;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Finds the buckets that a change of the configuration has blocked, although their groups run. A group adopts a version
 * only when the buckets of all earlier versions have arrived, so it may still wait for a group that is silent.
 */
public final class BlockedBuckets {
    /** Most groups adopt a version within this time. Only the others are examined, because that reads their data. */
    private static final Duration ADOPTION_TIME = Duration.ofSeconds(1);

    /** Asks for the version without the buckets. */
    private static final StatusRequest ONLY_VERSION =
            StatusRequest.newBuilder().setFirstBucket(Config.MAX_BUCKETS).build();

    private final UnaryCalls calls;
    private final GroupSurvey config;
    private final HolderReports reports;
    private final BucketHolders holders = new BucketHolders();

    public BlockedBuckets(List<Address> configServers, UnaryCalls calls) {
        this.calls = calls;
        this.config = new GroupClient(configServers, calls).survey();
        this.reports = new HolderReports(config, calls);
    }

    /** A warning for each group that gives or gets buckets in {@code version}, but waits for a silent group. */
    public List<Text> warnings(LongFunction<Config> history, long version) {
        Config before = history.apply(version - 1);
        Config after = history.apply(version);
        SortedMap<Long, List<Integer>> moved = movedBuckets(before, after);
        Map<Long, List<Address>> joined = new TreeMap<>(before.groups());
        joined.putAll(after.groups());
        calls.repeatUntil(
                () -> {
                    moved.keySet().removeIf(gid -> !lags(gid, joined.getOrDefault(gid, List.of()), version));
                    return moved.isEmpty();
                },
                ADOPTION_TIME);
        if (moved.isEmpty()) {
            return List.of();
        }
        LongStream.rangeClosed(1, version).mapToObj(history).forEach(holders::advanceTo);
        List<Text> warnings = new ArrayList<>();
        moved.forEach((gid, buckets) -> findSilentSource(gid, version, new HashSet<>())
                .ifPresent(silent ->
                        warnings.add(Text.of("cluster.change-blocks", BucketNumbers.name(buckets), gid, silent))));
        return warnings;
    }

    /** The buckets that each group gives or gets. */
    static SortedMap<Long, List<Integer>> movedBuckets(Config before, Config after) {
        SortedMap<Long, List<Integer>> moved = new TreeMap<>();
        for (int bucket = 0; bucket < after.buckets().size(); bucket++) {
            List<Long> owners =
                    List.of(before.buckets().get(bucket), after.buckets().get(bucket));
            if (!owners.get(0).equals(owners.get(1))) {
                for (long gid : owners) {
                    moved.computeIfAbsent(gid, any -> new ArrayList<>()).add(bucket);
                }
            }
        }
        moved.remove(Config.UNASSIGNED);
        return moved;
    }

    /** Whether the group has a leader that has not adopted {@code version}. A silent group gets another warning. */
    private boolean lags(long gid, List<Address> joined, long version) {
        GroupClient client = new GroupClient(CurrentMembers.knownTo(config).of(gid, joined), calls);
        return client.survey()
                .leader()
                .flatMap(leader -> client.call(leader, ShardKvServiceGrpc.getStatusMethod(), ONLY_VERSION))
                .filter(status -> status.getConfigVersion() < version)
                .isPresent();
    }

    /** A silent group for which {@code gid} waits before it can adopt {@code version}, perhaps by way of other groups. */
    private Optional<Long> findSilentSource(long gid, long version, Set<Holder> visited) {
        for (Holder holder : holders.ofGroup(gid)) {
            if (holder.firstVersion() < version && visited.add(holder) && !reports.hasReceived(holder)) {
                Optional<Long> silent = holders.before(holder)
                        .flatMap(source -> reports.isSilent(source)
                                ? Optional.of(source.gid())
                                : findSilentSource(source.gid(), holder.firstVersion(), visited));
                if (silent.isPresent()) {
                    return silent;
                }
            }
        }
        return Optional.empty();
    }
}

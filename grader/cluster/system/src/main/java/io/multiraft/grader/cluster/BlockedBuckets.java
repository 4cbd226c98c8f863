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
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Finds the buckets that a change of the configuration has blocked, although their groups run. A group adopts a version
 * only when the buckets of all earlier versions have arrived, so it may still wait for a group without a leader.
 *
 * <p>For example, group 1 is down. Version 5 moves a bucket from group 1 to group 2, so group 2 is stuck at version 5.
 * Version 6 moves another bucket from group 2 to group 3. Group 2 never freezes it, so group 3 is stuck at version 6. If
 * version 7 now gives a bucket to group 3, no group serves that bucket, and the cause is group 1.
 */
final class BlockedBuckets {
    /** Most groups adopt a version within this time. Only the others are examined, because that reads their data. */
    private static final Duration ADOPTION_TIME = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Asks for the version without the buckets. */
    private static final StatusRequest ONLY_VERSION =
            StatusRequest.newBuilder().setFirstBucket(Config.MAX_BUCKETS).build();

    private final UnaryCalls calls;
    private final GroupSurvey config;
    private final GroupReports reports;
    private final BucketHolders holders = new BucketHolders();

    BlockedBuckets(List<Address> configServers, UnaryCalls calls) {
        this.calls = calls;
        this.config = new GroupClient(configServers, calls).survey();
        this.reports = new GroupReports(config, calls);
    }

    /** A warning for each group that gives or gets buckets in {@code version}, but waits for one that is down. */
    List<Text> warnings(LongFunction<Config> history, long version) {
        Config before = history.apply(version - 1);
        Config after = history.apply(version);
        SortedMap<Long, List<Integer>> moved = movedBuckets(before, after);
        Map<Long, List<Address>> concerned = new TreeMap<>(before.groups());
        concerned.putAll(after.groups());
        concerned.keySet().retainAll(moved.keySet());
        Set<Long> lagging = awaitAdoption(concerned, version);
        if (lagging.isEmpty()) {
            return List.of();
        }
        LongStream.rangeClosed(1, version).mapToObj(history).forEach(holders::advanceTo);
        return lagging.stream()
                .flatMap(gid -> findBlockingGroup(gid, version, new HashSet<>())
                        .map(down -> Text.of("cluster.change-blocks", BucketNumbers.name(moved.get(gid)), gid, down))
                        .stream())
                .toList();
    }

    /** Gives {@code groups} a moment to adopt {@code version}, and returns those that still lag. */
    private Set<Long> awaitAdoption(Map<Long, List<Address>> groups, long version) {
        long deadlineNanos = calls.nanoTime() + ADOPTION_TIME.toNanos();
        Set<Long> lagging = new TreeSet<>(groups.keySet());
        while (true) {
            lagging.removeIf(gid -> !lags(gid, groups.get(gid), version));
            if (lagging.isEmpty() || calls.nanoTime() - deadlineNanos >= 0) {
                return lagging;
            }
            calls.await(new CompletableFuture<>(), POLL_INTERVAL);
        }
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

    /** Whether the group has a leader that has not adopted {@code version}. A group that is down gets another warning. */
    private boolean lags(long gid, List<Address> joined, long version) {
        GroupClient client = new GroupClient(CurrentMembers.knownTo(config).of(gid, joined), calls);
        return client.survey()
                .leader()
                .flatMap(leader -> client.call(leader, ShardKvServiceGrpc.getStatusMethod(), ONLY_VERSION))
                .filter(status -> status.getConfigVersion() < version)
                .isPresent();
    }

    /**
     * The group that is down and keeps {@code gid} from adopting {@code version}, directly or by way of other groups. In
     * the example, the search goes from group 3 (version 7) to group 2 (version 6), and finds group 1.
     */
    private Optional<Long> findBlockingGroup(long gid, long version, Set<Holder> visited) {
        for (Holder receiver : holders.ofGroup(gid)) {
            if (receiver.firstVersion() < version && visited.add(receiver) && isWaiting(receiver)) {
                Optional<Long> blocking = holders.before(receiver)
                        .flatMap(sender -> reports.fetch(sender).isEmpty()
                                ? Optional.of(sender.gid())
                                : findBlockingGroup(sender.gid(), receiver.firstVersion(), visited));
                if (blocking.isPresent()) {
                    return blocking;
                }
            }
        }
        return Optional.empty();
    }

    private boolean isWaiting(Holder receiver) {
        return reports.fetch(receiver)
                .filter(report -> report.hasReceived(receiver))
                .isEmpty();
    }
}

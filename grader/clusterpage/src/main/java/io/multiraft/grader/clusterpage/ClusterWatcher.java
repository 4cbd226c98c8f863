// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.node.Address;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Collects the {@link ClusterView}. It asks the servers only when the page asks it. Thread-safe. */
final class ClusterWatcher {
    private static final int MAX_BUCKETS_PER_GROUP = 24;

    /** A server that is busy for longer than this is shown as it was before. */
    private static final long REPLY_TIMEOUT_MILLIS = 200;

    /** A server counts its keys for the status of its buckets, which takes long. So a settled group is rarely asked. */
    private static final long SETTLED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RunningCluster cluster;
    private final Conditions conditions;
    private final Observations observations;
    private final ConfigVersions configs;
    private final RemoteGroups remoteGroups = new RemoteGroups();
    private final Map<Task, CompletableFuture<?>> tasks = new HashMap<>();
    private final Map<Long, BucketQuery> bucketQueries = new HashMap<>();

    private record Task(Address server, String name) {}

    /** The node that was last asked for the buckets of a group. */
    private record BucketQuery(ObservedNode node, long timeNanos, Optional<GroupBuckets> earlierReply) {
        Optional<GroupBuckets> buckets() {
            return node.buckets().or(() -> earlierReply);
        }
    }

    ClusterWatcher(RunningCluster cluster, Conditions conditions, Observations observations, ConfigVersions configs) {
        this.cluster = cluster;
        this.conditions = conditions;
        this.observations = observations;
        this.configs = configs;
    }

    /** Asks the servers for their state. */
    synchronized ClusterView view(CheckedLoad.Counts load) {
        RunningCluster.Layout layout = cluster.layout();
        awaitBriefly(observations.nodes().keySet().stream().map(server -> submit(server, ObservedNode.READ_RAFT)));
        if (layout.isSharded()) {
            configs.refresh();
            awaitBriefly(layout.groups().entrySet().stream()
                    .flatMap(group -> askForBuckets(group.getKey(), group.getValue()).stream()));
        }
        SortedMap<Long, List<Address>> joined =
                configs.latest().map(Config::groups).orElse(layout.groups());
        return new ClusterView(
                layout.isSharded() ? configGroup(layout) : null,
                new TreeSet<>(Sets.union(layout.groups().keySet(), joined.keySet()))
                        .stream()
                                .map(gid -> group(gid, layout.groups().getOrDefault(gid, List.of()), joined))
                                .toList(),
                configs.view(),
                observations.meter().read(System.nanoTime()),
                observations.events().view(),
                load,
                conditions.slowdown());
    }

    /** The next view counts the keys again. */
    synchronized void keysHaveChanged() {
        bucketQueries.replaceAll((gid, query) ->
                new BucketQuery(query.node(), query.timeNanos() - SETTLED_INTERVAL_NANOS, query.earlierReply()));
    }

    /** Submits a task, unless the server is down or has not finished the last one of this kind. */
    private CompletableFuture<?> submit(Address address, String name) {
        return tasks.compute(
                new Task(address, name),
                (task, last) -> last != null && !last.isDone()
                        ? last
                        : cluster.servers()
                                .running(address)
                                .map(server -> server.submit(name, ByteString.EMPTY))
                                .orElse(CompletableFuture.completedFuture(ByteString.EMPTY)));
    }

    private static void awaitBriefly(Stream<CompletableFuture<?>> results) {
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .exceptionally(stopped -> null) // the view shows that the server is down
                .completeOnTimeout(null, REPLY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Asks the member that has applied the most entries. A deposed leader may not know of a handover. */
    private Optional<CompletableFuture<?>> askForBuckets(long gid, List<Address> members) {
        Optional<BucketQuery> last = Optional.ofNullable(bucketQueries.get(gid));
        Optional<GroupBuckets> known = last.flatMap(BucketQuery::buckets);
        long latestVersion = configs.latest().map(Config::version).orElse(0L);
        if (known.filter(buckets -> buckets.isSettled(latestVersion)).isPresent()
                && System.nanoTime() - last.orElseThrow().timeNanos() < SETTLED_INTERVAL_NANOS) {
            return Optional.empty();
        }
        return members.stream()
                .filter(member -> raftOf(member).isPresent())
                .max(Comparator.comparingLong(member ->
                        raftOf(member).map(ClusterView.RaftView::lastApplied).orElse(0L)))
                .map(member -> {
                    ObservedNode node = observations.nodes().get(member);
                    node.forgetBuckets();
                    bucketQueries.put(gid, new BucketQuery(node, System.nanoTime(), known));
                    return submit(member, ObservedNode.READ_BUCKETS);
                });
    }

    private Optional<ClusterView.RaftView> raftOf(Address address) {
        return cluster.servers()
                .running(address)
                .flatMap(server -> observations.nodes().get(address).raftState());
    }

    private ClusterView.Group configGroup(RunningCluster.Layout layout) {
        return new ClusterView.Group(
                0, layout.configServers().stream().map(this::localMember).toList(), true, null, List.of(), 0);
    }

    /** A group without {@code local} servers runs in other processes. */
    private ClusterView.Group group(long gid, List<Address> local, Map<Long, List<Address>> joined) {
        boolean isRemote = local.isEmpty();
        if (isRemote) {
            remoteGroups.refresh(gid, joined.get(gid));
        }
        Optional<GroupBuckets> buckets = isRemote
                ? remoteGroups.buckets(gid)
                : Optional.ofNullable(bucketQueries.get(gid)).flatMap(BucketQuery::buckets);
        return new ClusterView.Group(
                gid,
                isRemote
                        ? remoteGroups.view(gid)
                        : local.stream().map(this::localMember).toList(),
                joined.containsKey(gid),
                buckets.map(GroupBuckets::configVersion).orElse(null),
                buckets.map(all -> all.limitedTo(MAX_BUCKETS_PER_GROUP)).orElse(List.of()),
                buckets.map(all -> Math.max(0, all.buckets().size() - MAX_BUCKETS_PER_GROUP))
                        .orElse(0));
    }

    /** A server has no node if the directories of its group were missing at the start. */
    private ClusterView.Member localMember(Address address) {
        Optional<ObservedNode> node = Optional.ofNullable(observations.nodes().get(address));
        return new ClusterView.Member(
                address.text(),
                node.map(each -> ClusterView.nameOf(each.identity())).orElse(address.text()),
                node.isPresent(),
                cluster.servers().running(address).isEmpty(),
                conditions.isCutOff(address),
                cluster.servers().failureOf(address).orElse(null),
                raftOf(address).orElse(null));
    }
}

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
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects the state of the groups. It asks the servers only when the page asks it. Thread-safe. */
final class ClusterWatcher {
    private static final int MAX_BUCKETS_PER_GROUP = 24;

    /** A server that is busy for longer than this is shown as it was before. */
    private static final long REPLY_TIMEOUT_MILLIS = 200;

    /** After this time without a reply, its state is unknown. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A server counts its keys for the status of its buckets, which takes long. So a settled group is rarely asked. */
    private static final long SETTLED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RunningCluster cluster;
    private final Conditions conditions;
    private final Observations observations;
    private final ConfigVersions configs;
    private final RemoteGroups remoteGroups = new RemoteGroups();
    private final Voters voters;
    private final Map<Task, Submission> tasks = new HashMap<>();
    private final Map<Long, BucketQuery> bucketQueries = new HashMap<>();

    private record Task(Address server, String name) {}

    private record Submission(CompletableFuture<?> result, long timeNanos) {
        boolean isOverdue() {
            return !result.isDone() && System.nanoTime() - timeNanos > SILENCE_NANOS;
        }
    }

    /** All groups; {@code config} is null if the cluster is a single group. */
    record Groups(ClusterView.Group config, List<ClusterView.Group> others) {
        Optional<ClusterView.Group> find(long gid) {
            return others.stream().filter(group -> group.gid() == gid).findFirst();
        }
    }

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
        this.voters = new Voters(cluster.servers());
    }

    /** Asks the servers for their state. */
    synchronized Groups groups() {
        RunningCluster.Layout layout = cluster.layout();
        awaitBriefly(observations.nodes().keySet().stream().map(server -> submit(server, ObservedNode.READ_RAFT)));
        if (layout.isSharded()) {
            configs.refresh();
            awaitBriefly(layout.groups().entrySet().stream()
                    .flatMap(group -> askForBuckets(group.getKey(), group.getValue()).stream()));
        }
        Set<Long> joined =
                configs.latest().map(config -> config.groups().keySet()).orElse(Set.of());
        return new Groups(
                layout.isSharded() ? configGroup(layout) : null,
                new TreeSet<>(Sets.union(layout.groups().keySet(), joined))
                        .stream()
                                .map(gid -> group(gid, layout.groups().getOrDefault(gid, List.of())))
                                .toList());
    }

    /** What a group has last reported about its buckets. */
    synchronized Optional<GroupBuckets> bucketsOf(long gid) {
        return Optional.ofNullable(bucketQueries.get(gid))
                .flatMap(BucketQuery::buckets)
                .or(() -> remoteGroups.buckets(gid));
    }

    /** The next view counts the keys again. */
    synchronized void keysHaveChanged() {
        bucketQueries.replaceAll((gid, query) ->
                new BucketQuery(query.node(), query.timeNanos() - SETTLED_INTERVAL_NANOS, query.earlierReply()));
    }

    /** Submits a task, unless the server is down or has not finished the last one of this kind. */
    private CompletableFuture<?> submit(Address address, String name) {
        Task task = new Task(address, name);
        if (!tasks.containsKey(task) || tasks.get(task).result().isDone()) {
            CompletableFuture<?> result = cluster.servers()
                    .running(address)
                    .map(server -> server.submit(name, ByteString.EMPTY))
                    .orElse(CompletableFuture.completedFuture(ByteString.EMPTY));
            tasks.put(task, new Submission(result, System.nanoTime()));
        }
        return tasks.get(task).result();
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
                .filter(server -> !isSilent(address))
                .flatMap(server -> observations.nodes().get(address).raftState());
    }

    private boolean isSilent(Address address) {
        Submission last = tasks.get(new Task(address, ObservedNode.READ_RAFT));
        return last != null && last.isOverdue();
    }

    private ClusterView.Group configGroup(RunningCluster.Layout layout) {
        List<ClusterView.Member> servers =
                layout.configServers().stream().map(this::localMember).toList();
        return new ClusterView.Group(0, servers, availabilityOf(0, servers), true, null, List.of(), 0);
    }

    /** A group without {@code local} servers runs in other processes. */
    private ClusterView.Group group(long gid, List<Address> local) {
        Optional<Config> latest = configs.latest();
        if (local.isEmpty()) {
            latest.map(config -> config.groups().get(gid)).ifPresent(servers -> remoteGroups.refresh(gid, servers));
        }
        List<ClusterView.Member> servers = local.isEmpty()
                ? remoteGroups.view(gid)
                : local.stream().map(this::localMember).toList();
        Optional<GroupBuckets> reported = bucketsOf(gid);
        List<Integer> owned = latest.filter(config -> reported.isEmpty())
                .map(config -> IntStream.range(0, config.buckets().size())
                        .filter(bucket -> config.buckets().get(bucket) == gid)
                        .boxed()
                        .toList())
                .orElse(List.of());
        List<ClusterView.Bucket> shown = reported.map(this::tilesOf)
                .orElseGet(() -> owned.stream()
                        .limit(MAX_BUCKETS_PER_GROUP)
                        .map(bucket -> new ClusterView.Bucket(bucket, "unknown", null, null))
                        .toList());
        return new ClusterView.Group(
                gid,
                servers,
                availabilityOf(gid, servers),
                latest.map(config -> config.groups().containsKey(gid)).orElse(null),
                reported.map(GroupBuckets::configVersion).orElse(null),
                shown,
                reported.map(all -> all.buckets().size()).orElse(owned.size()) - shown.size());
    }

    private List<ClusterView.Bucket> tilesOf(GroupBuckets reported) {
        return reported.limitedTo(MAX_BUCKETS_PER_GROUP).stream()
                .map(each -> new ClusterView.Bucket(
                        each.bucket(),
                        each.status(),
                        each.records(),
                        each.note() == null ? null : observations.withNames(each.note())))
                .toList();
    }

    private Availability availabilityOf(long gid, List<ClusterView.Member> servers) {
        return Availability.of(servers, voters.of(gid, servers));
    }

    /** A server has no node if the directories of its group were missing at the start. */
    private ClusterView.Member localMember(Address address) {
        Optional<ObservedNode> node = Optional.ofNullable(observations.nodes().get(address));
        return new ClusterView.Member(
                address.text(),
                node.map(each -> ClusterView.nameOf(each.identity())).orElse(address.text()),
                node.isPresent(),
                cluster.servers().running(address).isEmpty(),
                cluster.servers().running(address).isPresent() && isSilent(address),
                conditions.isCutOff(address),
                cluster.servers().failureOf(address).orElse(null),
                raftOf(address).orElse(null));
    }
}

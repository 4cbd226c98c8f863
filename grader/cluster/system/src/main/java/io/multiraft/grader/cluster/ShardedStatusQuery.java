// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.BucketState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queries the status of the config servers and of all groups in the latest configuration. */
public record ShardedStatusQuery(List<Address> configServers, GrpcCalls calls) {

    /**
     * What a group stores of a bucket.
     *
     * @param status serving, pulling or frozen
     * @param version version of the configuration with which the group last gained or lost the bucket
     * @param records number of keys; null if the server does not count them
     * @param bytes size of keys and values; null if the server does not report it
     * @param atLeast whether both are lower bounds, because the group has too much data to count
     * @param note why a transfer is delayed; null if it is not delayed
     * @param state the server's reply
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BucketInfo(
            int bucket,
            String status,
            long version,
            Long records,
            Long bytes,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean atLeast,
            String note,
            @JsonIgnore BucketState state) {
        /** Converts what a server has replied. */
        public static BucketInfo of(BucketState state) {
            return new BucketInfo(
                    state.getBucket(),
                    state.getStatus().name().toLowerCase(Locale.ROOT),
                    state.getVersion(),
                    state.hasRecords() ? state.getRecords() : null,
                    state.hasBytes() ? state.getBytes() : null,
                    state.getAtLeast(),
                    state.getNote().isEmpty() ? null : state.getNote(),
                    state);
        }

        private boolean isServed() {
            return status.equals("serving");
        }
    }

    /**
     * The status of a group. The version and the buckets are queried from its leader, or from the first reachable
     * server if there is no leader.
     *
     * @param servers status of each server
     * @param configVersion configuration version that the group has applied; null if the query gets no reply
     * @param buckets the buckets that the group serves, is pulling, or keeps as frozen copies
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ShardGroupStatus(StatusQuery.GroupStatus servers, Long configVersion, List<BucketInfo> buckets) {
        /** Lines that say how many buckets the group serves, and which ones are being transferred or deleted. */
        public List<Text> describe(long gid) {
            if (configVersion == null) {
                return List.of(Text.of("cluster.no-reply-of-group", gid));
            }
            List<BucketInfo> serving =
                    buckets.stream().filter(BucketInfo::isServed).toList();
            List<Text> lines = new ArrayList<>();
            lines.add(Text.of("cluster.group-status", gid, configVersion, serving.size(), contentOf(serving)));
            buckets.stream()
                    .filter(bucket -> !bucket.isServed())
                    .forEach(bucket -> lines.add(Text.of(
                            "cluster.bucket-status",
                            bucket.bucket(),
                            bucket.status().toUpperCase(Locale.ROOT),
                            bucket.version(),
                            contentOf(List.of(bucket)),
                            bucket.note() == null ? "" : ": " + bucket.note())));
            if (buckets.stream().anyMatch(BucketInfo::atLeast)) {
                lines.add(Text.of("cluster.counts-are-lower-bounds", gid));
            }
            return lines;
        }
    }

    /** The number and the size of the keys, as far as the server's code reports them. */
    private static Text contentOf(List<BucketInfo> buckets) {
        if (buckets.stream().anyMatch(bucket -> bucket.records() == null)) {
            return Text.of("cluster.uncounted-keys");
        }
        String records = String.format(
                Locale.ROOT,
                "%,d",
                buckets.stream().mapToLong(BucketInfo::records).sum());
        return buckets.stream().anyMatch(bucket -> bucket.bytes() == null)
                ? Text.of("cluster.keys", records)
                : Text.of(
                        "cluster.keys-and-size",
                        records,
                        megabytes(buckets.stream().mapToLong(BucketInfo::bytes).sum()));
    }

    /** A size as the status shows it. */
    public static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
    }

    /**
     * The status of the whole cluster.
     *
     * @param configServers status of the config servers
     * @param config the latest configuration; null if the config servers do not reply
     * @param groups status of each group in the configuration, by gid; empty if the configuration is unknown
     */
    public record ClusterStatus(
            StatusQuery.GroupStatus configServers, Config config, Map<Long, ShardGroupStatus> groups) {

        /** A copy in which {@code change} has been applied to the config servers and to each group. */
        public ClusterStatus withEachGroup(UnaryOperator<StatusQuery.GroupStatus> change) {
            StatusQuery.GroupStatus changedConfigServers = change.apply(configServers);
            Map<Long, ShardGroupStatus> changed = new TreeMap<>();
            groups.forEach((gid, group) -> changed.put(
                    gid, new ShardGroupStatus(change.apply(group.servers()), group.configVersion(), group.buckets())));
            return new ClusterStatus(changedConfigServers, config, changed);
        }

        /** A line for each thing that is wrong, which says what to do. */
        @JsonProperty("problems")
        public List<String> problems() {
            return Stream.concat(
                            Stream.of(configServers), groups.values().stream().map(ShardGroupStatus::servers))
                    .flatMap(group -> group.problems().stream())
                    .distinct()
                    .toList();
        }

        /** Whether all servers reply, every group has a leader, and nothing else is wrong. */
        @JsonProperty("well")
        public boolean isHealthy() {
            return config != null
                    && configServers.isHealthy()
                    && groups.values().stream()
                            .allMatch(group -> group.servers().isHealthy());
        }

        /**
         * Whether the cluster is healthy, every group has applied the latest configuration, and no bucket is being
         * transferred or deleted.
         */
        public boolean isSettled() {
            return isHealthy()
                    && groups.values().stream()
                            .allMatch(group -> group.configVersion() != null
                                    && group.configVersion() == config.version()
                                    && group.buckets().stream().allMatch(BucketInfo::isServed));
        }
    }

    /** Returns the status as soon as the cluster {@linkplain ClusterStatus#isSettled is settled}, or after {@code limit}. */
    public static ClusterStatus awaitSettled(List<Address> configServers, Duration limit) {
        try (GrpcCalls calls = new GrpcCalls(RequiredCluster.ANY, limit)) {
            return new ShardedStatusQuery(configServers, calls).awaitSettled(() -> {});
        }
    }

    /** Like the other method, within the time limit of the calls. {@code prepare} runs before each round of them. */
    public ClusterStatus awaitSettled(Runnable prepare) {
        ClusterStatus last = calls.poll(
                () -> {
                    prepare.run();
                    return poll();
                },
                ClusterStatus::isSettled);
        return last.isHealthy() || calls.isUndecided() ? last : query();
    }

    /**
     * Leaves out the buckets of each group that is not healthy. On a slow machine, counting their keys can take so long
     * that the group elects another leader. If that happened at each poll, no follower could finish a snapshot.
     */
    ClusterStatus poll() {
        return query(StatusQuery.GroupStatus::isHealthy);
    }

    /** Queries all servers once. */
    public ClusterStatus query() {
        return query(group -> true);
    }

    private ClusterStatus query(Predicate<StatusQuery.GroupStatus> needsBuckets) {
        StatusQuery.GroupStatus status = StatusQuery.examine(StatusQuery.allMembers(configServers, calls), calls);
        if (status.leader() == null) {
            return new ClusterStatus(status, null, Map.of());
        }
        Config config = queryConfig(ConfigCommands.LATEST).orElse(null);
        if (config == null) {
            return new ClusterStatus(
                    status.withProblems(List.of(Text.format("cluster.configuration-is-late"))), null, Map.of());
        }
        Map<Long, ShardGroupStatus> groups = new TreeMap<>();
        CurrentMembers members = CurrentMembers.knownTo(configServers, calls);
        members.in(config).groups().forEach((gid, servers) -> groups.put(gid, queryGroup(gid, servers, needsBuckets)));
        StuckTransfers stuck = new StuckTransfers(
                Map.copyOf(groups),
                version -> queryConfig(version).map(members::in),
                (gid, servers) -> queryGroup(gid, servers, needsBuckets));
        groups.replaceAll((gid, group) -> new ShardGroupStatus(
                group.servers().withProblems(stuck.problemsOf(gid)), group.configVersion(), group.buckets()));
        return new ClusterStatus(status.withProblems(findBucketsOfFormerGroups(config)), config, groups);
    }

    /** A bucket without an owner stays with its last one. Scripts delete a group's directories when the status is good. */
    private List<String> findBucketsOfFormerGroups(Config latest) {
        Set<Integer> ownerless = IntStream.range(0, latest.buckets().size())
                .filter(bucket -> latest.buckets().get(bucket) == Config.UNASSIGNED)
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
        Map<Long, Set<Integer>> byLastOwner = new TreeMap<>();
        for (long version = latest.version() - 1; version > 0 && !ownerless.isEmpty(); version--) {
            Config earlier = queryConfig(version).orElse(null);
            if (earlier == null) {
                return List.of(Text.format("cluster.configuration-is-late"));
            }
            for (int bucket : List.copyOf(ownerless)) {
                long gid = earlier.buckets().get(bucket);
                if (gid != Config.UNASSIGNED) {
                    byLastOwner.computeIfAbsent(gid, any -> new TreeSet<>()).add(bucket);
                    ownerless.remove(bucket);
                }
            }
        }
        return byLastOwner.entrySet().stream()
                .map(held -> Text.format(
                        "cluster.only-copy-at-former-owner", BucketNumbers.name(held.getValue()), held.getKey()))
                .toList();
    }

    /** The latest configuration with the {@link CurrentMembers} of its groups; empty if no config server returns it. */
    Optional<Config> latestWithCurrentMembers() {
        return queryConfig(ConfigCommands.LATEST)
                .map(config -> CurrentMembers.knownTo(configServers, calls).in(config));
    }

    private Optional<Config> queryConfig(long version) {
        Destination cluster = new Destination(configServers, true, calls.cluster());
        try (BlockingConfigClient client = BlockingConfigClient.open(cluster, calls.patience())) {
            return Optional.of(client.query(version));
        } catch (IncompleteException e) {
            calls.noteUndecided();
            return Optional.empty();
        }
    }

    /** Queries the servers of one group. */
    public static ShardGroupStatus queryGroup(long gid, List<Address> servers) {
        try (GrpcCalls calls = new GrpcCalls()) {
            return new ShardedStatusQuery(List.of(), calls).queryGroup(gid, servers, group -> true);
        }
    }

    private ShardGroupStatus queryGroup(
            long gid, List<Address> servers, Predicate<StatusQuery.GroupStatus> needsBuckets) {
        StatusQuery.GroupStatus examined = StatusQuery.examine(servers, calls);
        Optional<String> wrongAddresses = examined.servers().stream().anyMatch(StatusQuery.ServerStatus::reachable)
                ? ChangeCheck.findOtherServer(gid, examined.servers())
                : Optional.of(Text.format("cluster.group-does-not-answer", gid, Addresses.format(servers)));
        StatusQuery.GroupStatus status =
                examined.withProblems(wrongAddresses
                        .map(text ->
                                Text.format("cluster.wrong-addresses", text, Text.of("cluster.if-address-is-wrong")))
                        .stream()
                        .toList());
        Optional<String> serverToQuery = Optional.ofNullable(status.leader())
                .or(() -> status.servers().stream()
                        .filter(StatusQuery.ServerStatus::reachable)
                        .map(StatusQuery.ServerStatus::address)
                        .findFirst());
        return serverToQuery
                .filter(server -> needsBuckets.test(status))
                .map(server -> queryBuckets(status, new Address(server)))
                .orElseGet(() -> new ShardGroupStatus(status, null, List.of()));
    }

    private ShardGroupStatus queryBuckets(StatusQuery.GroupStatus group, Address server) {
        return new GroupClient(List.of(server), calls)
                .bucketsOf(server)
                .map(reply -> new ShardGroupStatus(
                        group,
                        reply.getConfigVersion(),
                        reply.getBucketsList().stream().map(BucketInfo::of).toList()))
                .orElseGet(() -> new ShardGroupStatus(
                        group.withProblems(GroupProblems.ofConnection(server, calls)), null, List.of()));
    }
}

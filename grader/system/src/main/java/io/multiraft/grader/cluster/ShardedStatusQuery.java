// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.grader.text.Text;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queries the status of the config servers and of all groups in the latest configuration. */
public final class ShardedStatusQuery {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ShardedStatusQuery() {}

    /**
     * What a group stores of a bucket.
     *
     * @param status serving, pulling or frozen
     * @param version version of the configuration with which the group last gained or lost the bucket
     * @param records number of keys
     * @param bytes size of keys and values
     * @param atLeast whether both are lower bounds, because the group has too much data to count
     * @param note why a transfer is delayed; null if it is not delayed
     * @param state the server's reply
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BucketInfo(
            int bucket,
            String status,
            long version,
            long records,
            long bytes,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean atLeast,
            String note,
            @JsonIgnore BucketState state) {
        /** Converts what a server has replied. */
        public static BucketInfo of(BucketState state) {
            return new BucketInfo(
                    state.getBucket(),
                    state.getStatus().name().toLowerCase(Locale.ROOT),
                    state.getVersion(),
                    state.getRecords(),
                    state.getBytes(),
                    state.getAtLeast(),
                    state.getNote().isEmpty() ? null : state.getNote(),
                    state);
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
    public record ShardGroupStatus(StatusQuery.GroupStatus servers, Long configVersion, List<BucketInfo> buckets) {}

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
                                    && group.buckets().stream()
                                            .allMatch(bucket -> bucket.status().equals("serving")));
        }
    }

    /** Returns the status as soon as the cluster {@linkplain ClusterStatus#isSettled is settled}, or after {@code limit}. */
    public static ClusterStatus awaitSettled(List<Address> configServers, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (System.nanoTime() - deadline < 0) {
            ClusterStatus cluster = poll(configServers);
            if (cluster.isSettled()) {
                return cluster;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return query(configServers, group -> true);
    }

    /**
     * Leaves out the buckets of each group that is not healthy. On a slow machine, counting their keys can take so long
     * that the group elects another leader. If that happened at each poll, no follower could finish a snapshot.
     */
    static ClusterStatus poll(List<Address> configServers) {
        return query(configServers, StatusQuery.GroupStatus::isHealthy);
    }

    /** Queries all servers; servers that do not reply within a few seconds count as unreachable. */
    private static ClusterStatus query(List<Address> configServers, Predicate<StatusQuery.GroupStatus> needsBuckets) {
        Config config = queryConfig(configServers);
        Map<Long, ShardGroupStatus> groups = new TreeMap<>();
        if (config != null) {
            CurrentMembers members = CurrentMembers.knownTo(configServers);
            members.in(config)
                    .groups()
                    .forEach((gid, servers) -> groups.put(gid, queryGroup(gid, servers, needsBuckets)));
            StuckTransfers stuck = new StuckTransfers(
                    Map.copyOf(groups),
                    version -> Optional.ofNullable(queryConfig(configServers, version))
                            .map(members::in),
                    (gid, servers) -> queryGroup(gid, servers, needsBuckets));
            groups.replaceAll((gid, group) -> new ShardGroupStatus(
                    group.servers().withProblems(stuck.problemsOf(gid)), group.configVersion(), group.buckets()));
        }
        StatusQuery.GroupStatus status = StatusQuery.examine(StatusQuery.allMembers(configServers));
        return new ClusterStatus(
                config == null ? status : status.withProblems(findBucketsOfFormerGroups(configServers, config)),
                config,
                groups);
    }

    /** A bucket without an owner stays with its last one. Scripts delete a group's directories when the status is good. */
    private static List<String> findBucketsOfFormerGroups(List<Address> configServers, Config latest) {
        Set<Integer> ownerless = IntStream.range(0, latest.buckets().size())
                .filter(bucket -> latest.buckets().get(bucket) == Config.UNASSIGNED)
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
        Map<Long, Set<Integer>> byLastOwner = new TreeMap<>();
        for (long version = latest.version() - 1; version > 0 && !ownerless.isEmpty(); version--) {
            Config earlier = queryConfig(configServers, version);
            if (earlier == null) {
                return List.of(Text.format("cluster.configuration-unknown"));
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

    /** Like {@link #queryConfig(List)}, with the {@link CurrentMembers} of the groups. */
    static Config queryConfigWithCurrentMembers(List<Address> configServers) {
        Config config = queryConfig(configServers);
        return config == null ? null : CurrentMembers.knownTo(configServers).in(config);
    }

    /** The latest configuration; null if the config servers do not reply within a few seconds. */
    private static Config queryConfig(List<Address> configServers) {
        return queryConfig(configServers, ConfigCommands.LATEST);
    }

    private static Config queryConfig(List<Address> configServers, long version) {
        try (BlockingConfigClient client = BlockingConfigClient.open(configServers, TIMEOUT)) {
            ConfigResult result = client.execute(ConfigCommands.query(version));
            return result instanceof ConfigResult.Found found ? found.config() : null;
        }
    }

    /** Queries the servers of one group. */
    public static ShardGroupStatus queryGroup(long gid, List<Address> servers) {
        return queryGroup(gid, servers, group -> true);
    }

    private static ShardGroupStatus queryGroup(
            long gid, List<Address> servers, Predicate<StatusQuery.GroupStatus> needsBuckets) {
        StatusQuery.GroupStatus examined = StatusQuery.examine(servers);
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
                .flatMap(server -> Channels.open(new Address(server)))
                .map(channel -> queryBuckets(status, channel))
                .orElseGet(() -> new ShardGroupStatus(status, null, List.of()));
    }

    private static ShardGroupStatus queryBuckets(StatusQuery.GroupStatus group, ManagedChannel channel) {
        try {
            List<BucketInfo> buckets = new ArrayList<>();
            StatusReply reply;
            int from = 0;
            do {
                reply = ShardKvServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .status(StatusRequest.newBuilder().setFirstBucket(from).build());
                reply.getBucketsList().stream().map(BucketInfo::of).forEach(buckets::add);
                from = reply.getNextBucket();
            } while (from > 0);
            return new ShardGroupStatus(group, reply.getConfigVersion(), buckets);
        } catch (StatusRuntimeException e) {
            return new ShardGroupStatus(group, null, List.of()); // any error counts as "no reply"
        } finally {
            channel.shutdownNow();
        }
    }
}

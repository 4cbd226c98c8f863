// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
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
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Queries the status of the config servers and of all groups in the latest configuration. */
public final class ShardedStatusQuery {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private ShardedStatusQuery() {}

    /**
     * What a group stores of a bucket.
     *
     * @param status serving, pulling or frozen
     * @param version version of the configuration with which the group last gained or lost the bucket
     * @param records number of keys; this and {@code bytes} are lower bounds if the group has too many keys to count
     * @param bytes size of keys and values
     * @param note why a transfer is delayed; null if it is not delayed
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BucketInfo(int bucket, String status, long version, long records, long bytes, String note) {
        private static BucketInfo of(BucketState state) {
            return new BucketInfo(
                    state.getBucket(),
                    state.getStatus().name().toLowerCase(Locale.ROOT),
                    state.getVersion(),
                    state.getRecords(),
                    state.getBytes(),
                    state.getNote().isEmpty() ? null : state.getNote());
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

        /** Whether all servers reply and every group has a leader. */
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

    /** Queries all servers; servers that do not reply within a few seconds count as unreachable. */
    public static ClusterStatus query(List<Address> configServers) {
        Config config = queryConfig(configServers);
        Map<Long, ShardGroupStatus> groups = new TreeMap<>();
        if (config != null) {
            config.groups().forEach((gid, servers) -> groups.put(gid, queryGroup(servers)));
        }
        return new ClusterStatus(StatusQuery.query(configServers), config, groups);
    }

    /** The latest configuration; null if the config servers do not reply within a few seconds. */
    static Config queryConfig(List<Address> configServers) {
        try (BlockingConfigClient client = BlockingConfigClient.open(configServers, TIMEOUT)) {
            ConfigResult result = client.execute(ConfigCommands.query(ConfigCommands.LATEST));
            return result instanceof ConfigResult.Found found ? found.config() : null;
        }
    }

    private static ShardGroupStatus queryGroup(List<Address> servers) {
        StatusQuery.GroupStatus status = StatusQuery.query(servers);
        Optional<String> serverToQuery = Optional.ofNullable(status.leader())
                .or(() -> status.servers().stream()
                        .filter(StatusQuery.ServerStatus::reachable)
                        .map(StatusQuery.ServerStatus::address)
                        .findFirst());
        return serverToQuery
                .map(server -> queryBuckets(status, server))
                .orElseGet(() -> new ShardGroupStatus(status, null, List.of()));
    }

    private static ShardGroupStatus queryBuckets(StatusQuery.GroupStatus group, String server) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(server).usePlaintext().build();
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

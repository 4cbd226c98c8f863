// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.listing.UnfinishedTransactions;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostConfig;
import io.multiraft.host.server.ClientHost;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.layer.TxnLayer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The servers to which the clients of a key-value store connect.
 *
 * @param servers the config servers, from which the clients learn the owners of the buckets, or those of the single group
 * @param isSharded whether they belong to a sharded cluster (lab 4), or are a single group that stores all keys (lab 2)
 * @param requiredCluster the cluster whose servers may execute the commands
 */
public record Destination(List<Address> servers, boolean isSharded, RequiredCluster requiredCluster) {
    /** Whichever group answers at these addresses. */
    public static Destination singleGroup(List<Address> servers) {
        return new Destination(servers, false, RequiredCluster.ANY);
    }

    /** Whichever cluster answers at these addresses. */
    public static Destination sharded(List<Address> configServers) {
        return new Destination(configServers, true, RequiredCluster.ANY);
    }

    /** A copy whose commands only {@code cluster} executes. */
    public Destination requiring(RequiredCluster cluster) {
        return new Destination(servers, isSharded, cluster);
    }

    /** Starts {@code clients} of this cluster. */
    public <C extends Node> ClientHost<C> start(List<C> clients) {
        return FileAccess.unchecked(
                () -> ClientHost.open(HostConfig.clientOf(requiredCluster), UnaryOperator.identity(), clients));
    }

    /** The layers whose code these clients need. */
    public List<Layer> layers() {
        return List.of(isSharded ? Layer.SHARD_CLIENT : Layer.KV_CLIENT);
    }

    /** The servers of each group that stores keys. May query the config servers. */
    public List<List<Address>> groups(GrpcCalls calls) {
        if (!isSharded) {
            return List.of(CurrentMembers.of(servers, calls));
        }
        return new ShardedStatusQuery(servers, calls)
                .latestWithCurrentMembers()
                .map(config -> List.copyOf(config.groups().values()))
                .orElse(List.of());
    }

    /** Creates a client, without starting it, from the implementations of {@link #layers}. */
    public KvClient createClient(Implementations code, KvClientOptions options) {
        return isSharded
                ? code.shardClient()
                        .create(RetryingConfigClient.learningServers(servers, ConfigClientOptions.DEFAULT), options)
                : code.kvClient().create(servers, options);
    }

    /**
     * Like {@link #createClient}, for transactions.
     *
     * @throws CannotRunException if these servers are a single group
     */
    public TxnClient createTxnClient(Supplier<TxnLayer> code, KvClientOptions options) {
        if (!isSharded) {
            throw new CannotRunException(Text.format("cluster.txn-needs-buckets"));
        }
        ConfigClientOptions configOptions = ConfigClientOptions.DEFAULT.withDeadline(options.deadline());
        return code.get().client(RetryingConfigClient.learningServers(servers, configOptions), options);
    }

    /**
     * What a command on {@code keys} is waiting for, for example a leader; empty if nothing is known to be missing.
     * Queries the servers, which may take a few seconds.
     */
    public Optional<String> findMissing(List<ByteString> keys) {
        try (GrpcCalls calls = new GrpcCalls(requiredCluster, Duration.ofMinutes(1))) {
            if (!isSharded) {
                return StatusQuery.query(CurrentMembers.of(servers, calls), calls)
                        .describeMissingLeader(Text.of("cluster.servers"));
            }
            return StatusQuery.query(StatusQuery.allMembers(servers, calls), calls)
                    .describeMissingLeader(Text.of("cluster.config-servers"))
                    .or(() -> new ShardedStatusQuery(servers, calls)
                            .latestWithCurrentMembers()
                            .flatMap(config -> findMissing(keys, config, calls)));
        }
    }

    private static Optional<String> findMissing(List<ByteString> keys, Config config, GrpcCalls calls) {
        return keys.stream()
                .collect(Collectors.groupingBy(
                        key -> Key2BucketID.of(key, config.buckets().size())))
                .entrySet()
                .stream()
                .flatMap(bucket -> findMissing(bucket.getKey(), bucket.getValue(), config, calls).stream())
                .findFirst();
    }

    private static Optional<String> findMissing(int bucket, List<ByteString> keys, Config config, GrpcCalls calls) {
        long gid = config.buckets().get(bucket);
        if (gid == Config.UNASSIGNED) {
            return Optional.of(Text.format("cluster.missing-owner", bucket));
        }
        StatusQuery.GroupStatus group = StatusQuery.query(config.groups().get(gid), calls);
        return group.describeMissingLeader(Text.of("cluster.servers-of-group", gid))
                .or(() -> findLock(new Address(group.leader()), keys, calls));
    }

    private static Optional<String> findLock(Address leader, List<ByteString> keys, GrpcCalls calls) {
        UnfinishedTransactions unfinished = UnfinishedTransactions.ofPages(cursor -> {
            ShardRequest get = ShardRequest.newBuilder()
                    .setCommand(TxnCommands.inspect(keys.get(0), cursor))
                    .build();
            Optional<KvReply> reply = calls.call(leader, ShardKvServiceGrpc.getDoCommandMethod(), get)
                    .join();
            return TxnCommands.leftoversIn(reply.map(KvReply::getValue).orElse(ByteString.EMPTY));
        });
        return keys.stream()
                .filter(unfinished.lockedKeys()::contains)
                .findFirst()
                .map(key -> Text.format("cluster.missing-unlock", UntrustedText.printable(key.toStringUtf8())));
    }
}

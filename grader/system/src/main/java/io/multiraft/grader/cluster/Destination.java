// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.listing.UnfinishedTransactions;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnCommands;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The servers to which the clients of a key-value store connect. */
public sealed interface Destination {
    /** The {@link io.multiraft.host.HostConfig#requiredCluster} of these clients; empty if they use any that answers. */
    Set<String> requiredCluster();

    /** The layers whose code these clients need. */
    List<Layer> layers();

    /** The servers of each group that stores keys. May query the config servers. */
    List<List<Address>> groups();

    /** Creates a client, without starting it, from the implementations of {@link #layers}. */
    KvClient createClient(Implementations code, KvClientOptions options);

    /**
     * Like {@link #createClient}, for transactions.
     *
     * @throws CannotRunException if these servers are a single group
     */
    TxnClient createTxnClient(Implementations code, KvClientOptions options);

    /**
     * What a command on {@code keys} is waiting for, for example a leader; empty if nothing is known to be missing.
     * Queries the servers, which may take a few seconds.
     */
    Optional<String> findMissing(List<ByteString> keys);

    /**
     * A single group that stores all keys (lab 2).
     *
     * @param servers addresses of its servers
     */
    record SingleGroup(List<Address> servers, Set<String> requiredCluster) implements Destination {
        /** Whichever group answers at these addresses. */
        public SingleGroup(List<Address> servers) {
            this(servers, Set.of());
        }

        @Override
        public List<Layer> layers() {
            return List.of(Layer.KV_CLIENT);
        }

        @Override
        public List<List<Address>> groups() {
            return List.of(CurrentMembers.of(servers));
        }

        @Override
        public KvClient createClient(Implementations code, KvClientOptions options) {
            return code.kvClient().create(servers, options);
        }

        @Override
        public TxnClient createTxnClient(Implementations code, KvClientOptions options) {
            throw new CannotRunException(Text.format("cluster.txn-needs-buckets"));
        }

        @Override
        public Optional<String> findMissing(List<ByteString> keys) {
            return StatusQuery.query(CurrentMembers.of(servers)).describeMissingLeader(Text.of("cluster.servers"));
        }
    }

    /**
     * A sharded cluster (lab 4), in which a client sends each command to the group that owns the bucket of the key.
     *
     * @param configServers addresses of the config servers, from which the clients learn the owners
     */
    record Sharded(List<Address> configServers, Set<String> requiredCluster) implements Destination {
        /** Whichever cluster answers at these addresses. */
        public Sharded(List<Address> configServers) {
            this(configServers, Set.of());
        }

        @Override
        public List<Layer> layers() {
            return List.of(Layer.SHARD_CLIENT);
        }

        @Override
        public List<List<Address>> groups() {
            Config config = ShardedStatusQuery.queryConfigWithCurrentMembers(configServers);
            return config == null ? List.of() : List.copyOf(config.groups().values());
        }

        @Override
        public KvClient createClient(Implementations code, KvClientOptions options) {
            return code.shardClient()
                    .create(RetryingConfigClient.learningServers(configServers, ConfigClientOptions.DEFAULT), options);
        }

        @Override
        public TxnClient createTxnClient(Implementations code, KvClientOptions options) {
            ConfigClientOptions configOptions = ConfigClientOptions.DEFAULT.withDeadline(options.deadline());
            return code.transactions()
                    .client(RetryingConfigClient.learningServers(configServers, configOptions), options);
        }

        @Override
        public Optional<String> findMissing(List<ByteString> keys) {
            return StatusQuery.query(StatusQuery.allMembers(configServers))
                    .describeMissingLeader(Text.of("cluster.config-servers"))
                    .or(() -> Optional.ofNullable(ShardedStatusQuery.queryConfigWithCurrentMembers(configServers))
                            .flatMap(config -> findMissing(keys, config)));
        }

        private static Optional<String> findMissing(List<ByteString> keys, Config config) {
            return keys.stream()
                    .collect(Collectors.groupingBy(
                            key -> Key2BucketID.of(key, config.buckets().size())))
                    .entrySet()
                    .stream()
                    .flatMap(bucket -> findMissing(bucket.getKey(), bucket.getValue(), config).stream())
                    .findFirst();
        }

        private static Optional<String> findMissing(int bucket, List<ByteString> keys, Config config) {
            long gid = config.buckets().get(bucket);
            if (gid == Config.UNASSIGNED) {
                return Optional.of(Text.format("cluster.missing-owner", bucket));
            }
            StatusQuery.GroupStatus group = StatusQuery.query(config.groups().get(gid));
            return group.describeMissingLeader(Text.of("cluster.servers-of-group", gid))
                    .or(() -> findLock(new Address(group.leader()), keys));
        }

        private static Optional<String> findLock(Address leader, List<ByteString> keys) {
            try (GrpcCalls calls = new GrpcCalls()) {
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
    }
}

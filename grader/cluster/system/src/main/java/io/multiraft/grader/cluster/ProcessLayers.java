// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.digest.DigestingService;
import io.multiraft.grader.listing.ListingStore;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.kv.KvLayers;
import io.multiraft.shard.ShardLayers;
import io.multiraft.txn.layer.TxnLayer;
import java.util.List;

/** The layers whose code runs in each kind of process. */
public final class ProcessLayers {
    /** Layers of a server of the key-value store. */
    public static final List<Layer> KV_SERVER = List.of(Layer.RAFT, Layer.KV);

    /** Layers of a config server. */
    public static final List<Layer> CONFIG_SERVER = List.of(Layer.RAFT, Layer.KV, Layer.CONFIG);

    /** Layers of a server of the sharded store. It needs the client to recover transactions. */
    public static final List<Layer> SHARD_SERVER = List.of(Layer.RAFT, Layer.KV, Layer.SHARD, Layer.SHARD_CLIENT);

    /** Layers of a process that runs a whole sharded cluster. */
    public static final List<Layer> SHARDED_CLUSTER =
            List.of(Layer.RAFT, Layer.KV, Layer.CONFIG, Layer.SHARD, Layer.SHARD_CLIENT);

    private ProcessLayers() {}

    /** Combines the implementations for a server of the sharded store. */
    public static ShardLayers shardServer(Implementations code) {
        return new ShardLayers(
                code.raft(),
                DigestingService.around(code.service()),
                ListingStore.around(code.kvStore()),
                transactions(code).around(code.shard()));
    }

    /** The transactions of {@code code}, which name their protocol. */
    public static TxnLayer transactions(Implementations code) {
        return code.transactions().speaking(code.versionOf(Layer.SHARD));
    }

    /** The layers that store data in a server of this {@code kind}, lowest first. */
    static List<Layer> storing(String kind) {
        return switch (kind) {
            case RaftOnlyServer.KIND -> List.of(Layer.RAFT);
            case ConfigLayers.KIND -> CONFIG_SERVER;
            case ShardLayers.KIND -> List.of(Layer.RAFT, Layer.KV, Layer.SHARD);
            default -> KV_SERVER;
        };
    }

    /** Combines the implementations for a config server. */
    public static ConfigLayers configServer(Implementations code) {
        return new ConfigLayers(code.raft(), DigestingService.around(code.service()), code.config());
    }

    /** Combines the implementations for a server of the key-value store. */
    public static KvLayers kvServer(Implementations code) {
        return new KvLayers(code.raft(), DigestingService.around(code.service()), ListingStore.around(code.kvStore()));
    }
}

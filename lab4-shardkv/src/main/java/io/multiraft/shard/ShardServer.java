// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.node.Address;
import io.multiraft.node.LayerContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.util.List;

/** A server of a group that owns buckets. It connects the layers with each other and with the RPCs. */
public final class ShardServer implements Node {
    /** The layers of a shard server, lowest first. Each layer can come from a different implementation. */
    public interface Layers {
        /** Lab 1. */
        RaftFactory raft();

        /** The replicated service of lab 2. */
        ServiceFactory service();

        /** The key-value store of lab 2. */
        KvStoreFactory store();

        /** Lab 4. */
        ShardFactory shard();
    }

    private final ShardMember member;
    private final ReplicatedService service;
    private final ConfigClient configClient;

    /**
     * Creates a server that has not been started.
     *
     * @param gid gid of the server's group
     * @param members all servers of the group, including this one
     * @param configServers all config servers, at least one
     * @throws IllegalArgumentException if {@code gid} is 0, which marks buckets without an owner
     */
    public ShardServer(
            Layers layers, long gid, List<Address> members, List<Address> configServers, ShardOptions options) {
        this(layers, gid, members, new RetryingConfigClient(configServers, options.configClient()), options);
    }

    ShardServer(Layers layers, long gid, List<Address> members, ConfigClient configClient, ShardOptions options) {
        if (gid == Config.UNASSIGNED) {
            throw new IllegalArgumentException("gid must not be 0, which marks buckets without an owner");
        }
        member = layers.shard().create(gid, new StoreOfBuckets(layers.store().create(options.limits())), options);
        service = layers.service().create(layers.raft(), members, member.application(), options.service());
        this.configClient = configClient;
    }

    /** Status of the server's Raft layer. To be called on the node's event loop, after {@link #start}. */
    public RaftStatus status() {
        return service.status();
    }

    @Override
    public void start(NodeContext context, Services services) {
        service.start(new LayerContext(context, "service"), services);
        configClient.start(context, services);
        member.start(new ContextWithoutStorage(context), service, configClient);
        services.handleAsync(ShardKvServiceGrpc.getDoCommandMethod(), member::doCommand);
        services.handleAsync(ShardKvServiceGrpc.getPullMethod(), member::pull);
        services.handleAsync(ShardKvServiceGrpc.getPushMethod(), member::push);
        services.handleAsync(ShardKvServiceGrpc.getDeleteMethod(), member::delete);
        services.handle(ShardKvServiceGrpc.getStatusMethod(), member::status);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.grpc.ServiceDescriptor;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.host.membership.ConfigLink;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.RaftAccess;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.ServiceFactory;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.util.List;

/** The layers of a shard server, and how the host runs them. */
public record ShardLayers(RaftFactory raft, ServiceFactory service, KvStoreFactory store, ShardFactory shard)
        implements ShardServer.Layers {

    /** The kind of node that is recorded in the server's data directory. */
    public static final String KIND = "shard";

    private static final List<ServiceDescriptor> SERVICES =
            List.of(ShardKvServiceGrpc.getServiceDescriptor(), RaftServiceGrpc.getServiceDescriptor());

    /**
     * Defines a server that runs as a real process.
     *
     * @param gid gid of the server's group, not 0
     * @param id position of the server in {@code members}, from 1
     * @param members all servers of the group
     * @param configServers the config servers; the server finds the leader if they are not all
     */
    public ServerDefinition define(
            long gid, int id, List<Address> members, List<Address> configServers, ShardOptions options) {
        return define(gid, GroupPosition.of(id, members), configServers, options);
    }

    /** Like {@link #define(long, int, List, List, ShardOptions)}, also for a server that joins a running group. */
    public ServerDefinition define(
            long gid, GroupPosition position, List<Address> configServers, ShardOptions options) {
        RaftAccess access = new RaftAccess(raft, position);
        ShardLayers layers = new ShardLayers(access, service, store, shard);
        ConfigLink link = new ConfigLink(gid, configServers);
        ConfigClient retrying = RetryingConfigClient.learningServers(configServers, options.configClient());
        ConfigClient configClient = new ReportingConfigClient(new MaskingConfigClient(retrying, gid, link), gid, link);
        ShardServer server = new ShardServer(layers, gid, position.membersWithSelf(), configClient, options);
        NodeIdentity identity = new NodeIdentity(KIND, gid + "-" + position.id());
        return ServerDefinition.groupMember(identity, access, SERVICES, server, server::status)
                .withRules(ShardRequestRules.ALL)
                .withConfigLink(link);
    }
}

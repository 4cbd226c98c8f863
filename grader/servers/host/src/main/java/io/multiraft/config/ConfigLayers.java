// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import io.grpc.ServiceDescriptor;
import io.grpc.StatusException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.host.RequestRules;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.RaftAccess;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.host.transport.Caller;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import java.util.List;

/** The layers of a config server, lowest first. Each can come from a different implementation. */
public record ConfigLayers(RaftFactory raft, ServiceFactory service, ConfigFactory config) {

    /** The kind of node that is recorded in the server's data directory. */
    public static final String KIND = "config";

    private static final List<ServiceDescriptor> SERVICES =
            List.of(ConfigServiceGrpc.getServiceDescriptor(), RaftServiceGrpc.getServiceDescriptor());

    /**
     * Describes a server that runs as a real process, with network and disk.
     *
     * @param id the position of the server in {@code members}, counted from 1
     * @param members the addresses of all config servers
     * @param nBuckets the cluster's number of buckets, from 1 to {@link Config#MAX_BUCKETS}; the same for all members
     */
    public ServerDefinition define(int id, List<Address> members, ServiceOptions options, int nBuckets) {
        return define(GroupPosition.of(id, members), options, nBuckets);
    }

    /** Like {@link #define(int, List, ServiceOptions, int)}, also for a server that joins a running group. */
    public ServerDefinition define(GroupPosition position, ServiceOptions options, int nBuckets) {
        RaftAccess access = new RaftAccess(raft, position);
        Application<ConfigCommand> application = config.create(nBuckets);
        ReplicatedService replicated = service.create(access, position.membersWithSelf(), application, options);
        ConfigServer server = new ConfigServer(replicated, nBuckets);
        AppliedConfigs configs = new AppliedConfigs(application, replicated, nBuckets);
        NodeIdentity identity = new NodeIdentity(KIND, Integer.toString(position.id()));
        return ServerDefinition.groupMember(identity, access, SERVICES, configs.watching(server), server::status)
                .withFormerGroups(configs)
                .withRules(RequestRules.NONE.with(ConfigServiceGrpc.getDoCommandMethod(), ConfigLayers::admitCommand));
    }

    /** Clients without an id get no session. In a shared one, the command of one would pass for a retry of another. */
    private static ConfigRequest admitCommand(ConfigRequest request, Caller caller) throws StatusException {
        RequestRules.requireCommand(
                request.getCommand().getCommandCase() != ConfigCommand.CommandCase.COMMAND_NOT_SET,
                request.getSequence());
        return request.getClientId() == 0 ? request.toBuilder().clearSequence().build() : request;
    }
}

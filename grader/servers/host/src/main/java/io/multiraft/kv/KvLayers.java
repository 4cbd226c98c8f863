// SPDX-License-Identifier: Apache-2.0
package io.multiraft.kv;

import io.grpc.ServiceDescriptor;
import io.grpc.StatusException;
import io.multiraft.host.RequestRules;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.RaftAccess;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.host.transport.Caller;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import java.util.List;

/** The layers of a key-value server, lowest first. Each can come from a different implementation. */
public record KvLayers(RaftFactory raft, ServiceFactory service, KvStoreFactory store) {

    /** The kind of node that is recorded in the server's data directory. */
    public static final String KIND = "kv";

    private static final List<ServiceDescriptor> SERVICES =
            List.of(KvServiceGrpc.getServiceDescriptor(), RaftServiceGrpc.getServiceDescriptor());

    /**
     * Describes a server that runs as a real process, with network and disk.
     *
     * @param id the position of the server in {@code members}, counted from 1
     * @param members the addresses of all servers in the group
     */
    public ServerDefinition define(int id, List<Address> members, ServiceOptions options, KvLimits limits) {
        return define(GroupPosition.of(id, members), options, limits);
    }

    /** Like {@link #define(int, List, ServiceOptions, KvLimits)}, also for a server that joins a running group. */
    public ServerDefinition define(GroupPosition position, ServiceOptions options, KvLimits limits) {
        RaftAccess access = new RaftAccess(raft, position);
        KvServer server =
                new KvServer(service.create(access, position.membersWithSelf(), store.create(limits), options));
        NodeIdentity identity = new NodeIdentity(KIND, Integer.toString(position.id()));
        return ServerDefinition.groupMember(identity, access, SERVICES, server, server::status)
                .withRules(RequestRules.NONE.with(KvServiceGrpc.getDoCommandMethod(), KvLayers::admitCommand));
    }

    /** A rule of each server with a store: without a session, a retry of an Append would append twice. */
    public static void requireSessionForAppend(KvCommand command, long clientId, long sequence) throws StatusException {
        RequestRules.require(
                command.getOperation() != Operation.APPEND || (clientId != 0 && sequence != 0),
                "an Append needs a client_id and a sequence other than 0, so that a retry does not append twice");
    }

    /** Clients without an id get no session. In a shared one, the command of one would pass for a retry of another. */
    private static KvRequest admitCommand(KvRequest request, Caller caller) throws StatusException {
        RequestRules.requireCommand(request.hasCommand(), request.getSequence());
        requireSessionForAppend(request.getCommand(), request.getClientId(), request.getSequence());
        return request.getClientId() == 0 ? request.toBuilder().clearSequence().build() : request;
    }
}

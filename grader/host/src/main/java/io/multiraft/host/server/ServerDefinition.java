// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.grpc.ServiceDescriptor;
import io.multiraft.host.RequestRules;
import io.multiraft.host.membership.ConfigLink;
import io.multiraft.host.membership.MemberOptions;
import io.multiraft.host.rpc.Author;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.raft.RaftStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Everything that a {@link Server} needs to run. Each lab defines its own kind of server. A definition can be used for
 * one start only, because it contains the node. Begin with {@link #groupMember}, and add what differs from its
 * defaults with the methods {@code with…}.
 *
 * @param identity the node to which the data directory belongs
 * @param address the server's address
 * @param peers the other members of its group
 * @param services the services that any gRPC client can call
 * @param node the server's node, which has not been started yet
 * @param status returns the status of the node's Raft; called on the node's event loop after its start
 * @param configLink present if the server belongs to a group that owns buckets
 * @param firstStart whether the user has stated that the server has never been a member of its group
 * @param diskBytesPerSecond a limit on the rate at which the server writes, for experiments; 0 for no limit
 * @param raft reaches the node's Raft; without it, the leadership cannot be transferred and the members cannot change
 * @param rules what the server demands of requests to the services of its lab
 * @param code for each layer that stores data, whose code it runs; empty if that is not known
 */
public record ServerDefinition(
        NodeIdentity identity,
        Address address,
        Set<Address> peers,
        List<ServiceDescriptor> services,
        Node node,
        Supplier<RaftStatus> status,
        Optional<ConfigLink> configLink,
        boolean firstStart,
        long diskBytesPerSecond,
        Optional<RaftAccess> raft,
        RequestRules rules,
        Map<String, Author> code) {

    public ServerDefinition {
        services = List.copyOf(services);
        peers = Set.copyOf(peers);
        code = Map.copyOf(code);
    }

    /** A copy for a server of a group that owns buckets. */
    public ServerDefinition withConfigLink(ConfigLink link) {
        return with(copy -> copy.configLink = Optional.of(link));
    }

    /** A copy with another value of {@link #firstStart}. */
    public ServerDefinition withFirstStart(boolean isFirstStart) {
        return with(copy -> copy.firstStart = isFirstStart);
    }

    /** A copy with another value of {@link #diskBytesPerSecond}. */
    public ServerDefinition withDiskRate(long bytesPerSecond) {
        return with(copy -> copy.diskBytesPerSecond = bytesPerSecond);
    }

    /** A copy with another node, usually one that wraps {@link #node}. */
    public ServerDefinition withNode(Node newNode) {
        return with(copy -> copy.node = newNode);
    }

    /** A copy with other {@link #rules}. */
    public ServerDefinition withRules(RequestRules newRules) {
        return with(copy -> copy.rules = newRules);
    }

    /** A copy with another value of {@link #code}. */
    public ServerDefinition withCode(Map<String, Author> newCode) {
        return with(copy -> copy.code = newCode);
    }

    private ServerDefinition with(Consumer<Copy> change) {
        Copy copy = new Copy(this);
        change.accept(copy);
        return new ServerDefinition(
                identity,
                address,
                peers,
                services,
                copy.node,
                status,
                copy.configLink,
                copy.firstStart,
                copy.diskBytesPerSecond,
                raft,
                copy.rules,
                copy.code);
    }

    /** The components in which a copy can differ from the original. */
    private static final class Copy {
        Node node;
        Optional<ConfigLink> configLink;
        boolean firstStart;
        long diskBytesPerSecond;
        RequestRules rules;
        Map<String, Author> code;

        Copy(ServerDefinition original) {
            node = original.node;
            configLink = original.configLink;
            firstStart = original.firstStart;
            diskBytesPerSecond = original.diskBytesPerSecond;
            rules = original.rules;
            code = original.code;
        }
    }

    MemberOptions memberOptions() {
        boolean joins = raft.filter(access -> access.position().joins()).isPresent();
        return new MemberOptions(identity.kind(), address, peers, configLink, firstStart, joins);
    }

    /** Defines a member of a group, whose {@code node} creates its Raft with {@code raft}. */
    public static ServerDefinition groupMember(
            NodeIdentity identity,
            RaftAccess raft,
            List<ServiceDescriptor> services,
            Node node,
            Supplier<RaftStatus> status) {
        Address self = raft.position().address();
        Set<Address> peers = new HashSet<>(raft.position().members());
        peers.remove(self);
        return new ServerDefinition(
                identity,
                self,
                peers,
                services,
                raft.pace(node),
                status,
                /* configLink= */ Optional.empty(),
                /* firstStart= */ false,
                /* diskBytesPerSecond= */ 0,
                Optional.of(raft),
                RequestRules.NONE,
                /* code= */ Map.of());
    }
}

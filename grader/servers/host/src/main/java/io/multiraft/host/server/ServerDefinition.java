// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.common.collect.Sets;
import io.grpc.ServiceDescriptor;
import io.multiraft.host.RequestRules;
import io.multiraft.host.membership.ConfigLink;
import io.multiraft.host.membership.FormerGroups;
import io.multiraft.host.membership.MemberOptions;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.raft.RaftStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Everything that a {@link Server} needs to run. Each lab defines its own kind of server. A definition can be used for
 * one start only, because it contains the node. Begin with {@link #groupMember}, and add what differs from its
 * defaults with the methods {@code with…}.
 *
 * @param identity the node to which the data directory belongs
 * @param raft reaches the node's Raft, and knows its position in the group
 * @param services the services that any gRPC client can call
 * @param node the server's node, which has not been started yet
 * @param status returns the status of the node's Raft; called on the node's event loop after its start
 * @param configLink present if the server belongs to a group that owns buckets
 * @param firstStart whether the user has stated that the server has never been a member of its group
 * @param diskBytesPerSecond a limit on the rate at which the server writes, for experiments; 0 for no limit
 * @param rules what the server demands of requests to the services of its lab
 * @param code for each layer that stores data, the code that it runs; empty if that is not known
 * @param formerGroups the groups that have left, if this is a config server
 */
public record ServerDefinition(
        NodeIdentity identity,
        RaftAccess raft,
        List<ServiceDescriptor> services,
        Node node,
        Supplier<RaftStatus> status,
        Optional<ConfigLink> configLink,
        boolean firstStart,
        long diskBytesPerSecond,

        RequestRules rules,
        Map<String, Code> code,
        FormerGroups formerGroups) {

    public ServerDefinition {
        services = List.copyOf(services);

        code = Map.copyOf(code);
    }

    /** The server's address. */
    public Address address() {
        return raft.position().address();
    }

    /** The other members of its group. */
    public Set<Address> peers() {
        return Sets.difference(Set.copyOf(raft.position().members()), Set.of(address()));
    }

    /** A copy for a server of a group that owns buckets. */
    public ServerDefinition withConfigLink(ConfigLink link) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                node,
                status,
                Optional.of(link),
                firstStart,
                diskBytesPerSecond,
                rules,
                code,
                formerGroups);
    }

    /** A copy with another value of {@link #firstStart}. */
    public ServerDefinition withFirstStart(boolean isFirstStart) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                node,
                status,
                configLink,
                isFirstStart,
                diskBytesPerSecond,
                rules,
                code,
                formerGroups);
    }

    /** A copy with another value of {@link #diskBytesPerSecond}. */
    public ServerDefinition withDiskRate(long bytesPerSecond) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                node,
                status,
                configLink,
                firstStart,
                bytesPerSecond,
                rules,
                code,
                formerGroups);
    }

    /** A copy with another node, usually one that wraps {@link #node}. */
    public ServerDefinition withNode(Node newNode) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                newNode,
                status,
                configLink,
                firstStart,
                diskBytesPerSecond,
                rules,
                code,
                formerGroups);
    }

    /** A copy with other {@link #rules}. */
    public ServerDefinition withRules(RequestRules newRules) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                node,
                status,
                configLink,
                firstStart,
                diskBytesPerSecond,
                newRules,
                code,
                formerGroups);
    }

    /** A copy with another value of {@link #code}. */
    public ServerDefinition withCode(Map<String, Code> newCode) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                node,
                status,
                configLink,
                firstStart,
                diskBytesPerSecond,
                rules,
                newCode,
                formerGroups);
    }

    /** A copy for a config server. */
    public ServerDefinition withFormerGroups(FormerGroups groups) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                node,
                status,
                configLink,
                firstStart,
                diskBytesPerSecond,
                rules,
                code,
                groups);
    }

    MemberOptions memberOptions() {
        boolean joins = raft.position().joins();
        return new MemberOptions(
                identity.kind(), address(), peers(), configLink, firstStart, joins, code, formerGroups);
    }

    /** Defines a member of a group, whose {@code node} creates its Raft with {@code raft}. */
    public static ServerDefinition groupMember(
            NodeIdentity identity,
            RaftAccess raft,
            List<ServiceDescriptor> services,
            Node node,
            Supplier<RaftStatus> status) {
        return new ServerDefinition(
                identity,
                raft,
                services,
                raft.pace(node),
                status,
                /* configLink= */ Optional.empty(),
                /* firstStart= */ false,
                /* diskBytesPerSecond= */ 0,
                RequestRules.NONE,
                /* code= */ Map.of(),
                FormerGroups.NONE);
    }
}

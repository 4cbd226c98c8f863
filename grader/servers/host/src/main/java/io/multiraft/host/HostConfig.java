// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.grpc.ServiceDescriptor;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Set;

/**
 * Configuration of a {@link Host}.
 *
 * @param self the node's address. A server listens there, unless {@code routes} says otherwise; with port 0 the system
 *     chooses the port
 * @param isServer whether the node accepts connections; a client only sends requests
 * @param services the services that any gRPC client can call; all their methods must be unary
 * @param limits timeouts and memory limits
 * @param listener is notified of trace events and failures
 * @param routes where to listen and connect, if not at the nodes' own addresses
 * @param peers the other members of the node's group; the node waits for them before it starts ({@link Host#start})
 * @param requiredCluster the cluster whose servers may execute the node's requests
 */
public record HostConfig(
        Address self,
        boolean isServer,
        List<ServiceDescriptor> services,
        HostLimits limits,
        HostListener listener,
        Routes routes,
        Set<Address> peers,
        RequiredCluster requiredCluster) {

    public HostConfig {
        services = List.copyOf(services);
        peers = Set.copyOf(peers);
    }

    /** Configuration of a server at {@code address} that serves {@code services}, with the default limits. */
    public static HostConfig server(Address address, ServiceDescriptor... services) {
        return of(address, true, List.of(services), RequiredCluster.ANY);
    }

    /** Configuration of a client, which does not listen. Servers see {@code name} as the sender of its requests. */
    public static HostConfig client(Address name) {
        return of(name, false, List.of(), RequiredCluster.ANY);
    }

    /** Configuration of a client of {@code cluster} that is named after this process. */
    public static HostConfig clientOf(RequiredCluster cluster) {
        Address name = new Address("client-" + ProcessHandle.current().pid());
        return of(name, false, List.of(), cluster);
    }

    private static HostConfig of(
            Address self, boolean isServer, List<ServiceDescriptor> services, RequiredCluster cluster) {
        return new HostConfig(
                self, isServer, services, HostLimits.DEFAULT, HostListener.SILENT, Routes.DIRECT, Set.of(), cluster);
    }

    /** A copy with another listener. */
    public HostConfig withListener(HostListener newListener) {
        return new HostConfig(self, isServer, services, limits, newListener, routes, peers, requiredCluster);
    }

    /** A copy with other limits. */
    public HostConfig withLimits(HostLimits newLimits) {
        return new HostConfig(self, isServer, services, newLimits, listener, routes, peers, requiredCluster);
    }

    /** A copy with other routes. */
    public HostConfig withRoutes(Routes newRoutes) {
        return new HostConfig(self, isServer, services, limits, listener, newRoutes, peers, requiredCluster);
    }

    /** A copy for a member of a group, whose other members are {@code newPeers}. */
    public HostConfig withPeers(Set<Address> newPeers) {
        return new HostConfig(self, isServer, services, limits, listener, routes, newPeers, requiredCluster);
    }
}

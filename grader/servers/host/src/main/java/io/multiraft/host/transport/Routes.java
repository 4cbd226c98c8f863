// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import io.multiraft.node.Address;
import java.util.Map;
import java.util.Optional;

/**
 * Where to listen and connect if that differs from the nodes' addresses, for example because of a proxy or port
 * forwarding. Only the transport uses routes: nodes always refer to each other by their addresses.
 *
 * @param listen where the node listens, if not at its own address; port 0 lets the system choose the port
 * @param overrides for peers that are not reachable at their own address: where to connect instead
 */
public record Routes(Optional<Address> listen, Map<Address, Address> overrides) {

    /** All nodes listen at their own addresses. */
    public static final Routes DIRECT = new Routes(Optional.empty(), Map.of());

    public Routes {
        overrides = Map.copyOf(overrides);
    }

    /** The address at which {@code peer} is reachable. */
    Address routeTo(Address peer) {
        return overrides.getOrDefault(peer, peer);
    }
}

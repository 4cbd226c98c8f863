// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import io.grpc.ServerServiceDefinition;
import io.grpc.StatusException;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides with whom a node may have streams. Called on the node's event loop. */
public interface ConnectionGuard {

    /** The guard of a node that is no member of a group. It accepts all calls. */
    ConnectionGuard NONE = new ConnectionGuard() {};

    /** Refuses a call unless this server is the one that a caller means; see {@link RequiredCluster}. */
    default void check(Set<String> directoryIds, Optional<String> directoryKey) throws StatusException {}

    /** The gRPC services through which guards talk to each other. */
    default List<ServerServiceDefinition> services() {
        return List.of();
    }

    /** Whether a stream to {@code peer} may be opened now. If not, requests stay queued until their deadline. */
    default boolean mayConnect(Address peer) {
        return true;
    }

    /** The header for a new stream to {@code peer}. */
    default Optional<Greeting> greetingFor(Address peer) {
        return Optional.empty();
    }

    /**
     * Whether to accept a stream. No request of a refused stream reaches the node.
     *
     * @param greeting empty if the stream comes from a client
     */
    default boolean accepts(Address from, Optional<Greeting> greeting) {
        return true;
    }

    /** Changes whenever the guard may refuse a server that it has accepted. Older streams with servers are then closed. */
    default int revision() {
        return 0;
    }

    /** Who has opened a stream that this guard {@link #accepts}. */
    default Caller identify(Address from, Optional<Greeting> greeting) {
        return Caller.CLIENT;
    }

    /** The guard of {@code peer} has refused a stream. */
    default void refusedBy(Address peer) {}
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.node.Address;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a node starts. If a restarted member of a group started immediately, it would hear nothing from its
 * leader until their connection is up again. Its election timeout could elapse, and it could depose the leader. So a
 * member waits until
 *
 * <ul>
 *   <li>a peer sends a request, as leaders and candidates do, or
 *   <li>all peers are connected, as happens when the whole group is started together, or
 *   <li>a timeout elapses, because peers may be down.
 * </ul>
 *
 * <p>Used only on the event loop.
 */
final class StartGate {
    private final Set<Address> peers;
    private final Set<Address> unconnectedPeers;
    private Optional<Runnable> pendingStart = Optional.empty();
    private boolean open;

    /** A gate for a member with these {@code peers}; it is open from the beginning if there are none. */
    StartGate(Set<Address> peers) {
        this.peers = peers;
        this.unconnectedPeers = new HashSet<>(peers);
        this.open = peers.isEmpty();
    }

    /** Runs {@code start} once: immediately if the gate is open, otherwise as soon as it opens. */
    void whenOpen(Runnable start) {
        pendingStart = Optional.of(start);
        runIfOpen();
    }

    /** Opens the gate if the request came from a peer. */
    void requestReceived(Address from) {
        if (peers.contains(from)) {
            open();
        }
    }

    /** Opens the gate if {@code from} was the last peer without a connection to this node. */
    void peerConnected(Address from) {
        unconnectedPeers.remove(from);
        if (unconnectedPeers.isEmpty()) {
            open();
        }
    }

    /** Opens the gate. */
    void open() {
        open = true;
        runIfOpen();
    }

    private void runIfOpen() {
        if (open) {
            Optional<Runnable> start = pendingStart;
            pendingStart = Optional.empty();
            start.ifPresent(Runnable::run);
        }
    }
}

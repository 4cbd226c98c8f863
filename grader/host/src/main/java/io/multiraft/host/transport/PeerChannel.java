// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.net.InetAddresses;
import io.grpc.ManagedChannel;
import io.multiraft.node.Address;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The gRPC channel to an address whose host name may be unknown at first, or may later stand for another machine. Used
 * only on the event loop.
 */
final class PeerChannel {
    private static final long LOOKUP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Address address;
    private final Executor loop;
    private final Function<InetSocketAddress, ManagedChannel> channelFactory;
    private final Runnable onReplaced;
    private Optional<InetSocketAddress> resolved = Optional.empty();
    private Optional<ManagedChannel> channel = Optional.empty();
    private long nextLookupNanos = System.nanoTime();
    private boolean isNamed;
    private boolean lookingUp;
    private boolean closed;

    /** Prepares the channel; {@code onReplaced} is called whenever there is a new one. */
    PeerChannel(
            Address address,
            Executor loop,
            Function<InetSocketAddress, ManagedChannel> channelFactory,
            Runnable onReplaced) {
        this.address = address;
        this.loop = loop;
        this.channelFactory = channelFactory;
        this.onReplaced = onReplaced;
    }

    /** The channel; empty until the host name has been resolved. */
    Optional<ManagedChannel> get() {
        return channel;
    }

    /** Tries to connect again now, and resolves the host name again unless that has just been done. */
    void reconnect() {
        channel.ifPresent(ManagedChannel::resetConnectBackoff);
        if (!lookingUp && System.nanoTime() - nextLookupNanos >= 0) {
            lookingUp = true;
            CompletableFuture<Void> unused =
                    SocketAddresses.resolveInBackground(address).thenAcceptAsync(this::handleLookup, loop);
        }
    }

    /** Follows the host name even while the channel works, because another server may have taken the old IP address. */
    void followName() {
        if (isNamed && !lookingUp && System.nanoTime() - nextLookupNanos >= 0) {
            lookingUp = true;
            CompletableFuture<Void> unused = SocketAddresses.hasMoved(resolved.orElseThrow())
                    .thenCompose(hasMoved -> hasMoved
                            ? SocketAddresses.resolveInBackground(address)
                            : CompletableFuture.completedFuture(Optional.<InetSocketAddress>empty()))
                    .thenAcceptAsync(this::handleLookup, loop);
        }
    }

    private void handleLookup(Optional<InetSocketAddress> found) {
        lookingUp = false;
        nextLookupNanos = System.nanoTime() + LOOKUP_INTERVAL_NANOS;
        if (!closed && found.isPresent() && !found.equals(resolved)) {
            Optional<ManagedChannel> previous = channel;
            resolved = found;
            isNamed = !InetAddresses.isInetAddress(found.get().getHostString());
            channel = found.map(channelFactory);
            previous.ifPresent(ManagedChannel::shutdownNow);
            onReplaced.run();
        }
    }

    /** Closes the channel. */
    void close() {
        closed = true;
        channel.ifPresent(ManagedChannel::shutdownNow);
    }
}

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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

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
    private final Consumer<Throwable> onFailure;
    private Optional<InetSocketAddress> resolved = Optional.empty();
    private Optional<ManagedChannel> channel = Optional.empty();
    private long nextLookupNanos = System.nanoTime();
    private boolean isNamed;
    private boolean lookingUp;
    private boolean closed;

    /** {@code onReplaced} is called whenever there is a new channel, and {@code onFailure} if none could be created. */
    PeerChannel(
            Address address,
            Executor loop,
            Function<InetSocketAddress, ManagedChannel> channelFactory,
            Runnable onReplaced,
            Consumer<Throwable> onFailure) {
        this.address = address;
        this.loop = loop;
        this.channelFactory = channelFactory;
        this.onReplaced = onReplaced;
        this.onFailure = onFailure;
    }

    /** The channel; empty until the host name has been resolved. */
    Optional<ManagedChannel> get() {
        return channel;
    }

    /** Tries to connect again now, and resolves the host name again unless that has just been done. */
    void reconnect() {
        channel.ifPresent(ManagedChannel::resetConnectBackoff);
        lookUpIfDue(() -> SocketAddresses.resolveInBackground(address));
    }

    /** Follows the host name even while the channel works, because another server may have taken the old IP address. */
    void followName() {
        if (isNamed) {
            InetSocketAddress present = resolved.orElseThrow();
            lookUpIfDue(() -> SocketAddresses.hasMoved(present)
                    .thenCompose(hasMoved -> hasMoved
                            ? SocketAddresses.resolveInBackground(address)
                            : CompletableFuture.completedFuture(present)));
        }
    }

    private void lookUpIfDue(Supplier<CompletableFuture<InetSocketAddress>> lookup) {
        if (!lookingUp && System.nanoTime() - nextLookupNanos >= 0) {
            lookingUp = true;
            CompletableFuture<Void> _ =
                    lookup.get().thenAcceptAsync(this::use, loop).whenCompleteAsync(this::endLookup, loop);
        }
    }

    private void use(InetSocketAddress found) {
        if (!closed && !Optional.of(found).equals(resolved)) {
            Optional<ManagedChannel> previous = channel;
            channel = Optional.of(channelFactory.apply(found)); // first, so that a failure leads to another attempt
            resolved = Optional.of(found);
            isNamed = !InetAddresses.isInetAddress(found.getHostString());
            previous.ifPresent(ManagedChannel::shutdownNow);
            onReplaced.run();
        }
    }

    private void endLookup(Void result, Throwable failure) {
        lookingUp = false;
        nextLookupNanos = System.nanoTime() + LOOKUP_INTERVAL_NANOS;
        if (failure != null && !closed) {
            onFailure.accept(failure.getCause());
        }
    }

    /** Closes the channel. */
    void close() {
        closed = true;
        channel.ifPresent(ManagedChannel::shutdownNow);
    }
}

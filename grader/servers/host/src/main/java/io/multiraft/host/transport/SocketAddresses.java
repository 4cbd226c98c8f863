// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.net.HostAndPort;
import io.multiraft.node.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Converts addresses of nodes, which have the form {@code host:port}, to socket addresses. */
public final class SocketAddresses {
    /** A name server may take many seconds to reply, which an event loop must not wait for. */
    private static final Executor LOOKUPS = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("name lookup ", 0).factory());

    private SocketAddresses() {}

    /** Whether {@code address} has the form {@code host:port}, with a port other than 0. The host may be unknown. */
    public static boolean isWellFormed(Address address) {
        try {
            HostAndPort parsed = HostAndPort.fromString(address.text());
            return parsed.getPortOrDefault(0) > 0 && parsed.getHost().matches("[^\\s/,;=]+");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Like {@link #tryResolve}, but on another thread. Fails with an {@link UnknownHostException} if that is empty. */
    static CompletableFuture<InetSocketAddress> resolveInBackground(Address address) {
        return CompletableFuture.supplyAsync(
                () -> tryResolve(address)
                        .orElseThrow(() -> new CompletionException(new UnknownHostException(address.text()))),
                LOOKUPS);
    }

    /** Finds out on another thread whether the host name of {@code resolved} now stands only for other machines. */
    static CompletableFuture<Boolean> hasMoved(InetSocketAddress resolved) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return !List.of(InetAddress.getAllByName(resolved.getHostString()))
                                .contains(resolved.getAddress());
                    } catch (UnknownHostException e) {
                        return false; // a failure of the name server must not end a connection that works
                    }
                },
                LOOKUPS);
    }

    /** The socket address; empty if {@code address} is not of the form {@code host:port}, or its host is unknown. */
    public static Optional<InetSocketAddress> tryResolve(Address address) {
        try {
            HostAndPort parsed = HostAndPort.fromString(address.text());
            InetSocketAddress socketAddress = new InetSocketAddress(parsed.getHost(), parsed.getPort());
            return socketAddress.isUnresolved() ? Optional.empty() : Optional.of(socketAddress);
        } catch (IllegalArgumentException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** Like {@link #tryResolve}, but throws an exception that explains why a server cannot listen. */
    static InetSocketAddress resolve(Address address) throws IOException {
        return tryResolve(address)
                .orElseThrow(() -> new IOException(
                        "cannot listen on " + address + ": it is not of the form host:port, or its host is unknown"));
    }

    /** The same host with another port. */
    static Address withPort(Address address, int port) {
        return new Address(
                HostAndPort.fromParts(HostAndPort.fromString(address.text()).getHost(), port)
                        .toString());
    }
}

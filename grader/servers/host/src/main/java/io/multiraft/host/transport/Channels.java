// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.multiraft.node.Address;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Creates the gRPC channels of all servers, commands and clients. */
public final class Channels {
    /**
     * While packets are dropped, the kernel repeats an attempt to connect after ever longer pauses. Only a new attempt
     * notices soon that the link is back.
     */
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** A connection is pinged after so long a silence, and is closed if the ping is not answered within as long again. */
    static final long KEEP_ALIVE_SECONDS = 10;

    private Channels() {}

    /** A channel with gRPC's own threads; empty if the host is unknown. Blocks while the name is looked up. */
    public static Optional<ManagedChannel> open(Address server) {
        return SocketAddresses.tryResolve(server).map(Channels::open);
    }

    /** A channel with gRPC's own threads, to a resolved address. */
    public static ManagedChannel open(InetSocketAddress server) {
        return builderFor(server, CONNECT_TIMEOUT).build();
    }

    /**
     * A channel to a server of another system, which may not tolerate pings on an idle connection. Its callbacks run on
     * the network's thread, and must not block.
     */
    public static ManagedChannel openWithDirectCallbacks(InetSocketAddress server) {
        return builderFor(server, CONNECT_TIMEOUT)
                .keepAliveWithoutCalls(false)
                .directExecutor()
                .build();
    }

    static NettyChannelBuilder builderFor(InetSocketAddress server, Duration connectTimeout) {
        NettyChannelBuilder builder;
        try {
            builder = NettyChannelBuilder.forAddress(server);
        } catch (IllegalArgumentException e) {
            // gRPC wants a host that is valid in a URI, which kv_1, for example, is not
            builder = NettyChannelBuilder.forAddress(
                    new InetSocketAddress(renamed(server.getAddress()), server.getPort()));
        }
        // A connection that is accepted but never answered has no calls: they wait until it is ready.
        return builder.usePlaintext()
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()));
    }

    /** The same machine, with its IP address as its name. The name has no scope, because that may be invalid, too. */
    private static InetAddress renamed(InetAddress host) {
        try {
            String name = InetAddress.getByAddress(host.getAddress()).getHostAddress();
            return host instanceof Inet6Address scoped && scoped.getScopeId() != 0
                    ? Inet6Address.getByAddress(name, host.getAddress(), scoped.getScopeId())
                    : InetAddress.getByAddress(name, host.getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalStateException(host + " has an invalid length", e);
        }
    }

    /** Calls a unary method. The result is completed on a thread of the channel. */
    public static <Q, R> CompletableFuture<R> call(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<R> result = new CompletableFuture<>();
        FutureCallback<R> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(R reply) {
                result.complete(reply);
            }

            @Override
            public void onFailure(Throwable error) {
                result.completeExceptionally(error);
            }
        };
        Futures.addCallback(
                ClientCalls.futureUnaryCall(channel.newCall(method, options), request), callback, Runnable::run);
        return result;
    }

    /** Whether an attempt to connect has reached the machine, and has found that no server listens at the port. */
    public static boolean isNotListening(Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
    }

    /** Why an attempt to connect has failed, in a few words. */
    public static String describe(Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        if (cause instanceof UnknownHostException) {
            return "unknown host";
        } else if (cause instanceof ConnectTimeoutException || cause instanceof TimeoutException) {
            return "timed out";
        } else if (RequiredCluster.refusingDirectory(cause).isPresent()) {
            return Status.fromThrowable(cause).getDescription();
        }
        return cause instanceof IOException && cause.getMessage() != null ? cause.getMessage() : cause.toString();
    }
}

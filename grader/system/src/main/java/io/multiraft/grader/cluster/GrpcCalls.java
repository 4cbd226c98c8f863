// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.multiraft.host.transport.Channels;
import io.multiraft.host.transport.SocketAddresses;
import io.multiraft.node.Address;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The real {@link UnaryCalls}. Each call looks the host name up again, because a command may wait for a server that moves. */
final class GrpcCalls implements UnaryCalls {
    private final Map<InetSocketAddress, ManagedChannel> channels = new HashMap<>();

    @Override
    public void await(CompletableFuture<?> future, Duration limit) {
        future.copy()
                .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public <Q, R> CompletableFuture<Optional<R>> call(Address server, MethodDescriptor<Q, R> method, Q request) {
        Optional<InetSocketAddress> resolved = SocketAddresses.tryResolve(server);
        if (resolved.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ManagedChannel channel = channels.computeIfAbsent(resolved.get(), Channels::open);
        channel.resetConnectBackoff();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture<Optional<R>> result = new CompletableFuture<>();
        FutureCallback<R> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(R reply) {
                result.complete(Optional.of(reply));
            }

            @Override
            public void onFailure(Throwable error) {
                result.complete(Optional.empty());
            }
        };
        Futures.addCallback(
                ClientCalls.futureUnaryCall(channel.newCall(method, options), request), callback, Runnable::run);
        return result;
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}

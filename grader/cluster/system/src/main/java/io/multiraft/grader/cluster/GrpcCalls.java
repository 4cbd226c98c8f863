// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Comparators;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.transport.Channels;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.host.transport.SocketAddresses;
import io.multiraft.node.Address;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The real {@link UnaryCalls} of one command. They name the cluster that the command means, and share its time limit. Each
 * call looks the host name up again, because a command may wait for a server that moves.
 */
public final class GrpcCalls implements UnaryCalls {
    private static final Duration MIN_PATIENCE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Map<InetSocketAddress, ManagedChannel> channels = new HashMap<>();
    private final Map<Address, Throwable> failures = new ConcurrentHashMap<>();
    private final long deadlineNanos;
    private RequiredCluster cluster;
    private Duration patience = TIMEOUT;
    private volatile boolean isUndecided;

    /** Calls to any cluster, without a time limit for all of them. */
    public GrpcCalls() {
        this(RequiredCluster.ANY, ChronoUnit.YEARS.getDuration());
    }

    public GrpcCalls(RequiredCluster cluster, Duration timeout) {
        this.cluster = cluster;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    RequiredCluster cluster() {
        return cluster;
    }

    /** From now on, only the servers in the cluster of {@code group} execute the calls. */
    void requireClusterOf(KnownGroup group) {
        cluster = cluster.withGroup(group);
    }

    /** What is left of the time limit, but at least the time for one attempt. */
    public Duration timeLeft() {
        return Comparators.max(MIN_PATIENCE, Duration.ofNanos(deadlineNanos - System.nanoTime()));
    }

    /** A server that hangs must leave time for the calls that follow. */
    @Override
    public Duration patience() {
        return Comparators.max(
                MIN_PATIENCE, Comparators.min(patience, timeLeft().dividedBy(2)));
    }

    /** Notes that something has not happened within the {@link #patience}, but may well happen later. */
    void noteUndecided() {
        isUndecided = true;
    }

    /** Whether the latest round of {@link #poll} might have had another result on a faster machine. */
    public boolean isUndecided() {
        return isUndecided;
    }

    /** Repeats {@code round} until its result is accepted, or until no further round fits into the time limit. */
    public <T> T poll(Supplier<T> round, Predicate<T> isAccepted) {
        while (true) {
            long startNanos = System.nanoTime();
            isUndecided = false;
            T result = round.get();
            long nowNanos = System.nanoTime();
            if (isAccepted.test(result)
                    || deadlineNanos - nowNanos <= Math.min(nowNanos - startNanos, TIMEOUT.toNanos())) {
                return result;
            }
            patience = isUndecided ? patience().multipliedBy(2) : patience;
            await(new CompletableFuture<>(), PAUSE);
        }
    }

    /** Why the latest call to {@code server} has failed, if it has. */
    Optional<Throwable> failureOf(Address server) {
        return Optional.ofNullable(failures.get(server));
    }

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
        return SocketAddresses.tryResolve(server)
                .map(resolved -> Channels.call(channelTo(server, resolved, method), method, request, patience()))
                .orElseGet(() -> CompletableFuture.failedFuture(new UnknownHostException()))
                .handle((reply, failure) -> {
                    failures.compute(server, (any, earlier) -> failure);
                    if (failure != null && GroupProblems.isLate(failure)) {
                        noteUndecided();
                    }
                    return Optional.ofNullable(reply);
                });
    }

    /** Any server may say who it is, unless its address is in a folder. Its reply shows the user what is wrong. */
    private Channel channelTo(Address server, InetSocketAddress resolved, MethodDescriptor<?, ?> method) {
        ManagedChannel channel = channels.computeIfAbsent(resolved, Channels::open);
        channel.resetConnectBackoff();
        boolean asksWhoItIs = method.equals(GroupServiceGrpc.getDescribeMethod())
                || method.equals(StatusServiceGrpc.getStatusMethod());
        Metadata headers =
                (asksWhoItIs ? cluster.withGroup(KnownGroup.getDefaultInstance()) : cluster).headersFor(server);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}

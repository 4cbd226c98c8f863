// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Sends and receives the messages of one node. All of gRPC runs on the node's event loop, which avoids handing messages
 * from one thread to another.
 */
public final class Transport {
    private static final int FLOW_CONTROL_BYTES = 2 << 20;

    /** The header of a stream names all members of the sender's group. */
    private static final int MAX_HEADER_BYTES = 64 << 10;

    private final Routes routes;
    private final EventLoop loop;
    private final TransportLimits limits;
    private final TransportListener listener;
    private final ConnectionGuard guard;
    private final RequiredCluster requiredCluster;
    private final Set<ManagedChannel> temporaryChannels = new HashSet<>();
    private final Map<Address, PeerConnection> connections = new HashMap<>();
    private final List<Runnable> pendingFlushes = new ArrayList<>();
    private final Supplier<HealthStatusManager> health = Suppliers.memoize(HealthStatusManager::new);
    private Optional<Server> server = Optional.empty();
    private Address self;
    private boolean closed;

    /**
     * Creates a transport that does not listen, and has only those streams that {@code guard} allows.
     *
     * @param self address that peers see as the sender. If the node listens at this address and its port is 0,
     *     {@link #serve} replaces the port by the one that the system chose
     * @param routes where to listen and connect, if that differs from the nodes' addresses
     */
    public Transport(
            Address self,
            Routes routes,
            EventLoop loop,
            TransportLimits limits,
            TransportListener listener,
            ConnectionGuard guard,
            RequiredCluster requiredCluster) {
        this.guard = guard;
        this.requiredCluster = requiredCluster;
        this.self = self;
        this.routes = routes;
        this.loop = loop;
        this.limits = limits;
        this.listener = listener;
    }

    /**
     * Starts to listen, and serves {@code services}, server reflection and health checks. A node that listens must
     * call this method before all others, and not on the event loop.
     *
     * @return the address at which the server listens; port 0 is replaced by the port that the system chose
     * @throws IOException if the server cannot listen; the message is a single line for the user
     */
    public Address serve(List<ServiceDescriptor> services) throws IOException {
        Address listen = routes.listen().orElse(self);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(SocketAddresses.resolve(listen))
                .channelFactory(ConnectionLimit.OF_PROCESS::newServerSocket)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .directExecutor()
                .maxInboundMessageSize(limits.maxMessageBytes() + limits.maxFrameBytes())
                .maxInboundMetadataSize(MAX_HEADER_BYTES)
                .flowControlWindow(FLOW_CONTROL_BYTES)
                .keepAliveTime(Channels.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(Channels.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
        setServing(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, false);
        services.forEach(service -> setServing(service.getName(), false));
        builder.intercept(RequiredCluster.checkedBy(guard));
        allServices(services).forEach(service -> builder.addService(DecodingHandler.protect(service)));
        Server started;
        try {
            started = builder.build().start();
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + listen + ": "
                            + Throwables.getRootCause(e).getMessage(),
                    e);
        }
        server = Optional.of(started);
        Address bound = SocketAddresses.withPort(
                listen, ((InetSocketAddress) started.getListenSockets().get(0)).getPort());
        self = routes.listen().isPresent() ? self : bound;
        return bound;
    }

    @SuppressWarnings("deprecation") // older clients only know the version v1alpha
    private List<ServerServiceDefinition> allServices(List<ServiceDescriptor> ofNode) {
        UnaryCallHandler unaryHandler = new UnaryCallHandler(limits, listener, loop);
        List<ServerServiceDefinition> all = new ArrayList<>(guard.services());
        ofNode.forEach(service -> all.add(unaryHandler.definitionOf(service)));
        all.add(exchangeService());
        all.add(health.get().getHealthService().bindService());
        all.add(ProtoReflectionServiceV1.newInstance().bindService());
        all.add(io.grpc.protobuf.services.ProtoReflectionService.newInstance().bindService());
        return all;
    }

    /** Sets what gRPC's health service says about {@code service}; the empty name stands for the whole server. */
    public void setServing(String service, boolean isServing) {
        health.get().setStatus(service, isServing ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    private ServerServiceDefinition exchangeService() {
        return ServerServiceDefinition.builder(HostServiceGrpc.getServiceDescriptor())
                .addMethod(
                        HostServiceGrpc.getExchangeMethod(),
                        new ExchangeHandler(limits, listener, guard, loop, pendingFlushes::add))
                .build();
    }

    /**
     * Queues a request for the next {@link #flush}. Drops it if it is too large, if the queue for this receiver is
     * full, or if {@code to} is not of the form {@code host:port}.
     *
     * @param callId identifies the call; the reply carries the same id
     * @param timeoutMicros time from now after which a reply is ignored; the request is dropped if it is still queued
     *     then
     */
    public void call(Address to, long callId, String method, ByteString payload, long timeoutMicros) {
        if (closed) {
            return;
        }
        Optional<PeerConnection> connection = connectionTo(to);
        if (connection.isEmpty()) {
            listener.messageDropped(to, method, "the address is not of the form host:port");
            return;
        }
        connection
                .get()
                .enqueue(callId, method, payload, System.nanoTime() + TimeUnit.MICROSECONDS.toNanos(timeoutMicros));
    }

    /** Connects to {@code peer}, whose transport then calls {@link TransportListener#peerConnected}. */
    public void connect(Address peer) {
        if (!closed) {
            connectionTo(peer).ifPresent(PeerConnection::connect);
        }
    }

    /** The connection to {@code peer}, which is created if necessary; empty if its address is malformed. */
    private Optional<PeerConnection> connectionTo(Address peer) {
        PeerConnection known = connections.get(peer);
        if (known != null && !known.isClosed()) {
            return Optional.of(known);
        }
        Optional<PeerConnection> created = Optional.of(routes.routeTo(peer))
                .filter(SocketAddresses::isWellFormed)
                .map(route -> new PeerConnection(
                        peer,
                        route,
                        found -> channelTo(peer, found, Channels.CONNECT_TIMEOUT),
                        () -> headers(peer),
                        loop,
                        limits,
                        listener,
                        guard));
        created.ifPresent(connection -> connections.put(peer, connection));
        return created;
    }

    /**
     * Calls a unary method on a connection of its own. A failure therefore describes the state of the receiver now, and
     * not that of an earlier attempt. The guard is not asked.
     */
    public <Q, R> CompletableFuture<R> callOnNewConnection(
            Address to, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return SocketAddresses.resolveInBackground(routes.routeTo(to))
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenComposeAsync(
                        found -> closed
                                ? CompletableFuture.<R>failedFuture(new ClosedChannelException())
                                : callAndClose(to, channelTo(to, found, timeout), method, request, timeout),
                        loop)
                .whenCompleteAsync(
                        (reply, failure) -> {
                            // a status means that there was a channel, which reports its own attempts
                            if (failure != null && !(failure.getCause() instanceof StatusRuntimeException)) {
                                reportFailure(to, failure.getCause());
                            }
                        },
                        loop);
    }

    private <Q, R> CompletableFuture<R> callAndClose(
            Address to, ManagedChannel channel, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        temporaryChannels.add(channel);
        CompletableFuture<R> result = Channels.call(channel, method, request, timeout);
        return result.whenCompleteAsync(
                (reply, error) -> {
                    // The deadline of the call may come before the attempt to connect can report its own timeout.
                    if (error != null && channel.getState(false) == ConnectivityState.CONNECTING) {
                        reportFailure(to, new TimeoutException());
                    }
                    temporaryChannels.remove(channel);
                    channel.shutdownNow();
                },
                loop);
    }

    /** Sends the queued messages. Those to the same peer or client share a frame, unless it would be too large. */
    public void flush() {
        connections.values().removeIf(PeerConnection::isClosed);
        connections.values().forEach(PeerConnection::flush);
        pendingFlushes.forEach(Runnable::run);
        pendingFlushes.clear();
    }

    private ManagedChannel channelTo(Address peer, InetSocketAddress socketAddress, Duration connectTimeout) {
        return Channels.builderFor(socketAddress, connectTimeout)
                .channelFactory(ConnectObserver.sockets(cause -> reportFailure(peer, cause)), InetSocketAddress.class)
                .eventLoopGroup(loop)
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(limits.maxMessageBytes() + limits.maxFrameBytes())
                .flowControlWindow(FLOW_CONTROL_BYTES)
                .build();
    }

    private void reportFailure(Address peer, Throwable cause) {
        if (!closed) {
            listener.connectFailed(peer, cause);
        }
    }

    private Metadata headers(Address peer) {
        Metadata headers = requiredCluster.headersFor(peer);
        headers.put(ExchangeHandler.SENDER, self.text());
        guard.greetingFor(peer).ifPresent(greeting -> headers.put(ExchangeHandler.GREETING, greeting));
        return headers;
    }

    /** Stops listening and closes all connections, without waiting for this to complete. Queued messages are lost. */
    public void close() {
        closed = true;
        server.ifPresent(running -> {
            health.get().enterTerminalState();
            loop.execute(running::shutdownNow); // after the task that sends the last status to the watchers
        });
        connections.values().forEach(PeerConnection::close);
        List.copyOf(temporaryChannels).forEach(ManagedChannel::shutdownNow);
        connections.clear();
        pendingFlushes.clear();
    }
}

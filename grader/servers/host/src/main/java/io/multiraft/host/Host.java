// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import com.google.protobuf.ByteString;
import io.grpc.protobuf.services.HealthStatusManager;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.transport.ConnectionGuard;
import io.multiraft.host.transport.Transport;
import io.multiraft.host.transport.TransportListener;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeRuntime;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Runs one node in this process, with a real network, disk and clock. The node runs from {@link #start} until
 * {@link #stop} or {@link #halt} is called, or until it fails. The host of a server already listens after
 * {@link #open}. A process can have several hosts; each has its own thread. Methods may be called from any thread,
 * except {@link #stop}, {@link #halt} and {@link #close}, which must not be called from the node's own thread.
 *
 * <pre>{@code
 * Host host = Host.open(HostConfig.server(address, RaftServiceGrpc.getServiceDescriptor()), storage);
 * host.start(report -> new MyNode(members)).join();
 * ByteString result = host.submit("put", argument).get(5, SECONDS);
 * host.stop();
 * }</pre>
 */
public final class Host implements AutoCloseable {
    private static final long SHUTDOWN_QUIET_PERIOD_MILLIS = 20;
    private static final long STOP_TIMEOUT_SECONDS = 10;

    private final HostConfig config;
    private final DurableStorage storage;
    private final MultiThreadIoEventLoopGroup eventLoopGroup;
    private final EventLoop eventLoop;
    private final Transport transport;
    private final Address address;
    private final Address listenAddress;
    private final OutputBuffer output;
    private final NodeLoop nodeLoop;

    /**
     * Completed when the node may start. A restarted member that started at once would hear nothing from its leader until
     * their connection is up again, and could depose it.
     */
    private final CompletableFuture<Void> mayStart = new CompletableFuture<>();

    private final Set<Address> unconnectedPeers;
    private final Optional<Membership> membership;
    private final Map<Long, CompletableFuture<?>> pendingResults = new ConcurrentHashMap<>();
    private final AtomicLong lastResultId = new AtomicLong();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile Optional<Throwable> failure = Optional.empty();
    private volatile boolean shuttingDown;

    private Host(HostConfig config, DurableStorage storage, Optional<Membership> membership) throws IOException {
        this.membership = membership;
        this.config = config;
        this.storage = storage;
        this.eventLoopGroup = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("node " + config.self(), true), NioIoHandler.newFactory());
        this.eventLoop = eventLoopGroup.next();
        this.unconnectedPeers = new HashSet<>(config.peers());
        this.transport = new Transport(
                config.self(),
                config.routes(),
                eventLoop,
                config.limits().transport(),
                new IncomingMessages(),
                membership.isPresent() ? membership.get() : ConnectionGuard.NONE,
                config.requiredCluster());
        membership.ifPresent(each -> each.attach(transport, eventLoop, cause -> fail("the check of its peers", cause)));
        this.output = new OutputBuffer(transport, config.limits().maxPendingRequests());
        this.nodeLoop =
                new NodeLoop(eventLoop, storage, output, config.limits(), config.listener(), this::address, this::fail);
        try {
            this.listenAddress = config.isServer() ? transport.serve(config.services()) : config.self();
            this.address = config.routes().listen().isPresent() ? config.self() : listenAddress;
        } catch (IOException | RuntimeException e) {
            shutDown(StopMode.ABRUPT);
            throw e;
        }
    }

    /**
     * Opens a host. If its node is a server, the host listens from now on, and queues requests until the node starts.
     *
     * @param storage is closed by the host when it stops, and also if this method fails
     * @throws IOException if it cannot listen; the message is a single line for the user
     */
    public static Host open(HostConfig config, DurableStorage storage) throws IOException {
        return new Host(config, storage, Optional.empty());
    }

    /** Like {@link #open(HostConfig, DurableStorage)}, for a server that works only with those of its own cluster. */
    public static Host open(HostConfig config, DurableStorage storage, Membership membership) throws IOException {
        return new Host(config, storage, Optional.of(membership));
    }

    /** The node's address. If the configured port was 0, it contains the port that the system chose. */
    public Address address() {
        return address;
    }

    /** The address at which the host listens: the node's own, unless {@link HostConfig#routes} says otherwise. */
    public Address listenAddress() {
        return listenAddress;
    }

    /** Measures how long the stages of the event loop take. Only the node's own thread may use this timer. */
    public StageLatencies stageLatencies() {
        return nodeLoop.stageLatencies();
    }

    /**
     * Creates the node and starts it. May be called only once. A node without {@link HostConfig#peers} starts
     * immediately. Other nodes start as soon as a request from a peer arrives or all peers are connected, at the latest
     * after {@link HostLimits#peerWaitTimeout}; events that arrive before the start are queued. The node's
     * {@link io.multiraft.node.port.NodeEffect.Report}s are ignored, because only the grader needs them.
     *
     * @return completed when the node has handled its start event; fails if the node throws, in which case the host
     *     stops
     * @throws IllegalStateException if the node was started before
     */
    public CompletableFuture<Void> start(NodeRuntime.NodeFactory nodeFactory) {
        return start(nodeFactory, RequestRules.NONE);
    }

    /** Like {@link #start(NodeRuntime.NodeFactory)}; the node gets only the requests that {@code rules} admit. */
    public CompletableFuture<Void> start(NodeRuntime.NodeFactory nodeFactory, RequestRules rules) {
        if (!started.compareAndSet(false, true)) {
            throw new IllegalStateException(address + " has already been started");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        RandomGenerator random = RandomGenerator.getDefault();
        Runnable startWhenPeersAreConnected = () -> {
            // A separate task, because the future may be completed inside a gRPC callback.
            Future<?> unusedStart = mayStart.thenRun(() -> eventLoop.execute(() -> {
                reportServing();
                nodeLoop.start(() -> new RequestFilter(
                        rules, output, nodeFactory, filtered -> new NodeRuntime(address, filtered, storage, random)));
                done.complete(null); // no effect if it has already failed
            }));
            config.peers().forEach(transport::connect);
            Future<?> _ = eventLoop.schedule(
                    () -> mayStart.complete(null),
                    config.limits().peerWaitTimeout().toNanos(),
                    TimeUnit.NANOSECONDS);
            startIfAllAreConnected();
        };
        // A server that its peers refuse should stop before it reports that it is ready.
        Runnable greetPeers = () ->
                membership.ifPresentOrElse(each -> each.start(startWhenPeersAreConnected), startWhenPeersAreConnected);
        runTracked(done, () -> eventLoop.execute(greetPeers));
        return done;
    }

    private void startIfAllAreConnected() {
        if (unconnectedPeers.isEmpty()) {
            mayStart.complete(null);
        }
    }

    private void reportServing() {
        if (config.isServer()) {
            setServing(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, true);
            if (membership.isEmpty()) {
                config.services().forEach(service -> setServing(service.getName(), true));
            }
        }
    }

    /**
     * Sets what gRPC's health service says about one of the node's services. Those of a member of a group are not serving
     * until this is called. Only the node's own thread may call it.
     */
    public void setServing(String service, boolean isServing) {
        transport.setServing(service, isServing);
    }

    /**
     * Submits a task to the node, which must have a handler for it ({@link io.multiraft.node.Services#handleTask}).
     *
     * @return the node's result, completed after the durable writes of its event are on disk. A node may never reply,
     *     so the caller should set a timeout. Fails with an {@link IllegalStateException} if the node stops first.
     *     Callbacks run on the node's thread and must not block.
     */
    public CompletableFuture<ByteString> submit(String task, ByteString argument) {
        CompletableFuture<ByteString> result = new CompletableFuture<>();
        runTracked(result, () -> nodeLoop.enqueueTask(task, argument, result));
        return result;
    }

    /** Completed when the host has stopped for whatever reason, and its port and data directory are free again. */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /**
     * Stops the node after the current batch of events and syncs all its writes to disk, including relaxed writes.
     * Returns when the port and the data directory are free again, or when the calling thread is interrupted.
     * Does nothing if the host has already stopped.
     *
     * @throws IllegalStateException if a server does not stop in time, because the node's code does not return
     */
    public void stop() {
        stopAndWait(StopMode.GRACEFUL);
    }

    /** Stops the node as a crash of its process would: unsynced writes are lost. Otherwise like {@link #stop}. */
    public void halt() {
        stopAndWait(StopMode.ABRUPT);
    }

    /** Same as {@link #stop}. */
    @Override
    public void close() {
        stop();
    }

    // ---- Stopping --------------------------------------------------------------------------------------------------

    private enum StopMode {
        GRACEFUL,
        ABRUPT
    }

    private void stopAndWait(StopMode mode) {
        if (eventLoop.inEventLoop()) {
            throw new IllegalStateException("a host cannot be stopped from its node's own thread");
        }
        try {
            eventLoop.execute(() -> shutDown(mode));
        } catch (RejectedExecutionException e) {
            // The host has already stopped, or is about to.
        }
        try {
            stopped.get(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            if (config.isServer()) { // a client has no port and no data, so nothing depends on its end
                throw new IllegalStateException(address + " did not stop within " + STOP_TIMEOUT_SECONDS + " s", e);
            }
        }
    }

    private void fail(String during, Throwable cause) {
        failure = Optional.of(cause);
        shutDown(StopMode.ABRUPT);
        config.listener().nodeFailed(address, during, cause);
    }

    private void shutDown(StopMode mode) {
        if (shuttingDown) {
            return;
        }
        shuttingDown = true;
        nodeLoop.stop(mode == StopMode.GRACEFUL);
        membership.ifPresent(Membership::close);
        transport.close();
        closeStorage();
        pendingResults.values().forEach(this::failAsStopped);
        // gRPC still submits tasks while it shuts down; without the quiet period they would be rejected.
        eventLoopGroup
                .shutdownGracefully(
                        SHUTDOWN_QUIET_PERIOD_MILLIS,
                        TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_SECONDS),
                        TimeUnit.MILLISECONDS)
                .addListener(done -> stopped.complete(null));
        if (!config.isServer()) {
            stopped.complete(null); // a client has no port to release, so a CLI command can exit without waiting
        }
    }

    private void closeStorage() {
        try {
            storage.close();
        } catch (RuntimeException e) {
            config.listener().nodeFailed(address, "closing the storage", e);
        }
    }

    private void failAsStopped(CompletableFuture<?> result) {
        result.completeExceptionally(new IllegalStateException(
                address + failure.map(cause -> " has failed: " + cause).orElse(" has stopped"), failure.orElse(null)));
    }

    /**
     * Runs {@code action}, which eventually completes {@code result}. If the host stops first, {@code result} fails.
     */
    private void runTracked(CompletableFuture<?> result, Runnable action) {
        long id = lastResultId.incrementAndGet();
        pendingResults.put(id, result);
        CompletableFuture<?> _ = result.whenComplete((value, error) -> pendingResults.remove(id));
        try {
            action.run();
        } catch (RejectedExecutionException e) {
            failAsStopped(result);
        }
        if (shuttingDown) {
            failAsStopped(result);
        }
    }

    /** Passes messages from the transport to the node's event loop. */
    private final class IncomingMessages implements TransportListener {
        @Override
        public void requestReceived(
                Address from, String method, ByteString payload, ReplySender replySender, Runnable onHandled) {
            nodeLoop.enqueueRequest(from, method, payload, replySender, onHandled);
            if (!mayStart.isDone() && config.peers().contains(from)) {
                mayStart.complete(null); // leaders and candidates send requests
            }
        }

        @Override
        public void peerConnected(Address from) {
            unconnectedPeers.remove(from);
            startIfAllAreConnected();
        }

        @Override
        public void replyReceived(long callId, ByteString payload, Runnable onHandled) {
            nodeLoop.enqueueReply(callId, payload, onHandled);
        }

        @Override
        public void connectFailed(Address peer, Throwable cause) {
            config.listener().connectFailed(address, peer, cause);
        }

        @Override
        public void streamClosed(Address peer) {
            config.listener().streamClosed(address, peer);
        }

        @Override
        public void messageDropped(Address peer, String method, String reason) {
            config.listener().messageDropped(address, peer, method, reason);
        }
    }
}

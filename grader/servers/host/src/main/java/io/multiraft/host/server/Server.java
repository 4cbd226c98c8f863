// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.protobuf.ByteString;
import io.grpc.ServiceDescriptor;
import io.multiraft.host.Host;
import io.multiraft.host.HostConfig;
import io.multiraft.host.HostListener;
import io.multiraft.host.RequestRules;
import io.multiraft.host.membership.Membership;
import io.multiraft.host.membership.RefusedException;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.RateLimitedStorage;
import io.multiraft.host.storage.StorageException;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A running server: its data directory, its port and its node. Methods may be called from any thread but the node's.
 */
public final class Server implements AutoCloseable {
    private final Host host;
    private final Node node;
    private final RequestRules rules;

    private Server(Host host, Node node, RequestRules rules) {
        this.host = host;
        this.node = node;
        this.rules = rules;
    }

    /**
     * Opens the data directory and the port. Messages that arrive before {@link #start} are queued.
     *
     * @param dataDirectory is created if it does not exist
     * @param routes where to listen and connect, if not at the servers' own addresses
     * @param listener is notified of trace events, failures and dropped messages
     * @param warnings receives warnings about the data directory and the peers for the user, each a single line
     * @throws DataDirectoryException if the directory cannot be used; the message is a single line for the user
     * @throws IOException if the server cannot listen, or if the directory was used with other addresses; the
     *     message is a single line for the user
     */
    public static Server open(
            ServerDefinition definition,
            Path dataDirectory,
            Routes routes,
            HostListener listener,
            Consumer<String> warnings)
            throws IOException, DataDirectoryException {
        LevelDbStorage storage = LevelDbStorage.open(dataDirectory, definition.identity(), warnings);
        Membership membership;
        try {
            membership = Membership.open(
                    definition.memberOptions(),
                    storage,
                    dataDirectory,
                    warnings,
                    advice -> listener.waits(definition.address(), advice));
        } catch (RefusedException | StorageException e) {
            storage.close();
            throw new IOException(e.getMessage(), e);
        }
        List<ServiceDescriptor> services = new ArrayList<>(definition.services());
        services.add(StatusServiceGrpc.getServiceDescriptor());
        services.add(GroupServiceGrpc.getServiceDescriptor());
        HostConfig config = HostConfig.server(definition.address(), services.toArray(ServiceDescriptor[]::new))
                .withListener(listener)
                .withRoutes(routes)
                .withPeers(membership.peersAtStart());
        long diskRate = definition.diskBytesPerSecond();
        Host host = Host.open(config, diskRate > 0 ? new RateLimitedStorage(storage, diskRate) : storage, membership);
        StatusReportingNode node = new StatusReportingNode(
                new GroupMemberNode(definition, membership, warnings), definition, dataDirectory, host, membership);
        return new Server(host, node, new GroupRequestRules(definition, node::recordRequestOfLeader).all());
    }

    /**
     * Greets the other members, and starts the node as soon as it has contact with them, at the latest after a few
     * seconds ({@link Host#start}). May be called only once.
     *
     * @return the status after the start; fails if the node's code throws or the other members refuse the server, which
     *     has then stopped
     */
    public CompletableFuture<StatusReply> start() {
        return host.start(report -> node, rules).thenCompose(started -> status());
    }

    /** The current status. Fails if the server has stopped, or stops before it replies. */
    public CompletableFuture<StatusReply> status() {
        return host.submit(StatusReportingNode.STATUS, ByteString.EMPTY)
                .thenApply(encoded -> StatusServiceGrpc.getStatusMethod().parseResponse(encoded.newInput()));
    }

    /** Submits a task to the server's node; see {@link Host#submit}. */
    public CompletableFuture<ByteString> submit(String task, ByteString argument) {
        return host.submit(task, argument);
    }

    /**
     * Lets another server lead, if this one does and its Raft has the optional step 1F. To be called before
     * {@link #stop}, if the rest of the group keeps running.
     *
     * @return completed when the server may stop, even if the transfer has failed; fails if the server has stopped
     */
    public CompletableFuture<?> handOver() {
        return host.submit(GroupMemberNode.HAND_OVER, ByteString.EMPTY);
    }

    /** The address at which the server listens. */
    public Address listenAddress() {
        return host.listenAddress();
    }

    /** Completed when the server has stopped for whatever reason, and its port and data directory are free again. */
    public CompletableFuture<Void> stopped() {
        return host.stopped();
    }

    /** Stops the server after the current batch of events and syncs all its writes to disk. Idempotent. */
    public void stop() {
        host.stop();
    }

    /** Stops the server as a crash of its process would: unsynced writes are lost. Idempotent. */
    public void halt() {
        host.halt();
    }

    /** Same as {@link #stop}. */
    @Override
    public void close() {
        stop();
    }
}

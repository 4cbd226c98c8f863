// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.protobuf.ByteString;
import io.multiraft.host.Host;
import io.multiraft.host.HostConfig;
import io.multiraft.host.rpc.StagesReply;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Runs client nodes and lets ordinary code call them. All clients share one host, and thus one thread and the same
 * connections: requests that they send at the same time are batched into one frame per server. Methods may be called
 * from any thread except the host's own.
 *
 * @param <C> type of the clients
 */
public final class ClientHost<C extends Node> implements AutoCloseable {
    private static final String RUN = "run";

    private final List<C> clients;
    private final Map<Long, Consumer<Reply<ByteString>>> pendingActions = new ConcurrentHashMap<>();
    private final AtomicLong lastActionId = new AtomicLong();
    private final Host host;
    private Consumer<Node> starter;
    private int startedCount;

    private ClientHost(HostConfig config, List<C> clients) throws IOException {
        this.clients = List.copyOf(clients);
        this.host = Host.open(config, new VolatileStorage());
    }

    /**
     * Starts {@code clients}.
     *
     * @param name what servers see as the sender of the requests
     * @param clients not started yet
     * @throws IOException if the host cannot be opened
     */
    public static <C extends Node> ClientHost<C> open(Address name, List<C> clients) throws IOException {
        return open(HostConfig.client(name), UnaryOperator.identity(), clients);
    }

    /**
     * Like {@link #open(Address, List)}.
     *
     * @param network wraps the context through which all calls leave, with the addresses of their real receivers
     */
    public static <C extends Node> ClientHost<C> open(
            HostConfig config, UnaryOperator<NodeContext> network, List<C> clients) throws IOException {
        ClientHost<C> opened = new ClientHost<>(config, clients);
        CompletableFuture<Void> started = opened.host.start(
                report -> (context, services) -> opened.startClients(network.apply(context), services));
        try {
            started.join();
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void startClients(NodeContext context, Services services) {
        GroupRouter router = new GroupRouter(context, List.of(), group -> {});
        starter = client -> client.start(new ScopedNodeContext(router, "client-" + startedCount++), services);
        clients.forEach(starter);
        services.handleTask(
                RUN,
                (actionId, reply) ->
                        pendingActions.remove(Keys.toLong(actionId, 0)).accept(reply));
    }

    /**
     * Runs {@code action} with one of the clients, on the event loop that all clients share.
     *
     * @param clientIndex index of the client, from 0
     * @param action is given the client and a callback, which it calls once with the result, immediately or in a later
     *     event
     * @return the result. If {@code action} may never produce one, the caller should set a timeout. The future fails
     *     with an {@link IllegalStateException} if the clients are stopped first. Callbacks attached to the future may
     *     run on the event loop, so they must not block.
     */
    public <R> CompletableFuture<R> call(int clientIndex, BiConsumer<C, Consumer<R>> action) {
        AtomicReference<R> result = new AtomicReference<>();
        // Tasks of concurrent callers may be enqueued out of order, so each task looks up its action by id.
        long actionId = lastActionId.incrementAndGet();
        pendingActions.put(
                actionId,
                reply -> action.accept(clients.get(clientIndex), value -> {
                    result.set(value);
                    reply.send(ByteString.EMPTY);
                }));
        return host.submit(RUN, Keys.ofLong(actionId)).thenApply(done -> result.get());
    }

    /** Starts one more client, which has no index. Only an action of {@link #call} may call this method. */
    public void start(Node client) {
        starter.accept(client);
    }

    /** Calls {@link io.multiraft.host.StageLatencies#reset} on the event loop. */
    public CompletableFuture<StagesReply> resetStageLatencies(boolean enable) {
        return call(
                0, (client, onResult) -> onResult.accept(host.stageLatencies().reset(enable)));
    }

    /** Stops all clients; pending results fail. Does nothing if the clients are already stopped. */
    @Override
    public void close() {
        host.halt();
    }
}

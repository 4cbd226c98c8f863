// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.metrics;

import io.grpc.MethodDescriptor;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.host.ForwardingServices;
import io.multiraft.host.HostListener;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.node.TraceEvent;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.storage.Keys;
import io.multiraft.txn.layer.TxnCommands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/** Wraps the node and the listener of a server. It looks only at messages, so it works with every implementation. */
final class MeasuredNode implements Node, HostListener {
    /** The task that returns the shard status from a given bucket on. That of other kinds of servers is empty. */
    static final String READ_BUCKETS = "metrics/buckets";

    private static final Set<MethodDescriptor<?, ?>> COMMANDS = Set.of(
            KvServiceGrpc.getDoCommandMethod(),
            ShardKvServiceGrpc.getDoCommandMethod(),
            ConfigServiceGrpc.getDoCommandMethod());

    private final Node node;
    private final String name;
    private final Instruments instruments;
    private final HostListener listener;
    private final LongConsumer syncs;
    private final Map<Kind, LongConsumer> commands = new HashMap<>();

    /** The replies that wait for the sync of their batch, which is part of their latency. */
    private final List<HeldReply> heldReplies = new ArrayList<>();

    private BiConsumer<StatusRequest, Reply<StatusReply>> shardStatus =
            (request, reply) -> reply.send(StatusReply.getDefaultInstance());

    /** The operation of requests of transactions, which {@code kv.proto} does not declare. */
    private enum UndeclaredOperation {
        TXN
    }

    private record Kind(Enum<?> operation, Enum<?> result) {
        static Kind of(Object request, Object reply) {
            if (request instanceof ConfigRequest config) {
                return new Kind(config.getCommand().getCommandCase(), ((ConfigReply) reply).getError());
            }
            KvCommand command =
                    request instanceof ShardRequest sharded ? sharded.getCommand() : ((KvRequest) request).getCommand();
            return new Kind(
                    TxnCommands.isWrapped(command) ? UndeclaredOperation.TXN : command.getOperation(),
                    ((KvReply) reply).getError());
        }
    }

    private record HeldReply(Kind kind, long startNanos) {}

    MeasuredNode(Node node, String name, Instruments instruments, HostListener listener) {
        this.node = node;
        this.name = name;
        this.instruments = instruments;
        this.listener = listener;
        this.syncs = instruments.syncs(name);
    }

    @Override
    public void start(NodeContext context, Services services) {
        node.start(context, new MeasuredServices(services));
        services.handleTask(
                READ_BUCKETS,
                (first, reply) -> shardStatus.accept(
                        StatusRequest.newBuilder()
                                .setFirstBucket((int) Keys.toLong(first, 0))
                                .build(),
                        page -> reply.send(page.toByteString())));
    }

    @Override
    public void synced(Address server, long nanos) {
        syncs.accept(nanos);
        listener.synced(server, nanos);
    }

    @Override
    public void repliesSent(Address server) {
        long now = System.nanoTime();
        for (HeldReply reply : heldReplies) {
            commands.computeIfAbsent(reply.kind(), kind -> instruments.commands(name, kind.operation(), kind.result()))
                    .accept(now - reply.startNanos());
        }
        heldReplies.clear();
        listener.repliesSent(server);
    }

    @Override
    public void traceEmitted(Address server, long nowMicros, TraceEvent event) {
        listener.traceEmitted(server, nowMicros, event);
    }

    @Override
    public void nodeFailed(Address server, String during, Throwable cause) {
        listener.nodeFailed(server, during, cause);
    }

    @Override
    public void messageDropped(Address server, Address peer, String method, String reason) {
        listener.messageDropped(server, peer, method, reason);
    }

    @Override
    public void connectFailed(Address server, Address peer, Throwable cause) {
        listener.connectFailed(server, peer, cause);
    }

    @Override
    public void waits(Address server, String advice) {
        listener.waits(server, advice);
    }

    private final class MeasuredServices extends ForwardingServices {

        MeasuredServices(Services services) {
            super(services);
        }

        @Override
        @SuppressWarnings("unchecked") // these are the types of this RPC
        public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
            if (rpc.equals(ShardKvServiceGrpc.getStatusMethod())) {
                shardStatus = (request, reply) -> handler.accept((Q) request, (Reply<R>) reply);
            }
            services.handleAsync(rpc, COMMANDS.contains(rpc) ? measuring(handler) : handler);
        }

        private <Q, R> BiConsumer<Q, Reply<R>> measuring(BiConsumer<Q, Reply<R>> handler) {
            return (request, reply) -> {
                long startNanos = System.nanoTime();
                handler.accept(request, answer -> {
                    reply.send(answer);
                    heldReplies.add(new HeldReply(Kind.of(request, answer), startNanos));
                });
            };
        }
    }
}

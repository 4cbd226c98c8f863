// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Wraps the node of a server. It subjects the node to the {@link Conditions}, and looks at it only from outside: at its
 * messages, its trace events and its status. So it works with every implementation.
 */
final class ObservedNode implements Node {
    /** The task that updates {@link #raftState}. */
    static final String READ_RAFT = "cluster-page/raft";

    /** The task that updates {@link #buckets}. */
    static final String READ_BUCKETS = "cluster-page/buckets";

    /** Together with those of Raft, the RPCs that only servers call. */
    private static final Set<MethodDescriptor<?, ?>> TRANSFERS = Set.of(
            ShardKvServiceGrpc.getPullMethod(),
            ShardKvServiceGrpc.getPushMethod(),
            ShardKvServiceGrpc.getDeleteMethod());

    private final ServerDefinition definition;
    private final Conditions conditions;
    private final Observations observations;
    private final LogTerms logTerms;
    private Optional<BiConsumer<StatusRequest, Reply<StatusReply>>> shardStatus = Optional.empty();
    private long lastIndexAtStart;
    private volatile Optional<ClusterView.RaftView> raftState = Optional.empty();
    private volatile Optional<GroupBuckets> buckets = Optional.empty();

    /** Wraps the node of {@code definition}. An earlier incarnation of the server must have stopped. */
    ObservedNode(ServerDefinition definition, Conditions conditions, Observations observations) {
        this.definition = definition;
        this.conditions = conditions;
        this.observations = observations;
        ObservedNode earlier = observations.nodes().get(definition.address());
        this.logTerms = earlier == null ? new LogTerms() : earlier.logTerms;
    }

    NodeIdentity identity() {
        return definition.identity();
    }

    /** The state at the last {@link #READ_RAFT}. May be called from any thread. */
    Optional<ClusterView.RaftView> raftState() {
        return raftState;
    }

    /** The buckets at the last {@link #READ_BUCKETS}. May be called from any thread. */
    Optional<GroupBuckets> buckets() {
        return buckets;
    }

    /** Discards the result of the last {@link #READ_BUCKETS}, which may be outdated. */
    void forgetBuckets() {
        buckets = Optional.empty();
    }

    @Override
    public void start(NodeContext context, Services services) {
        NodeContext slowed = new ServerContext(
                context, conditions, logTerms, event -> observations.events().addTrace(identity(), event));
        definition.node().start(slowed, new ObservedServices(services, context));
        lastIndexAtStart = definition.status().get().lastIndex();
        logTerms.truncateAfter(lastIndexAtStart);
        services.handleTask(READ_RAFT, (none, reply) -> {
            raftState = Optional.of(readRaft());
            reply.send(ByteString.EMPTY);
        });
        services.handleTask(READ_BUCKETS, (none, reply) -> {
            Consumer<Optional<GroupBuckets>> onResult = result -> {
                buckets = result;
                reply.send(ByteString.EMPTY);
            };
            if (shardStatus.isPresent()) {
                new GroupBuckets.Reader(context, shardStatus.get(), onResult).readFrom(0);
            } else {
                onResult.accept(Optional.empty());
            }
        });
    }

    private ClusterView.RaftView readRaft() {
        RaftStatus status = definition.status().get();
        if (status.role() == Role.LEADER) {
            addUnsentEntries(status);
        }
        return new ClusterView.RaftView(
                status.role().name().toLowerCase(Locale.ROOT),
                status.term(),
                status.commitIndex(),
                status.lastApplied(),
                status.lastIndex(),
                ClusterView.Entry.endOfLog(status.firstIndex(), status.lastIndex(), logTerms::termAt));
    }

    /** A leader appends only entries of its own term. A server without peers sends none, and leads from its start. */
    private void addUnsentEntries(RaftStatus leader) {
        if (definition.peers().isEmpty()
                && leader.lastIndex() > lastIndexAtStart
                && logTerms.termAt(lastIndexAtStart + 1).isEmpty()) {
            logTerms.set(lastIndexAtStart + 1, leader.term());
        }
        if (logTerms.contains(leader.term())) {
            logTerms.set(leader.lastIndex(), leader.term());
        }
    }

    /** Registers the handlers of the node, each inside one that observes it. */
    private final class ObservedServices implements Services {
        private final Services services;
        private final NodeContext realContext;

        ObservedServices(Services services, NodeContext realContext) {
            this.services = services;
            this.realContext = realContext;
        }

        @Override
        public <Q, R> void handle(MethodDescriptor<Q, R> rpc, Function<Q, R> handler) {
            handleAsync(rpc, (request, reply) -> reply.send(handler.apply(request)));
        }

        @Override
        @SuppressWarnings("unchecked") // these are the types of this RPC
        public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
            if (rpc.equals(ShardKvServiceGrpc.getStatusMethod())) {
                shardStatus = Optional.of((request, reply) -> handler.accept((Q) request, (Reply<R>) reply));
            }
            if (rpc.equals(KvServiceGrpc.getDoCommandMethod()) || rpc.equals(ShardKvServiceGrpc.getDoCommandMethod())) {
                services.handleAsync(rpc, (request, reply) -> handleCommand(request, reply, handler));
            } else if (RaftServiceGrpc.SERVICE_NAME.equals(rpc.getServiceName()) || TRANSFERS.contains(rpc)) {
                services.handleAsync(rpc, (request, reply) -> handleServerRequest(request, reply, handler));
            } else {
                services.handleAsync(rpc, handler);
            }
        }

        @Override
        public void handleTask(String name, BiConsumer<ByteString, Reply<ByteString>> handler) {
            services.handleTask(name, handler);
        }

        /** A sender in another process does not know that this server is cut off. */
        private <Q, R> void handleServerRequest(Q request, Reply<R> reply, BiConsumer<Q, Reply<R>> handler) {
            if (conditions.isCutOff(definition.address())) {
                return;
            }
            handler.accept(request, answer -> {
                if (answer instanceof AppendEntriesReply appended && appended.getSuccess()) {
                    logTerms.add((AppendEntriesRequest) request);
                }
                reply.send(answer);
            });
        }

        private <Q, R> void handleCommand(Q request, Reply<R> reply, BiConsumer<Q, Reply<R>> handler) {
            Reply<R> measured = observations.meter().isOn() ? measuring(reply) : reply;
            if (!observations.followed().isEmpty()) {
                KvCommand command = request instanceof ShardRequest sharded
                        ? sharded.getCommand()
                        : ((KvRequest) request).getCommand();
                for (FollowedCommand followed : observations.followed()) {
                    if (followed.command().equals(command)) {
                        follow(followed, measured, following -> handler.accept(request, following));
                        return;
                    }
                }
            }
            handler.accept(request, measured);
        }

        private <R> Reply<R> measuring(Reply<R> reply) {
            long arrivalMicros = realContext.nowMicros();
            return answer -> {
                if (isExecuted(answer)) {
                    observations.meter().record(realContext.nowMicros() - arrivalMicros);
                }
                reply.send(answer);
            };
        }

        /** The entry that the log gains while the request is handled is that of the command. */
        private <R> void follow(FollowedCommand followed, Reply<R> reply, Consumer<Reply<R>> handling) {
            long next = definition.status().get().lastIndex() + 1;
            CompletableFuture<R> replied = new CompletableFuture<>();
            handling.accept(answer -> {
                replied.complete(answer);
                reply.send(answer);
            });
            Optional<Long> index = definition.status().get().lastIndex() == next ? Optional.of(next) : Optional.empty();
            CompletableFuture<?> _ = replied.thenAccept(answer -> {
                if (isExecuted(answer)) {
                    followed.execution().set(new FollowedCommand.Execution(identity(), definition.address(), index));
                }
            });
        }

        private static boolean isExecuted(Object answer) {
            return answer instanceof KvReply reply
                    && (reply.getError() == ErrorCode.OK || reply.getError() == ErrorCode.NO_SUCH_KEY);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.host.ForwardingServices;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Connects an {@link ApplyQueue} to a node: measures the node's work, and holds back messages that the queue forbids. */
final class Pacing implements ApplyQueue.Pace {
    private static final String TIMER = "host/apply";

    /** A timer without a delay would fire in the current batch. */
    private static final Duration NEXT_BATCH = Duration.ofNanos(1_000);

    /** Heartbeats, votes and queries are smaller, and are handled even if the queue is full. */
    private static final int LARGE_REQUEST_BYTES = 1 << 10;

    private Optional<ApplyQueue> queue = Optional.empty();
    private NodeContext context;
    private long workBytes;

    /** The node whose work is measured. Unless it is started, the queue never makes anything wait. */
    Node around(Node node) {
        return (nodeContext, services) -> {
            context = nodeContext;
            node.start(new MeasuredContext(nodeContext), new MeasuredServices(services));
        };
    }

    ApplyQueue createQueue(StateMachine machine) {
        queue = Optional.of(new ApplyQueue(machine, this));
        return queue.get();
    }

    @Override
    public long workBytes() {
        return workBytes;
    }

    @Override
    public void runInNextBatch(Runnable task) {
        context.setTimer(TIMER, NEXT_BATCH, task);
    }

    /** Whether to treat a request as lost. Its sender will repeat it. */
    private boolean mustDrop(Object request) {
        if (queue.isEmpty() || !queue.get().hasWaitingEntries()) {
            return false;
        }
        // Raft may discard the entries of a snapshot that it believes to have applied, without installing it.
        boolean coversWaitingEntries = request instanceof InstallSnapshotRequest snapshot
                && snapshot.getLastIncludedIndex() <= queue.get().appliedIndex();
        return coversWaitingEntries || (queue.get().isFull() && sizeOf(request) >= LARGE_REQUEST_BYTES);
    }

    private static int sizeOf(Object message) {
        return message instanceof MessageLite encodable ? encodable.getSerializedSize() : 0;
    }

    private final class MeasuredContext extends ForwardingNodeContext {
        private final Storage storage;

        MeasuredContext(NodeContext delegate) {
            super(delegate);
            this.storage = new MeasuredStorage(delegate.storage());
        }

        @Override
        public Storage storage() {
            return storage;
        }

        /**
         * A Raft may label a snapshot with its own lastApplied, which is wrong while entries wait. Such a snapshot is not
         * sent. A reply with a higher term makes the leader give it up, and the next leader takes a new one.
         */
        @Override
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            if (request instanceof InstallSnapshotRequest snapshot
                    && queue.isPresent()
                    && queue.get().isAheadOfSnapshot(snapshot.getLastIncludedIndex())) {
                ByteString reply = InstallSnapshotReply.newBuilder()
                        .setTerm(snapshot.getTerm() + 1)
                        .build()
                        .toByteString();
                setTimer(
                        "host/refuse-snapshot",
                        Duration.ZERO,
                        () -> onReply.accept(rpc.parseResponse(reply.newInput())));
            } else {
                super.call(peer, rpc, request, options, onReply);
            }
        }
    }

    private final class MeasuredStorage extends ForwardingStorage {
        /** Reads leave nothing in memory, but take time in which no heartbeat is sent. They count with this part. */
        private static final int READ_PART = 8;

        MeasuredStorage(Storage delegate) {
            super(delegate);
        }

        @Override
        public void write(Durability durability, WriteBatch batch) {
            super.write(durability, batch);
            List<WriteBatch.Operation> operations = batch.operations();
            for (int i = 0; i < operations.size(); i++) { // an iterator would be garbage
                if (operations.get(i) instanceof WriteBatch.Put put) {
                    workBytes += put.key().size() + put.value().size();
                } else if (operations.get(i) instanceof WriteBatch.Delete delete) {
                    workBytes += delete.key().size();
                }
            }
        }

        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            Optional<ByteString> value = super.get(keyspace, key);
            workBytes += value.orElse(ByteString.EMPTY).size() / READ_PART;
            return value;
        }
    }

    private final class MeasuredServices extends ForwardingServices {

        MeasuredServices(Services services) {
            super(services);
        }

        @Override
        public <Q, R> void handle(MethodDescriptor<Q, R> rpc, Function<Q, R> handler) {
            if (RaftServiceGrpc.SERVICE_NAME.equals(rpc.getServiceName())) {
                // only an asynchronous handler can drop a request
                super.handle(rpc, handler);
            } else {
                // the cluster page needs the result of Status at once
                services.handle(rpc, request -> {
                    R reply = handler.apply(request);
                    workBytes += sizeOf(reply);
                    return reply;
                });
            }
        }

        @Override
        public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
            services.handleAsync(rpc, (request, reply) -> {
                if (mustDrop(request)) {
                    return;
                }
                Reply<R> measured = message -> {
                    reply.send(message);
                    workBytes += sizeOf(message);
                };
                boolean hasEntries = request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0;
                if (hasEntries && queue.isPresent()) {
                    queue.get().postponeDuring(() -> handler.accept(request, measured));
                } else {
                    handler.accept(request, measured);
                }
            });
        }
    }
}

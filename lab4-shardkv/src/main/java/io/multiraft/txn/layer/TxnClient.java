// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A client that executes transactions. Its methods are called on the node's event loop, after {@code start}. */
public final class TxnClient implements Node {
    private final TxnLayer layer;
    private final ConfigClient configClient;
    private final KvClientOptions options;

    /** The first call is in progress. */
    private final Deque<Call> calls = new ArrayDeque<>();

    private NodeContext context;
    private Optional<RoutedBuckets> buckets = Optional.empty();
    private Optional<TxnCoordinator> coordinator = Optional.empty();

    private static final class Call {
        private final Transaction transaction;
        private final Consumer<TxnResult> onResult;
        private boolean hasSent;
        private boolean hasResult;

        /** Why a server has refused the first request. */
        private Optional<String> refusal = Optional.empty();

        Call(Transaction transaction, Consumer<TxnResult> onResult) {
            this.transaction = transaction;
            this.onResult = onResult;
        }
    }

    TxnClient(TxnLayer layer, ConfigClient configClient, KvClientOptions options) {
        this.layer = layer;
        this.configClient = configClient;
        this.options = options;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        configClient.start(new PartContext(context, "config"), services);
    }

    /**
     * Executes {@code transaction} after the earlier ones of this client.
     *
     * @param onResult called exactly once, unless the node stops first. Each request of the protocol can take until
     *     {@link KvClientOptions#deadline}, so the whole transaction can take longer
     */
    public void execute(Transaction transaction, Consumer<TxnResult> onResult) {
        Optional<TxnResult> excess = transaction.checkLimits(KvLimits.DEFAULT);
        if (excess.isPresent() || transaction.operations().isEmpty()) {
            onResult.accept(excess.orElse(new TxnResult.Committed(List.of())));
            return;
        }
        calls.add(new Call(transaction, onResult));
        if (calls.size() == 1) {
            begin(calls.element());
        }
    }

    private void begin(Call call) {
        if (buckets.isEmpty()) {
            learnBuckets(call);
            return;
        }
        try {
            if (coordinator.isEmpty()) {
                coordinator = Optional.of(layer.coordinator(context, new ObservedBuckets(buckets.get()), options));
            }
            coordinator.get().execute(call.transaction, result -> end(call, result));
        } catch (TodoException e) {
            String reason = "the code of the client lacks step " + e.step();
            end(call, call.hasSent ? new TxnResult.Unknown(reason) : new TxnResult.Unsupported(reason));
        }
    }

    private void learnBuckets(Call call) {
        configClient.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
            if (result instanceof ConfigResult.Found found) {
                int count = found.config().buckets().size();
                buckets = Optional.of(new RoutedBuckets(context, layer.clients(), configClient, options, count));
                begin(call);
            } else {
                end(call, new TxnResult.Aborted("no config server has replied"));
            }
        });
    }

    private void end(Call call, TxnResult result) {
        if (call.hasResult) {
            throw new IllegalStateException("a transaction has a second result: " + result);
        }
        call.hasResult = true;
        // a program may end as soon as it has the result
        Runnable report = () -> report(call, result);
        buckets.ifPresentOrElse(routed -> routed.awaitReleases(options.attemptTimeout(), report), report);
    }

    private void report(Call call, TxnResult result) {
        boolean gaveUp = result instanceof TxnResult.Aborted || result instanceof TxnResult.Unknown;
        call.onResult.accept(
                gaveUp && call.refusal.isPresent() ? new TxnResult.Unsupported(call.refusal.get()) : result);
        calls.remove();
        if (!calls.isEmpty()) {
            // in a new event, so that the coordinator is not called from within itself
            context.setTimer("txn/next", Duration.ZERO, () -> begin(calls.element()));
        }
    }

    /** Notes what becomes of the first request of each call. */
    private final class ObservedBuckets implements Buckets {
        private final Buckets routed;

        ObservedBuckets(Buckets routed) {
            this.routed = routed;
        }

        @Override
        public int bucketOf(ByteString key) {
            return routed.bucketOf(key);
        }

        @Override
        public long newId() {
            return routed.newId();
        }

        @Override
        public void send(int bucket, TxnRequest request, Consumer<TxnReply> onReply) {
            Optional<Call> beginning =
                    Optional.ofNullable(calls.peek()).filter(call -> !call.hasSent && request.getOperationsCount() > 0);
            beginning.ifPresent(call -> call.hasSent = true);
            routed.send(bucket, request, reply -> {
                if (reply.getRefused()) {
                    beginning.ifPresent(call -> call.refusal = Optional.of(reply.getReason()));
                }
                onReply.accept(reply);
            });
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.LayerContext;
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
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A client that executes transactions. Its methods are called on the node's event loop, after {@code start}. */
public final class TxnClient implements Node {
    /** The reason of {@link TxnResult.Unsupported} if the servers run the reference, and this client does not. */
    public static final String NOT_THE_REFERENCE =
            "the servers run the reference for lab 4, but this client runs other code";

    /** The reason if they run any other code than this client. */
    public static final String OTHER_CODE =
            "the servers run other code for lab 4 than this client, or another version of it";

    /** The reason if only some of the groups that a transaction needs run the code of this client. */
    public static final String MIXED_CODE = "the groups of these keys run different code for lab 4";

    private final ConfigClient configClient;
    private final KvClientOptions options;

    /** The first call is in progress. */
    private final Deque<Call> calls = new ArrayDeque<>();

    private TxnLayer layer;
    private int abandonedCoordinators;
    private NodeContext context;
    private Optional<RoutedBuckets> buckets = Optional.empty();
    private Optional<TxnCoordinator> coordinator = Optional.empty();

    private static final class Call {
        private final Transaction transaction;
        private final Consumer<TxnResult> onResult;
        private boolean hasSent;
        private boolean hasResult;
        private boolean hasMetOtherProtocol;
        private boolean hasChangedProtocol;

        /** How many requests of the present coordinator are in flight, or were not refused for their protocol. */
        private int possiblyExecuted;

        /** Each passes on a reply that has refused a request for its protocol. */
        private final List<Runnable> heldReplies = new ArrayList<>();

        /** Whether a reply was anything but such a refusal. */
        private boolean hasOtherReply;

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
        context = new LayerContext(nodeContext, "transactions");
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
                NodeContext own =
                        abandonedCoordinators == 0 ? context : new PartContext(context, "" + abandonedCoordinators);
                coordinator = Optional.of(layer.coordinator(own, new ObservedBuckets(buckets.get()), options));
            }
            TxnCoordinator chosen = coordinator.get();
            chosen.execute(call.transaction, result -> {
                if (coordinator.equals(Optional.of(chosen))) {
                    end(call, result);
                }
            });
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

    /**
     * All requests of the call were refused, so nothing was executed. The coordinator is abandoned, because it would wait for
     * a confirmation that it has aborted the transaction.
     */
    private void changeProtocol(Call call, String ofServers) {
        abandonedCoordinators++;
        coordinator = Optional.empty();
        call.heldReplies.clear();
        call.hasSent = false;
        call.hasMetOtherProtocol = false;
        Optional<TxnLayer> changed = call.hasChangedProtocol ? Optional.empty() : layer.changedTo(ofServers);
        if (changed.isPresent()) {
            layer = changed.get();
            call.hasChangedProtocol = true;
            begin(call);
        } else {
            end(call, new TxnResult.Unsupported(ofServers.equals(TxnLayer.REFERENCE) ? NOT_THE_REFERENCE : OTHER_CODE));
        }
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
        if (result instanceof TxnResult.Aborted && call.hasMetOtherProtocol && call.hasOtherReply) {
            call.refusal = Optional.of(MIXED_CODE);
        }
        boolean gaveUp = result instanceof TxnResult.Aborted || result instanceof TxnResult.Unknown;
        call.onResult.accept(
                gaveUp && call.refusal.isPresent() ? new TxnResult.Unsupported(call.refusal.get()) : result);
        calls.remove();
        if (!calls.isEmpty()) {
            // in a new event, so that the coordinator is not called from within itself
            context.setTimer("txn/next", Duration.ZERO, () -> begin(calls.element()));
        }
    }

    /** Names the protocol in each request, and notes which requests of a call are refused. */
    private final class ObservedBuckets implements Buckets {
        private final Buckets routed;
        private final int number = abandonedCoordinators;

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
            if (number != abandonedCoordinators) {
                return;
            }
            Optional<Call> current = Optional.ofNullable(calls.peek());
            Optional<Call> beginning = current.filter(call -> !call.hasSent && request.getOperationsCount() > 0);
            beginning.ifPresent(call -> call.hasSent = true);
            current.ifPresent(call -> call.possiblyExecuted++);
            routed.send(
                    bucket, request.toBuilder().setProtocol(layer.protocol()).build(), reply -> {
                        Runnable delivery = () -> {
                            if (reply.getRefused()) {
                                beginning.ifPresent(call -> call.refusal = Optional.of(reply.getReason()));
                            }
                            onReply.accept(reply);
                        };
                        current.filter(call -> !call.hasResult)
                                .ifPresentOrElse(call -> deliver(call, reply, delivery), delivery);
                    });
        }

        /** Holds refusals of the protocol back until it is known whether any request of the call has been executed. */
        private void deliver(Call call, TxnReply reply, Runnable delivery) {
            call.heldReplies.add(delivery);
            call.hasMetOtherProtocol |= !reply.getProtocol().isEmpty();
            if (reply.getProtocol().isEmpty() || call.hasOtherReply) {
                call.hasOtherReply = true;
                List<Runnable> held = List.copyOf(call.heldReplies);
                call.heldReplies.clear();
                held.forEach(Runnable::run);
            } else if (--call.possiblyExecuted == 0) {
                changeProtocol(call, reply.getProtocol());
            }
        }
    }
}

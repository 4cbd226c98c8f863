// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.grpc.MethodDescriptor;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client of transactions that can crash in the middle of one. A new client, which knows nothing, then replaces it. */
final class CrashingTxnClient implements Node {
    static final int NEVER = Integer.MAX_VALUE;

    private final Supplier<TxnClient> newClient;
    private NodeContext context;
    private Services services;
    private TxnClient client;
    private int repliesUntilCrash = NEVER;
    private Runnable onCrash;

    CrashingTxnClient(Supplier<TxnClient> newClient) {
        this.newClient = newClient;
    }

    @Override
    public void start(NodeContext nodeContext, Services nodeServices) {
        context = nodeContext;
        services = nodeServices;
        client = newClient.get();
        client.start(new CrashingContext(), services);
    }

    /**
     * Executes a transaction.
     *
     * @param crashAtReply the client crashes instead of handling this reply of a bucket, counted from 1
     * @param onResult gets nothing if the client has crashed
     */
    void execute(Transaction transaction, int crashAtReply, Consumer<Optional<TxnResult>> onResult) {
        repliesUntilCrash = crashAtReply;
        onCrash = () -> onResult.accept(Optional.empty());
        client.execute(transaction, result -> {
            repliesUntilCrash = NEVER;
            onResult.accept(Optional.of(result));
        });
    }

    /** Delivers neither timers nor replies after the crash. */
    private final class CrashingContext extends ForwardingNodeContext {
        private boolean hasCrashed;

        CrashingContext() {
            super(context);
        }

        @Override
        public void setTimer(String name, Duration delay, Runnable task) {
            super.setTimer(name, delay, () -> {
                if (!hasCrashed) {
                    task.run();
                }
            });
        }

        @Override
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            super.call(peer, rpc, request, options, reply -> {
                if (hasCrashed) {
                    return;
                }
                hasCrashed = reply instanceof KvReply ofBucket
                        && ofBucket.getError() == ErrorCode.OK
                        && --repliesUntilCrash == 0;
                if (hasCrashed) {
                    start(context, services);
                    onCrash.run();
                } else {
                    onReply.accept(reply);
                }
            });
        }
    }
}

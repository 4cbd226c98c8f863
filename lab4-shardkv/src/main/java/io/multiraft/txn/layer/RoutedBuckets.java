// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends the requests to each bucket one after the other. A bucket whose group is down delays no other. */
final class RoutedBuckets implements Buckets {
    private final NodeContext context;
    private final Supplier<KvClient> newClient;
    private final int bucketCount;

    /** The first request of each bucket is in progress. */
    private final Map<Integer, Deque<Request>> queues = new HashMap<>();

    /** A stack, so that few sessions are used: the servers store each one forever. */
    private final Deque<Router> idleRouters = new ArrayDeque<>();

    private int routerCount;
    private int pendingReleases;
    private Runnable afterReleases = () -> {};

    private record Request(KvCommand command, boolean isRepeatable, Consumer<TxnReply> onReply) {}

    /** {@code configClient} has been started. */
    RoutedBuckets(
            NodeContext context,
            ShardClientFactory clients,
            ConfigClient configClient,
            KvClientOptions options,
            int bucketCount) {
        this.context = context;
        ConfigClient shared = new SharedConfigClient(configClient, new HashMap<>());
        this.newClient = () -> clients.create(shared, options);
        this.bucketCount = bucketCount;
    }

    @Override
    public int bucketOf(ByteString key) {
        return Key2BucketID.of(key, bucketCount);
    }

    ByteString keyIn(int bucket) {
        return TxnCommands.keyIn(bucket, bucketCount);
    }

    @Override
    public long newId() {
        return context.random().nextLong(1, Long.MAX_VALUE);
    }

    @Override
    public void send(int bucket, TxnRequest request, Consumer<TxnReply> onReply) {
        Deque<Request> queue = queues.computeIfAbsent(bucket, ignored -> new ArrayDeque<>());
        queue.add(new Request(TxnCommands.wrap(keyIn(bucket), request), TxnCommands.isRepeatable(request), onReply));
        if (queue.size() == 1) {
            sendFirst(queue);
        }
    }

    private void sendFirst(Deque<Request> queue) {
        Router router = idleRouters.isEmpty()
                ? new Router(newClient.get(), context, "router-" + ++routerCount)
                : idleRouters.pop();
        router.send(queue.element().command(), reply -> {
            release(router, queue.element(), reply);
            List<Request> ended = new ArrayList<>(List.of(queue.remove()));
            if (reply.getStatus() == TxnReply.Status.NO_REPLY && !reply.getRefused()) {
                ended.addAll(queue); // otherwise, the queue would grow for as long as the group is down
                queue.clear();
            } else if (!queue.isEmpty()) {
                sendFirst(queue);
            }
            ended.forEach(request -> request.onReply().accept(reply));
        });
    }

    /** Makes {@code router} idle. A large reply is first removed from its session, because no retry needs it any more. */
    private void release(Router router, Request answered, TxnReply reply) {
        if (reply.getSerializedSize() <= TxnCommands.MAX_KEPT_REPLY_BYTES || answered.isRepeatable()) {
            idleRouters.push(router);
            return;
        }
        pendingReleases++;
        router.send(TxnCommands.wrap(answered.command().getKey(), TxnCommands.RELEASE), released -> {
            idleRouters.push(router);
            if (--pendingReleases == 0) {
                runAfterReleases();
            }
        });
    }

    /** Runs {@code action} when no session has a large reply, at the latest after {@code limit}. One action at a time. */
    void awaitReleases(Duration limit, Runnable action) {
        if (pendingReleases == 0) {
            action.run();
        } else {
            afterReleases = action;
            context.setTimer("txn/releases", limit, this::runAfterReleases);
        }
    }

    private void runAfterReleases() {
        Runnable action = afterReleases;
        afterReleases = () -> {};
        action.run();
    }

    /** Equal queries share one request. Otherwise, each router of a wide transaction would add a round trip. */
    private record SharedConfigClient(ConfigClient started, Map<ConfigCommand, List<Consumer<ConfigResult>>> pending)
            implements ConfigClient {
        @Override
        public void start(NodeContext context, Services services) {}

        @Override
        public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
            List<Consumer<ConfigResult>> callbacks = pending.computeIfAbsent(command, ignored -> new ArrayList<>());
            callbacks.add(onResult);
            if (callbacks.size() == 1) {
                started.execute(
                        command, result -> pending.remove(command).forEach(callback -> callback.accept(result)));
            }
        }
    }
}

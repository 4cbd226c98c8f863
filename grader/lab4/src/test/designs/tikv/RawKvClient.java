// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** The client of the sharded store. It numbers its commands, and sends one at a time. */
final class RawKvClient implements KvClient {
    private record Queued(KvCommand command, Consumer<KvResult> onResult) {}

    private final ConfigClient configClient;
    private final KvClientOptions options;
    private final RegionCache cache;
    private final Queue<Queued> queue = new ArrayDeque<>();
    private NodeContext context;
    private long clientId;
    private long sequence;
    private RegionRequestSender sender;

    RawKvClient(ConfigClient configClient, KvClientOptions options) {
        this.configClient = configClient;
        this.options = options;
        this.cache = new RegionCache(configClient, this::onCacheUpdate);
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        clientId = context.random().nextLong();
        configClient.start(context, services);
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        queue.add(new Queued(command, onResult));
        dispatch();
    }

    private void dispatch() {
        if (sender != null || queue.isEmpty()) {
            return;
        }
        Queued next = queue.remove();
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(++sequence)
                .setCommand(next.command())
                .build();
        sender = new RegionRequestSender(context, cache, options, request, result -> {
            sender = null;
            next.onResult().accept(result);
            dispatch();
        });
        sender.start();
    }

    private void onCacheUpdate() {
        if (sender != null) {
            sender.onCacheUpdate();
        }
    }
}

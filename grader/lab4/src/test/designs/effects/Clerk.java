// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.*;
import io.multiraft.kv.*;
import io.multiraft.kv.rpc.*;
import io.multiraft.node.*;
import io.multiraft.service.ServerRotation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.*;
import java.util.*;
import java.util.function.Consumer;

/** The client, as one function from a phase and an input to the next phase. */
final class Clerk implements KvClient {
    private record Order(long number, KvCommand command, Consumer<KvResult> onResult) {}

    private sealed interface Phase {}

    private record Idle() implements Phase {}

    private record Lost(Order order) implements Phase {}

    private record Sent(Order order, long attempt, long gid, Address server, boolean hinted) implements Phase {}

    private record Pausing(Order order) implements Phase {}

    private final ConfigClient configs;
    private final KvClientOptions options;
    private final Deque<Order> queue = new ArrayDeque<>();
    private final Map<Long, Address> leaders = new HashMap<>();
    private final ServerRotation rotation = new ServerRotation();
    private NodeContext context;
    private Phase phase = new Idle();
    private Config config;
    private boolean querying;
    private long id;
    private long numbers;
    private long attempts;

    Clerk(ConfigClient configs, KvClientOptions options) {
        this.configs = configs;
        this.options = options;
    }

    @Override
    public void start(NodeContext context, Services services) {
        this.context = context;
        configs.start(context, services);
        id = context.random().nextLong();
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        queue.add(new Order(++numbers, command, onResult));
        begin();
    }

    private Order current() {
        return switch (phase) {
            case Idle() -> null;
            case Lost(Order order) -> order;
            case Pausing(Order order) -> order;
            case Sent sent -> sent.order();
        };
    }

    private void begin() {
        if (!(phase instanceof Idle) || queue.isEmpty()) return;
        Order order = queue.remove();
        context.setTimer(
                "deadline",
                options.deadline(),
                () -> finish(
                        order,
                        new KvResult.GaveUp(
                                phase instanceof Lost && config != null
                                        ? "bucket " + bucketOf(order) + " has no group"
                                        : "no reply in time")));
        attempt(order, false);
    }

    private int bucketOf(Order order) {
        return Key2BucketID.of(order.command().getKey(), config.buckets().size());
    }

    private void attempt(Order order, boolean hinted) {
        long gid = config == null ? Config.UNASSIGNED : config.buckets().get(bucketOf(order));
        if (gid == Config.UNASSIGNED) {
            phase = new Lost(order);
            context.setTimer("next", options.backoff(), () -> attempt(order, false));
            query();
            return;
        }
        List<Address> servers = config.groups().get(gid);
        Address server = servers.contains(leaders.getOrDefault(gid, servers.getFirst()))
                ? leaders.getOrDefault(gid, servers.getFirst())
                : servers.getFirst();
        var sent = new Sent(order, ++attempts, gid, server, hinted);
        phase = sent;
        var request = ShardRequest.newBuilder()
                .setClientId(id)
                .setSequence(order.number())
                .setCommand(order.command())
                .setConfigVersion(config.version())
                .build();
        context.call(
                server,
                ShardKvServiceGrpc.getDoCommandMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> replied(sent, reply));
        context.setTimer("next", options.attemptTimeout(), () -> failed(sent));
    }

    private void replied(Sent sent, KvReply reply) {
        if (current() != sent.order()) return;
        KvResult result = switch (reply.getError()) {
            case OK ->
                sent.order().command().getOperation() == Operation.GET
                        ? new KvResult.Found(reply.getValue())
                        : new KvResult.Done();
            case NO_SUCH_KEY -> new KvResult.NoSuchKey();
            case TOO_LARGE -> new KvResult.TooLarge(reply.getLimitBytes());
            case NOT_LEADER, TIMEOUT, WRONG_GROUP -> null;
            default -> new KvResult.GaveUp("the server replied " + reply.getError());
        };
        if (result != null) {
            leaders.put(sent.gid(), sent.server());
            finish(sent.order(), result);
        } else if (phase == sent) {
            Optional<Address> hint = config.groups().getOrDefault(sent.gid(), List.of()).stream()
                    .filter(server -> server.text().equals(reply.getLeaderHint()) && !server.equals(sent.server()))
                    .findFirst();
            if (reply.getError() == ErrorCode.NOT_LEADER && hint.isPresent() && !sent.hinted()) {
                leaders.put(sent.gid(), hint.get());
                attempt(sent.order(), true);
            } else {
                failed(sent);
            }
        }
    }

    private void failed(Sent sent) {
        List<Address> servers = config.groups().get(sent.gid());
        if (servers != null) leaders.put(sent.gid(), rotation.next(servers, sent.server()));
        phase = new Pausing(sent.order());
        context.setTimer("next", options.backoff(), () -> attempt(sent.order(), false));
        query();
    }

    private void query() {
        if (querying) return;
        querying = true;
        configs.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
            querying = false;
            if (result instanceof ConfigResult.Found(Config found)
                    && (config == null || found.version() > config.version())) {
                config = found;
                if (phase instanceof Lost(Order order)) attempt(order, false);
            }
        });
    }

    private void finish(Order order, KvResult result) {
        context.cancelTimer("next");
        context.cancelTimer("deadline");
        phase = new Idle();
        order.onResult().accept(result);
        begin();
    }
}

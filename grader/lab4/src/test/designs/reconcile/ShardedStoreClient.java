// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.*;
import io.multiraft.kv.*;
import io.multiraft.kv.rpc.*;
import io.multiraft.node.*;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.*;
import java.time.Duration;
import java.util.*;
import java.util.function.Consumer;

/** Exponential back-off with jitter, and a random choice of servers. */
final class ShardedStoreClient implements KvClient {
    private static final long MAX_PAUSE_MICROS = 1_000_000;

    private static final class Job {
        KvCommand command;
        Consumer<KvResult> onResult;
        long sequence;
        int failures;
        int attempt;
        boolean waiting;
        long sentAt;
        Address lastServer;
        String reason = "no configuration";
    }

    private final ConfigClient configClient;
    private final KvClientOptions options;
    private final Deque<Job> queue = new ArrayDeque<>();
    private final Map<Long, Address> leaders = new HashMap<>();
    private NodeContext context;
    private long id;
    private long sequence;
    private Config config;
    private boolean querying;
    private Job job;

    ShardedStoreClient(ConfigClient configClient, KvClientOptions options) {
        this.configClient = configClient;
        this.options = options;
    }

    @Override
    public void start(NodeContext context, Services services) {
        this.context = context;
        id = context.random().nextLong();
        configClient.start(context, services);
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        Job added = new Job();
        added.command = command;
        added.onResult = onResult;
        queue.add(added);
        next();
    }

    private void next() {
        if (job != null || queue.isEmpty()) {
            return;
        }
        job = queue.poll();
        job.sequence = ++sequence;
        context.setTimer("shard/deadline", options.deadline(), () -> finish(new KvResult.GaveUp(job.reason)));
        route();
    }

    private void finish(KvResult result) {
        Job ended = job;
        job = null;
        context.cancelTimer("shard/deadline");
        context.cancelTimer("shard/step");
        ended.onResult.accept(result);
        next();
    }

    private void query() {
        if (querying) {
            return;
        }
        querying = true;
        configClient.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
            querying = false;
            if (result instanceof ConfigResult.Found found
                    && (config == null || found.config().version() > config.version())) {
                config = found.config();
                if (job != null && !job.waiting) {
                    job.failures = 0;
                    route();
                }
            }
        });
    }

    /** A pause between backoff and twice the previous ceiling; time spent waiting for a reply counts. */
    private void pause(long spent) {
        job.waiting = false;
        long base = options.backoff().toNanos() / 1000;
        long ceiling = Math.max(base, Math.min(MAX_PAUSE_MICROS, base << Math.min(++job.failures, 20)));
        long pause = base + context.random().nextLong(ceiling - base + 1);
        context.setTimer("shard/step", Duration.ofNanos(1000 * Math.max(0, pause - spent)), this::route);
        query();
    }

    private void route() {
        if (config == null) {
            pause(0);
            return;
        }
        int bucket = Key2BucketID.of(job.command.getKey(), config.buckets().size());
        long gid = config.buckets().get(bucket);
        List<Address> servers = new ArrayList<>(config.groups().getOrDefault(gid, List.of()));
        if (servers.isEmpty()) {
            job.reason = "bucket " + bucket + " has no group";
            pause(0);
            return;
        }
        Address server = leaders.get(gid);
        if (server == null || !servers.contains(server)) {
            if (servers.size() > 1) {
                servers.remove(job.lastServer);
            }
            server = servers.get(context.random().nextInt(servers.size()));
        }
        send(gid, server, false);
    }

    private void send(long gid, Address server, boolean hinted) {
        Job mine = job;
        int attempt = ++mine.attempt;
        mine.waiting = true;
        mine.sentAt = context.nowMicros();
        mine.lastServer = server;
        mine.reason = "no reply from " + server;
        context.setTimer("shard/step", options.attemptTimeout(), () -> failed(gid));
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(id)
                .setSequence(mine.sequence)
                .setCommand(mine.command)
                .setConfigVersion(config.version())
                .build();
        context.call(server, ShardKvServiceGrpc.getDoCommandMethod(), request, CallOptions.DEFAULT, reply -> {
            if (job != mine) {
                return;
            }
            switch (reply.getError()) {
                case OK, NO_SUCH_KEY, TOO_LARGE -> {
                    leaders.put(gid, server);
                    finish(resultOf(mine.command, reply));
                }
                case NOT_LEADER, TIMEOUT, WRONG_GROUP -> {
                    if (attempt != mine.attempt || !mine.waiting) {
                        return;
                    }
                    mine.reason = reply.getError() + " from " + server;
                    if (reply.getError() == ErrorCode.NOT_LEADER
                            && !hinted
                            && !reply.getLeaderHint().isBlank()) {
                        Address hint = new Address(reply.getLeaderHint());
                        long owner = config.buckets()
                                .get(Key2BucketID.of(
                                        mine.command.getKey(), config.buckets().size()));
                        if (owner == gid
                                && !hint.equals(server)
                                && config.groups().getOrDefault(gid, List.of()).contains(hint)) {
                            send(gid, hint, true);
                            return;
                        }
                    }
                    failed(gid);
                }
                default -> finish(new KvResult.GaveUp(reply.getError() + " from " + server));
            }
        });
    }

    private void failed(long gid) {
        leaders.remove(gid);
        pause(context.nowMicros() - job.sentAt);
    }

    private static KvResult resultOf(KvCommand command, KvReply reply) {
        return switch (reply.getError()) {
            case NO_SUCH_KEY -> new KvResult.NoSuchKey();
            case TOO_LARGE -> new KvResult.TooLarge(reply.getLimitBytes());
            default ->
                command.getOperation() == Operation.GET ? new KvResult.Found(reply.getValue()) : new KvResult.Done();
        };
    }
}

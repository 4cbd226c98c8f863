// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.ServerRotation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** Sends each command to the group that owns its bucket in the cached configuration. */
final class ShardClient implements KvClient {
    private static final String RETRY_TIMER = "shard-client/retry";
    private static final String DEADLINE_TIMER = "shard-client/deadline";

    private final ConfigClient configClient;
    private final KvClientOptions options;
    private final Queue<Job> queue = new ArrayDeque<>();
    private final Map<Long, Address> leaders = new HashMap<>();
    private final ServerRotation rotation = new ServerRotation();

    private NodeContext context;
    private long clientId;
    private long lastSequence;
    private Config config;
    private boolean querying;
    private Job current;
    /** Null while the client pauses or is idle. */
    private Attempt inFlight;

    private String lastError;

    private record Job(long sequence, KvCommand command, Consumer<KvResult> onResult) {}

    private record Attempt(Job job, long gid, Address server, boolean followsHint) {}

    ShardClient(ConfigClient configClient, KvClientOptions options) {
        this.configClient = configClient;
        this.options = options;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        configClient.start(context, services);
        clientId = context.random().nextLong();
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        queue.add(new Job(++lastSequence, command, onResult));
        beginNext();
    }

    private void beginNext() {
        if (current != null || queue.isEmpty()) {
            return;
        }
        current = queue.remove();
        lastError = "no server has replied";
        context.setTimer(DEADLINE_TIMER, options.deadline(), () -> finish(new KvResult.GaveUp(describeDelay())));
        route();
    }

    private String describeDelay() {
        if (config == null) {
            return "the config servers have not sent a configuration";
        }
        return serversOf(owner()).isEmpty() ? "bucket " + bucket() + " has no group" : lastError;
    }

    private int bucket() {
        return Key2BucketID.of(current.command().getKey(), config.buckets().size());
    }

    private long owner() {
        return config.buckets().get(bucket());
    }

    private List<Address> serversOf(long gid) {
        return config.groups().getOrDefault(gid, List.of());
    }

    private void route() {
        if (config == null || serversOf(owner()).isEmpty()) {
            pause();
            return;
        }
        long gid = owner();
        List<Address> servers = serversOf(gid);
        Address leader = leaders.getOrDefault(gid, servers.get(0));
        send(new Attempt(current, gid, servers.contains(leader) ? leader : servers.get(0), false));
    }

    private void send(Attempt attempt) {
        inFlight = attempt;
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(current.sequence())
                .setCommand(current.command())
                .setConfigVersion(config.version())
                .build();
        context.setTimer(RETRY_TIMER, options.attemptTimeout(), () -> fail(attempt, "did not reply"));
        context.call(
                attempt.server(),
                ShardKvServiceGrpc.getDoCommandMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> onReply(attempt, reply));
    }

    private void onReply(Attempt attempt, KvReply reply) {
        if (attempt.job() != current) {
            return;
        }
        switch (reply.getError()) {
            case OK -> {
                boolean isGet = current.command().getOperation() == Operation.GET;
                succeed(attempt, isGet ? new KvResult.Found(reply.getValue()) : new KvResult.Done());
            }
            case NO_SUCH_KEY -> succeed(attempt, new KvResult.NoSuchKey());
            case TOO_LARGE -> succeed(attempt, new KvResult.TooLarge(reply.getLimitBytes()));
            case NOT_LEADER, TIMEOUT, WRONG_GROUP -> {
                if (attempt == inFlight && !followHint(attempt, reply)) {
                    fail(attempt, "replied " + reply.getError());
                }
            }
            default -> finish(new KvResult.GaveUp(attempt.server() + " replied " + reply.getError()));
        }
    }

    private boolean followHint(Attempt attempt, KvReply reply) {
        if (reply.getError() != ErrorCode.NOT_LEADER || attempt.followsHint() || attempt.gid() != owner()) {
            return false;
        }
        for (Address server : serversOf(attempt.gid())) {
            if (server.text().equals(reply.getLeaderHint()) && !server.equals(attempt.server())) {
                send(new Attempt(current, attempt.gid(), server, true));
                return true;
            }
        }
        return false;
    }

    private void fail(Attempt attempt, String reason) {
        lastError = attempt.server() + " of group " + attempt.gid() + " " + reason;
        List<Address> servers = serversOf(attempt.gid());
        if (!servers.isEmpty()) {
            leaders.put(attempt.gid(), rotation.next(servers, attempt.server()));
        }
        pause();
    }

    private void pause() {
        inFlight = null;
        context.setTimer(RETRY_TIMER, options.backoff(), this::route);
        if (!querying) {
            querying = true;
            configClient.execute(ConfigCommands.query(ConfigCommands.LATEST), this::onConfig);
        }
    }

    private void onConfig(ConfigResult result) {
        querying = false;
        if (result instanceof ConfigResult.Found found
                && (config == null || found.config().version() > config.version())) {
            config = found.config();
        }
    }

    private void succeed(Attempt attempt, KvResult result) {
        leaders.put(attempt.gid(), attempt.server());
        finish(result);
    }

    private void finish(KvResult result) {
        Job job = current;
        current = null;
        inFlight = null;
        context.cancelTimer(RETRY_TIMER);
        context.cancelTimer(DEADLINE_TIMER);
        job.onResult().accept(result);
        beginNext();
    }
}

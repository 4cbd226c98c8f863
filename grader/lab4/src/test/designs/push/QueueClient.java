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
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/** A client that keeps the servers of each group in a queue. It asks the first, and one that fails goes to the end. */
final class QueueClient implements KvClient {
    private record Job(long sequence, KvCommand command, Consumer<KvResult> onResult) {}

    private final ConfigClient configClient;
    private final KvClientOptions options;

    /** The first job is in progress. */
    private final Queue<Job> jobs = new ArrayDeque<>();

    private final Map<List<Address>, Deque<Address>> serverQueues = new HashMap<>();
    private NodeContext context;
    private long id;
    private long submitted;
    private Optional<Config> config = Optional.empty();
    private boolean isQuerying;

    /** Changes when a request begins or fails, so that an error counts only while its request is the latest. */
    private long epoch;

    private String problem = "";

    QueueClient(ConfigClient configClient, KvClientOptions options) {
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
        jobs.add(new Job(++submitted, command, onResult));
        if (jobs.size() == 1) {
            begin();
        }
    }

    private void begin() {
        problem = "no server has replied";
        context.setTimer("expiry", options.deadline(), () -> complete(new KvResult.GaveUp(problem)));
        dispatch(true);
    }

    private void dispatch(boolean mayRedirect) {
        if (config.isEmpty()) {
            pause("the config servers have not replied");
            return;
        }
        Config known = config.get();
        int bucket = Key2BucketID.of(
                jobs.element().command().getKey(), known.buckets().size());
        List<Address> servers = known.groups().get(known.buckets().get(bucket));
        if (servers == null) {
            pause("bucket " + bucket + " has no group");
        } else {
            ask(serverQueues.computeIfAbsent(servers, ArrayDeque::new), mayRedirect);
        }
    }

    private void ask(Deque<Address> servers, boolean mayRedirect) {
        Job job = jobs.element();
        Address server = servers.getFirst();
        long sentIn = ++epoch;
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(id)
                .setSequence(job.sequence())
                .setCommand(job.command())
                .setConfigVersion(config.orElseThrow().version())
                .build();
        context.setTimer("next", options.attemptTimeout(), () -> {
            servers.addLast(servers.removeFirst());
            problem = server + " has not replied";
            dispatch(true);
            query();
        });
        context.call(server, ShardKvServiceGrpc.getDoCommandMethod(), request, CallOptions.DEFAULT, reply -> {
            if (jobs.peek() != job) {
                return;
            }
            Optional<KvResult> result = resultOf(job.command(), reply);
            if (result.isPresent()) {
                moveToFront(servers, server);
                complete(result.get());
            } else if (sentIn == epoch) {
                rejected(servers, reply, mayRedirect);
            }
        });
    }

    private void rejected(Deque<Address> servers, KvReply reply, boolean mayRedirect) {
        Address server = servers.removeFirst();
        Optional<Address> leader = servers.stream()
                .filter(other -> other.text().equals(reply.getLeaderHint()))
                .findFirst();
        servers.addLast(server);
        if (mayRedirect && reply.getError() == ErrorCode.NOT_LEADER && leader.isPresent()) {
            moveToFront(servers, leader.get());
            dispatch(false);
        } else {
            pause(server + " replied " + reply.getError());
        }
    }

    private static void moveToFront(Deque<Address> servers, Address server) {
        servers.remove(server);
        servers.addFirst(server);
    }

    private static Optional<KvResult> resultOf(KvCommand command, KvReply reply) {
        boolean isGet = command.getOperation() == Operation.GET;
        return switch (reply.getError()) {
            case OK -> Optional.of(isGet ? new KvResult.Found(reply.getValue()) : new KvResult.Done());
            case NO_SUCH_KEY -> Optional.of(new KvResult.NoSuchKey());
            case TOO_LARGE -> Optional.of(new KvResult.TooLarge(reply.getLimitBytes()));
            case NOT_LEADER, TIMEOUT, WRONG_GROUP -> Optional.empty();
            default -> Optional.of(new KvResult.GaveUp("a server replied " + reply.getError()));
        };
    }

    private void pause(String reason) {
        epoch++;
        problem = reason;
        context.setTimer("next", options.backoff(), () -> dispatch(true));
        query();
    }

    private void query() {
        if (isQuerying) {
            return;
        }
        isQuerying = true;
        configClient.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
            isQuerying = false;
            if (result instanceof ConfigResult.Found found
                    && found.config().version() > config.map(Config::version).orElse(-1L)) {
                config = Optional.of(found.config());
                serverQueues.keySet().retainAll(found.config().groups().values());
            }
        });
    }

    private void complete(KvResult result) {
        context.cancelTimer("next");
        context.cancelTimer("expiry");
        Job done = jobs.remove();
        if (!jobs.isEmpty()) {
            begin();
        }
        done.onResult().accept(result);
    }
}

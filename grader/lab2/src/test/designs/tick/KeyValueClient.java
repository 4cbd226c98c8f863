// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import io.multiraft.kv.*;
import io.multiraft.kv.rpc.*;
import io.multiraft.node.*;
import java.time.Duration;
import java.util.*;
import java.util.function.Consumer;

/** A client that one tick drives while it has work, as TigerBeetle's does. */
final class KeyValueClient implements KvClient {
    private static final Duration TICK = Duration.ofMillis(5);

    private record Job(KvRequest request, Consumer<KvResult> onResult) {}

    private final List<Address> servers;
    private final KvClientOptions options;
    private final Deque<Job> jobs = new ArrayDeque<>();

    private NodeContext ctx;
    private long id;
    private long sequence;
    private Address target;
    private Job running;
    private long giveUpAt;
    /** When the next attempt is due. */
    private long dueAt;

    private long attempt;
    private boolean hinted;

    KeyValueClient(List<Address> servers, KvClientOptions options) {
        this.servers = servers;
        this.options = options;
    }

    @Override
    public void start(NodeContext context, Services services) {
        ctx = context;
        do {
            id = ctx.random().nextLong();
        } while (id == 0);
        target = servers.get(ctx.random().nextInt(servers.size()));
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        jobs.add(new Job(
                KvRequest.newBuilder()
                        .setClientId(id)
                        .setSequence(++sequence)
                        .setCommand(command)
                        .build(),
                onResult));
        begin();
    }

    private long after(Duration duration) {
        return ctx.nowMicros() + duration.toNanos() / 1000;
    }

    private void begin() {
        if (running == null && !jobs.isEmpty()) {
            running = jobs.poll();
            giveUpAt = after(options.deadline());
            ctx.setTimer("client/tick", TICK, this::tick);
            send(false);
        }
    }

    private void tick() {
        if (running == null) {
            return;
        }
        ctx.setTimer("client/tick", TICK, this::tick);
        if (ctx.nowMicros() >= giveUpAt) {
            finish(new KvResult.GaveUp("no result before the deadline; last server: " + target));
        } else if (ctx.nowMicros() >= dueAt) {
            List<Address> others = new ArrayList<>(servers);
            if (others.size() > 1) {
                others.remove(target);
            }
            target = others.get(ctx.random().nextInt(others.size()));
            send(false);
        }
    }

    private void send(boolean byHint) {
        Job job = running;
        Address server = target;
        long number = ++attempt;
        hinted = byHint;
        dueAt = after(options.attemptTimeout());
        ctx.call(server, KvServiceGrpc.getDoCommandMethod(), job.request(), CallOptions.DEFAULT, reply -> {
            if (job == running) {
                onReply(server, number, reply);
            }
        });
    }

    private void onReply(Address server, long number, KvReply reply) {
        ErrorCode error = reply.getError();
        if (error == ErrorCode.NOT_LEADER || error == ErrorCode.TIMEOUT) {
            if (number != attempt) {
                return;
            }
            Optional<Address> hint = servers.stream()
                    .filter(s -> s.text().equals(reply.getLeaderHint()) && !s.equals(server))
                    .findFirst();
            if (error == ErrorCode.NOT_LEADER && hint.isPresent() && !hinted) {
                target = hint.get();
                send(true);
            } else {
                dueAt = after(options.backoff());
            }
            return;
        }
        target = server;
        finish(
                switch (error) {
                    case OK ->
                        running.request().getCommand().getOperation() == Operation.GET
                                ? new KvResult.Found(reply.getValue())
                                : new KvResult.Done();
                    case NO_SUCH_KEY -> new KvResult.NoSuchKey();
                    case TOO_LARGE -> new KvResult.TooLarge(reply.getLimitBytes());
                    default -> new KvResult.GaveUp("unexpected " + error);
                });
    }

    private void finish(KvResult result) {
        Job job = running;
        running = null;
        job.onResult().accept(result);
        begin();
    }
}

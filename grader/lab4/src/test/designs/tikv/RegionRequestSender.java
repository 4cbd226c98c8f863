// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends one command until it has a result or its deadline passes. */
final class RegionRequestSender {
    private static final String RETRY_TIMER = "rawkv/retry";
    private static final String DEADLINE_TIMER = "rawkv/deadline";

    private final NodeContext context;
    private final RegionCache cache;
    private final KvClientOptions options;
    private final ShardRequest request;
    private final ByteString key;
    private final Consumer<KvResult> onResult;
    private final Backoffer backoffer;
    private int attempt;
    private boolean waiting;
    private boolean finished;

    RegionRequestSender(
            NodeContext context,
            RegionCache cache,
            KvClientOptions options,
            ShardRequest request,
            Consumer<KvResult> onResult) {
        this.context = context;
        this.cache = cache;
        this.options = options;
        this.request = request;
        this.key = request.getCommand().getKey();
        this.onResult = onResult;
        this.backoffer = new Backoffer(options.backoff(), context.random());
    }

    void start() {
        context.setTimer(DEADLINE_TIMER, options.deadline(), this::onDeadline);
        send(false);
    }

    void onCacheUpdate() {
        backoffer.reset();
        if (!waiting && cache.locate(key).isPresent()) {
            send(false);
        }
    }

    private void send(boolean followsHint) {
        Optional<RegionCache.Route> located = cache.locate(key);
        if (located.isEmpty()) {
            backOff(Backoffer.Kind.REGION_MISS, cache.describeMiss(key));
            return;
        }
        RegionCache.Route route = located.get();
        int number = ++attempt;
        waiting = true;
        context.setTimer(
                RETRY_TIMER, options.attemptTimeout(), () -> fail(route, Backoffer.Kind.RPC_FAILURE, "no reply"));
        context.call(
                route.server(),
                ShardKvServiceGrpc.getDoCommandMethod(),
                request.toBuilder().setConfigVersion(route.version()).build(),
                CallOptions.DEFAULT.withDeadline(options.deadline()),
                reply -> onReply(route, number, followsHint, reply));
    }

    private void onReply(RegionCache.Route route, int number, boolean followsHint, KvReply reply) {
        if (finished) {
            return;
        }
        ErrorCode error = reply.getError();
        if (error != ErrorCode.NOT_LEADER && error != ErrorCode.TIMEOUT && error != ErrorCode.WRONG_GROUP) {
            cache.onSuccess(route);
            finish(toResult(reply));
        } else if (waiting && number == attempt) {
            onRegionError(route, followsHint, reply);
        }
    }

    private void onRegionError(RegionCache.Route route, boolean followsHint, KvReply reply) {
        ErrorCode error = reply.getError();
        if (error == ErrorCode.WRONG_GROUP) {
            fail(route, Backoffer.Kind.REGION_MISS, error.name());
        } else if (error == ErrorCode.TIMEOUT) {
            fail(route, Backoffer.Kind.SERVER_BUSY, error.name());
        } else if (!followsHint && cache.switchLeader(route, reply.getLeaderHint())) {
            send(true);
        } else {
            fail(route, Backoffer.Kind.NOT_LEADER, error.name());
        }
    }

    private void fail(RegionCache.Route route, Backoffer.Kind kind, String error) {
        cache.onSendFailure(route);
        backOff(kind, error + " from " + route.server());
    }

    private void backOff(Backoffer.Kind kind, String error) {
        waiting = false;
        context.setTimer(RETRY_TIMER, backoffer.next(kind, error), () -> send(false));
        cache.reload();
    }

    private void onDeadline() {
        String cause = cache.locate(key).isPresent() ? backoffer.lastError() : cache.describeMiss(key);
        finish(new KvResult.GaveUp("no result within " + options.deadline().toMillis() + " ms: " + cause));
    }

    private void finish(KvResult result) {
        finished = true;
        context.cancelTimer(RETRY_TIMER);
        context.cancelTimer(DEADLINE_TIMER);
        onResult.accept(result);
    }

    private KvResult toResult(KvReply reply) {
        return switch (reply.getError()) {
            case OK ->
                request.getCommand().getOperation() == Operation.GET
                        ? new KvResult.Found(reply.getValue())
                        : new KvResult.Done();
            case NO_SUCH_KEY -> new KvResult.NoSuchKey();
            case TOO_LARGE -> new KvResult.TooLarge(reply.getLimitBytes());
            default -> new KvResult.GaveUp("the server replied " + reply.getError());
        };
    }
}

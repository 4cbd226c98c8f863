// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TraceEvent;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * The context of a server's node. In slow motion, it also delays the requests that the node sends and their replies.
 * It drops them if one of the two servers is cut off.
 */
final class ServerContext extends SlowedContext {
    /** How long a message takes in slow motion, on the node's clock: a tenth of the shortest election timeout. */
    private static final long DELAY_MICROS = 20_000;

    private static final String DELAY_TIMER = "cluster-page/delay";

    private final Conditions conditions;
    private final LogTerms logTerms;
    private final Consumer<TraceEvent> onTrace;
    private final Deque<DelayedMessage> delayed = new ArrayDeque<>();

    private record DelayedMessage(long dueMicros, Runnable delivery) {}

    ServerContext(NodeContext real, Conditions conditions, LogTerms logTerms, Consumer<TraceEvent> onTrace) {
        super(real, conditions);
        this.conditions = conditions;
        this.logTerms = logTerms;
        this.onTrace = onTrace;
    }

    @Override
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        if (request instanceof AppendEntriesRequest entries) {
            logTerms.add(entries);
        }
        Consumer<R> onRealReply = reply -> transmit(peer, () -> onReply.accept(reply));
        transmit(peer, () -> super.call(peer, rpc, request, options, onRealReply));
    }

    /** Messages keep their order, also when the speed changes. */
    private void transmit(Address peer, Runnable delivery) {
        if (conditions.isCutOff(self()) || conditions.isCutOff(peer)) {
            return;
        }
        boolean isSlow = conditions.slowdown() > 1;
        if (!isSlow && delayed.isEmpty()) {
            delivery.run();
            return;
        }
        delayed.add(new DelayedMessage(nowMicros() + (isSlow ? DELAY_MICROS : 0), delivery));
        if (delayed.size() == 1) {
            scheduleDelivery();
        }
    }

    private void scheduleDelivery() {
        long remainingMicros = Math.max(0, delayed.element().dueMicros() - nowMicros());
        setTimer(DELAY_TIMER, Duration.ofNanos(remainingMicros * 1_000), this::deliverDueMessages);
    }

    private void deliverDueMessages() {
        while (!delayed.isEmpty() && delayed.element().dueMicros() <= nowMicros()) {
            delayed.remove().delivery().run();
        }
        if (!delayed.isEmpty()) {
            scheduleDelivery();
        }
    }

    @Override
    public void trace(TraceEvent event) {
        super.trace(event);
        onTrace.accept(event);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.host.Timers;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.storage.Storage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs the node of a server in virtual time and without a network. It plays the other members of the group, which grant
 * every vote and accept every entry. Any correct Raft thus becomes the leader, and commits its whole log. Config servers
 * and other groups never reply, so no bucket moves.
 */
final class OfflineNode {
    private static final Address CLIENT = new Address("export");
    private static final long PATIENCE_MICROS = TimeUnit.MINUTES.toMicros(1);

    /** Lets time pass even if a node answers each reply with another request. */
    private static final long EVENT_MICROS = 10;

    private final NodeRuntime runtime;
    private final Runnable afterEvent;
    private final Deque<NodeEvent> events = new ArrayDeque<>();
    private final Timers timers = new Timers();
    private final Map<Long, ByteString> replies = new HashMap<>();
    private long nowMicros;
    private long lastRequestId;

    /** Starts the node. {@code afterEvent} may commit the storage. */
    OfflineNode(ServerDefinition server, Storage storage, Runnable afterEvent) {
        this.afterEvent = afterEvent;
        runtime = new NodeRuntime(server.address(), report -> server.node(), storage, new SplittableRandom(1));
        deliver(new NodeEvent.Start());
    }

    /** Lets the node run until {@code condition} holds. Returns false if this does not happen. */
    boolean runUntil(BooleanSupplier condition) {
        long deadlineMicros = nowMicros + PATIENCE_MICROS;
        while (!condition.getAsBoolean()) {
            if (nowMicros > deadlineMicros
                    || (events.isEmpty() && timers.nextDueMicros().isEmpty())) {
                return false;
            }
            deliver(nextEvent());
            afterEvent.run();
        }
        return true;
    }

    /** The node's reply to {@code request}. */
    <Q extends MessageLite, R> R call(MethodDescriptor<Q, R> method, Q request) {
        long id = ++lastRequestId;
        events.add(new NodeEvent.Request(id, CLIENT, method.getFullMethodName(), request.toByteString()));
        if (!runUntil(() -> replies.containsKey(id))) {
            throw new IncompleteException(Text.format("export.no-reply", method.getBareMethodName()));
        }
        return method.parseResponse(replies.remove(id).newInput());
    }

    private NodeEvent nextEvent() {
        nowMicros += EVENT_MICROS;
        if (events.isEmpty()) {
            nowMicros = Math.max(nowMicros, timers.nextDueMicros().orElseThrow());
        }
        Optional<String> due = timers.pollDue(nowMicros);
        return due.isPresent() ? new NodeEvent.TimerFired(due.get()) : events.remove();
    }

    private void deliver(NodeEvent event) {
        for (NodeEffect effect : effectsOf(event)) {
            if (effect instanceof NodeEffect.SetTimer timer) {
                timers.set(timer.name(), nowMicros + timer.delayMicros());
            } else if (effect instanceof NodeEffect.CancelTimer timer) {
                timers.cancel(timer.name());
            } else if (effect instanceof NodeEffect.Reply reply) {
                replies.put(reply.requestId(), reply.payload());
            } else if (effect instanceof NodeEffect.Call call) {
                replyOfMember(call)
                        .ifPresent(reply -> events.add(new NodeEvent.Reply(call.callId(), reply.toByteString())));
            }
        }
    }

    private List<NodeEffect> effectsOf(NodeEvent event) {
        try {
            return runtime.deliver(event, nowMicros);
        } catch (RuntimeException | AssertionError e) {
            throw new IncompleteException(Text.format(
                    "export.node-failed",
                    e,
                    CodeUnderTest.place(List.of(e.getStackTrace())),
                    Text.of("export.choose-code")));
        }
    }

    private static Optional<MessageLite> replyOfMember(NodeEffect.Call call) {
        return answer(call, RaftServiceGrpc.getRequestVoteMethod(), request -> vote(request.getTerm()))
                .or(() -> answer(call, RaftServiceGrpc.getPreVoteMethod(), request -> vote(request.getTerm() - 1)))
                .or(() -> answer(
                        call,
                        RaftServiceGrpc.getAppendEntriesMethod(),
                        request -> AppendEntriesReply.newBuilder()
                                .setTerm(request.getTerm())
                                .setSuccess(true)
                                .build()))
                .or(() -> answer(
                        call,
                        RaftServiceGrpc.getInstallSnapshotMethod(),
                        request -> InstallSnapshotReply.newBuilder()
                                .setTerm(request.getTerm())
                                .setDone(true)
                                .build()));
    }

    private static RequestVoteReply vote(long term) {
        return RequestVoteReply.newBuilder().setTerm(term).setVoteGranted(true).build();
    }

    private static <Q, R extends MessageLite> Optional<MessageLite> answer(
            NodeEffect.Call call, MethodDescriptor<Q, R> method, Function<Q, R> handler) {
        return call.method().equals(method.getFullMethodName())
                ? Optional.of(handler.apply(method.parseRequest(call.payload().newInput())))
                : Optional.empty();
    }
}

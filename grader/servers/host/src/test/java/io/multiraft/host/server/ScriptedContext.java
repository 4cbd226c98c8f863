// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.grpc.MethodDescriptor;
import io.multiraft.host.Timers;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A context in virtual time, in which a test says what each server replies to {@code Describe}. */
final class ScriptedContext extends ForwardingNodeContext {
    /** The servers that reply. */
    final Map<String, GroupView> views = new HashMap<>();

    /** The receivers of {@code Describe}, in order. */
    final List<String> asked = new ArrayList<>();

    /** The receivers of all other calls, in order. */
    final List<String> called = new ArrayList<>();

    private final Timers timers = new Timers();
    private final Map<String, Runnable> tasks = new HashMap<>();
    private long nowMicros;

    ScriptedContext() {
        super(null); // the tested code uses no storage, no random numbers and no traces
    }

    void run(Duration duration) {
        long endMicros = nowMicros + duration.toNanos() / 1_000;
        while (timers.nextDueMicros().orElse(Long.MAX_VALUE) <= endMicros) {
            nowMicros = timers.nextDueMicros().orElseThrow();
            tasks.remove(timers.pollDue(nowMicros).orElseThrow()).run();
        }
        nowMicros = endMicros;
    }

    @Override
    @SuppressWarnings("unchecked") // the reply to Describe is a GroupView
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        if (!rpc.equals(GroupServiceGrpc.getDescribeMethod())) {
            called.add(peer.text());
            return;
        }
        asked.add(peer.text());
        GroupView view = views.get(peer.text());
        if (view != null) {
            setTimer("reply " + asked.size(), Duration.ofMillis(1), () -> onReply.accept((R) view));
        }
    }

    @Override
    public void setTimer(String name, Duration delay, Runnable task) {
        timers.set(name, nowMicros + delay.toNanos() / 1_000);
        tasks.put(name, task);
    }

    @Override
    public void cancelTimer(String name) {
        timers.cancel(name);
    }

    @Override
    public long nowMicros() {
        return nowMicros;
    }

    @Override
    public Address self() {
        return new Address("self");
    }
}

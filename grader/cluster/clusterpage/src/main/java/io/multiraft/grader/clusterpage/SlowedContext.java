// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.common.collect.Comparators;
import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A context whose clock runs as slowly as the {@link Conditions} say. The speed can change at any time, also for timers
 * that are already set: otherwise, a follower would time out at the old speed while its leader sends at the new one.
 */
class SlowedContext extends ForwardingNodeContext {
    /** In slow motion, a timer looks this often at the speed. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

    private final Conditions conditions;
    private long realMicros;

    /** The real time minus the time of this clock, at {@link #realMicros}. */
    private double lagMicros;

    SlowedContext(NodeContext real, Conditions conditions) {
        super(real);
        this.conditions = conditions;
        this.realMicros = real.nowMicros();
    }

    @Override
    public final long nowMicros() {
        long now = super.nowMicros();
        if (conditions.slowdown() > 1) {
            lagMicros += (now - realMicros) * (1 - 1.0 / conditions.slowdown());
        }
        realMicros = now;
        return now - (long) lagMicros;
    }

    @Override
    public final void setTimer(String name, Duration delay, Runnable task) {
        Objects.requireNonNull(task, "task");
        long dueMicros = nowMicros() + delay.toNanos() / 1_000;
        super.setTimer(name, realDelay(delay), () -> fireIfDue(name, dueMicros, task));
    }

    private Duration realDelay(Duration delay) {
        int slowdown = conditions.slowdown();
        return slowdown == 1 ? delay : Comparators.min(delay.multipliedBy(slowdown), CHECK_INTERVAL);
    }

    private void fireIfDue(String name, long dueMicros, Runnable task) {
        long remainingMicros = dueMicros - nowMicros();
        if (remainingMicros > 0) {
            setTimer(name, Duration.ofNanos(remainingMicros * 1_000), task);
        } else {
            task.run();
        }
    }

    @Override
    public <Q, R> void call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
        int slowdown = conditions.slowdown();
        CallOptions real = slowdown == 1
                ? options
                : options.withDeadline(options.deadline().multipliedBy(slowdown));
        super.call(peer, rpc, request, real, onReply);
    }
}

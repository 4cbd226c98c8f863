// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import com.google.common.collect.Comparators;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.MembershipServiceGrpc;
import io.multiraft.host.transport.Channels;
import io.multiraft.host.transport.Transport;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The real {@link Network}. */
final class GrpcNetwork implements Network {
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(12);

    private final Transport transport;
    private final EventLoop loop;
    private final Executor callbacks;

    /** Grows while nobody replies, so that a group also forms on an overloaded machine. */
    private Duration timeout = MIN_TIMEOUT;

    private long replies;

    /** Creates the network; {@code callbacks} runs a callback immediately, unless the server has stopped. */
    GrpcNetwork(Transport transport, EventLoop loop, Executor callbacks) {
        this.transport = transport;
        this.loop = loop;
        this.callbacks = callbacks;
    }

    @Override
    public void greet(Greeting greeting, Consumer<Answer> onAnswer) {
        Duration sentAt = now();
        long repliesBefore = replies;
        Future<?> _ = transport
                .callOnNewConnection(
                        new Address(greeting.getTo()), MembershipServiceGrpc.getGreetMethod(), greeting, timeout)
                .<Answer>handle((reply, error) -> error == null ? new Replied(reply) : classify(error))
                .thenAcceptAsync(
                        answer -> {
                            if (answer instanceof Replied || replies == repliesBefore) {
                                adaptTimeout(now().minus(sentAt));
                            }
                            replies += answer instanceof Replied ? 1 : 0;
                            callbacks.execute(() -> onAnswer.accept(answer));
                        },
                        loop);
    }

    private void adaptTimeout(Duration elapsed) {
        timeout = Comparators.min(MAX_TIMEOUT, Comparators.max(MIN_TIMEOUT, elapsed.multipliedBy(2)));
    }

    private static NoReply classify(Throwable error) {
        return Channels.isNotListening(error) ? NoReply.NOT_LISTENING : NoReply.UNREACHABLE;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        Future<?> _ = loop.schedule(() -> callbacks.execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }
}

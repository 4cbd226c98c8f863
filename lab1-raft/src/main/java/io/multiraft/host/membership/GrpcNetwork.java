// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.MembershipServiceGrpc;
import io.multiraft.host.transport.Transport;
import io.multiraft.node.Address;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The real {@link Network}.
 *
 * @param callbacks runs a callback immediately, unless the server has stopped
 */
record GrpcNetwork(Transport transport, EventLoop loop, Executor callbacks) implements Network {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Override
    public void greet(Greeting greeting, Consumer<Answer> onAnswer) {
        Future<?> unused = transport
                .callOnNewConnection(
                        new Address(greeting.getTo()), MembershipServiceGrpc.getGreetMethod(), greeting, TIMEOUT)
                .<Answer>handle((reply, error) -> error == null ? new Replied(reply) : classify(error))
                .thenAcceptAsync(answer -> callbacks.execute(() -> onAnswer.accept(answer)), loop);
    }

    private static NoReply classify(Throwable error) {
        if (Status.fromThrowable(error).getCode() == Status.Code.UNIMPLEMENTED) {
            return NoReply.NOT_UNDERSTOOD;
        }
        Throwable cause = Throwables.getRootCause(error);
        return cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)
                ? NoReply.NOT_LISTENING
                : NoReply.UNREACHABLE;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        Future<?> unused = loop.schedule(() -> callbacks.execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }
}

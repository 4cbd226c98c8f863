// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.host.transport.TransportLimits;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.TraceEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Timers and trace events. */
class HostTimersTest extends HostTestBase {
    private record Fired(String name) implements TraceEvent {}

    @Test
    void timersFireInOrderAndAResetTimerFiresOnce() throws Exception {
        ConcurrentLinkedQueue<String> fired = new ConcurrentLinkedQueue<>();
        CountDownLatch end = new CountDownLatch(1);
        HostListener listener = new HostListener() {
            @Override
            public void traceEmitted(Address node, long nowMicros, TraceEvent event) {
                fired.add(event.toString());
                if (event.equals(new Fired("end"))) {
                    end.countDown(); // the listener is called after the event's handler has returned
                }
            }
        };
        start(serverConfig().withListener(listener), (context, services) -> {
            setTracingTimer(context, "end", 60, () -> {});
            setTracingTimer(context, "late", 40, () -> {});
            setTracingTimer(context, "again", 10, () -> {});
            setTracingTimer(context, "again", 50, () -> {});
            setTracingTimer(context, "never", 20, () -> {});
            setTracingTimer(context, "at once", 0, () -> context.cancelTimer("never"));
        });
        assertThat(end.await(20, SECONDS)).isTrue();
        assertThat(fired)
                .containsExactly("Fired[name=at once]", "Fired[name=late]", "Fired[name=again]", "Fired[name=end]");
    }

    private static void setTracingTimer(NodeContext context, String name, long millis, Runnable task) {
        context.setTimer(name, Duration.ofMillis(millis), () -> {
            context.trace(new Fired(name));
            task.run();
        });
    }

    @Test
    void aZeroDelayTimerFiresOncePerBatch() throws Exception {
        AtomicInteger rounds = new AtomicInteger();
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch resume = new CountDownLatch(1);
        Host node = start((context, services) -> services.handleTask("add", (argument, reply) -> {
            started.countDown();
            await(resume);
            context.setTimer("round", Duration.ZERO, rounds::incrementAndGet);
            reply.send(argument);
        }));
        List<CompletableFuture<ByteString>> results = new ArrayList<>();
        results.add(node.submit("add", NOTHING));
        await(started);
        for (int i = 0; i < 100; i++) {
            results.add(node.submit("add", NOTHING));
        }
        resume.countDown();
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)).get(20, SECONDS);
        node.stop();
        assertThat(rounds.get()).isBetween(1, 3);
    }

    @Test
    void eventsThatArrivedWhileTheNodeWasBusyAreHandledBeforeOverdueTimers() throws Exception {
        List<String> handled = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch resume = new CountDownLatch(1);
        CountDownLatch electionFired = new CountDownLatch(1);
        HostLimits oneEventPerBatch = new HostLimits(
                1, 4 << 20, Duration.ofMillis(10), 1 << 20, 1_000, Duration.ZERO, TransportLimits.DEFAULT);
        Host node = start(serverConfig().withLimits(oneEventPerBatch), (context, services) -> {
            services.handleTask("many entries", (argument, reply) -> {
                context.setTimer("election", Duration.ofMillis(1), () -> {
                    handled.add("election");
                    electionFired.countDown();
                });
                started.countDown();
                await(resume);
                handled.add("many entries");
                reply.send(argument);
            });
            services.handleTask("heartbeat", (argument, reply) -> {
                handled.add("heartbeat");
                reply.send(argument);
            });
        });
        List<CompletableFuture<ByteString>> results = new ArrayList<>();
        results.add(node.submit("many entries", NOTHING));
        await(started);
        results.add(node.submit("heartbeat", NOTHING));
        Thread.sleep(20); // now the timer is overdue
        resume.countDown();
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)).get(20, SECONDS);
        assertThat(electionFired.await(20, SECONDS)).isTrue();
        assertThat(handled).containsExactly("many entries", "heartbeat", "election");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.host.transport.ReservedPorts;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The failure of a node, a peer or a connection does not affect other nodes. */
class HostFailureTest extends HostTestBase {
    @Test
    void anExceptionStopsOnlyItsNodeAndDiscardsTheBatch() throws Exception {
        BlockingQueue<String> failures = new LinkedBlockingQueue<>();
        HostListener listener = reportingFailures((during, cause) -> failures.add(during + ": " + cause.getMessage()));
        Host other = startAdder();
        Host node = start(serverConfig().withListener(listener), levelDb(), new Writer());
        node.submit("durable", Keys.ofLong(1)).get(20, SECONDS);
        assertThatThrownBy(() -> node.submit("bad", Keys.ofLong(2)).get(20, SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThat(failures.take()).isEqualTo("task bad: planned failure");
        node.stopped().get(20, SECONDS);
        assertThatThrownBy(() -> node.submit("durable", NOTHING).get(20, SECONDS))
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThat(other.submit("ask", Keys.ofLong(1)).get(20, SECONDS)).isNotNull();
        Host restarted = start(serverConfig(), levelDb(), new Writer());
        assertThat(resultOf(restarted, "count", NOTHING)).isEqualTo(1);
    }

    @Test
    void aFailedStartReportsItsCause() throws Exception {
        Host host = open(serverConfig(), new VolatileStorage());
        CompletableFuture<Void> start = host.start(report -> (context, services) -> {
            throw new IllegalStateException("the stored log has a gap");
        });
        assertThatThrownBy(() -> start.get(20, SECONDS)).hasMessageContaining("the stored log has a gap");
        host.stopped().get(20, SECONDS);
    }

    @Test
    void aPortInUseIsReportedInOneLine() throws Exception {
        Host first = open(serverConfig(), new VolatileStorage());
        assertThatThrownBy(() -> Host.open(HostConfig.server(first.address()), new VolatileStorage()))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot listen on " + first.address() + ": Address already in use");
    }

    @Test
    void callsToADeadPeerUseBoundedMemory() throws Exception {
        Address dead = new Address("127.0.0.1:" + ReservedPorts.choose(1).get(0));
        AtomicInteger dropped = new AtomicInteger();
        Host node = start(
                serverConfig()
                        .withLimits(TestLimits.withMaxQueuedBytesPerPeer(1 << 20))
                        .withListener(countingDrops(dropped)),
                bulkSender(dead, 64 << 10));
        node.submit("send", Keys.ofLong(1_000)).get(20, SECONDS);
        assertThat(dropped.get()).isBetween(1_000 - 16, 999); // the queue has room for at most 16 calls
    }

    @Test
    void aBusyPeerExertsBackpressureAndLosesNoAcceptedCall() throws Exception {
        CountDownLatch resume = new CountDownLatch(1);
        AtomicInteger handled = new AtomicInteger();
        AtomicInteger dropped = new AtomicInteger();
        BlockingQueue<Integer> handledTerms = new LinkedBlockingQueue<>();
        Host slow = start((context, services) -> services.handle(RaftServiceGrpc.getAppendEntriesMethod(), request -> {
            await(resume);
            handled.incrementAndGet();
            handledTerms.add((int) request.getTerm());
            return AppendEntriesReply.getDefaultInstance();
        }));
        int calls = 1_000; // 64 KiB each, much more than all buffers between the nodes can hold
        Host node = start(
                serverConfig()
                        .withLimits(TestLimits.withMaxQueuedBytesPerPeer(4 << 20))
                        .withListener(countingDrops(dropped)),
                bulkSender(slow.address(), 64 << 10));
        for (int i = 0; i < calls / 10; i++) {
            node.submit("send", Keys.ofLong(10)).get(20, SECONDS);
        }
        assertThat(dropped.get()).as("dropped calls").isBetween(calls / 2, calls);
        resume.countDown();
        while (handled.get() + dropped.get() < calls) {
            assertThat(handledTerms.poll(20, SECONDS)).isNotNull();
        }
        assertThat(handled.get() + dropped.get()).isEqualTo(calls);
    }

    @Test
    void aPeerThatClosesEveryConnectionIsRetriedWithBackoff() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread acceptor = new Thread(() -> {
                try {
                    while (true) {
                        socket.accept().close();
                        connections.incrementAndGet();
                    }
                } catch (IOException e) {
                    // the test is over
                }
            });
            acceptor.start();
            Address peer = new Address("127.0.0.1:" + socket.getLocalPort());
            CountDownLatch heartbeats = new CountDownLatch(100);
            long begin = System.nanoTime();
            start((context, services) -> sendHeartbeats(context, peer, heartbeats));
            assertThat(heartbeats.await(20, SECONDS)).isTrue(); // takes about a second
            long millis = NANOSECONDS.toMillis(System.nanoTime() - begin);
            // The backoff is at least 25 ms.
            assertThat(connections.get()).isBetween(1, (int) (5 + millis / 25));
        }
    }

    @Test
    void aRestartedPeerIsReconnected() throws Exception {
        Host first = startAdder();
        Host node = start(new Adder(List.of(first.address())));
        assertThat(resultOf(node, "ask", Keys.ofLong(1))).isEqualTo(2);
        first.stop();
        Host second = start(HostConfig.server(first.address()), new Adder(List.of()));
        assertThat(second.address()).isEqualTo(first.address());
        ByteString reply = NOTHING;
        while (reply.isEmpty()) { // a call that is in flight when the connection breaks is lost
            reply = node.submit("ask", Keys.ofLong(1))
                    .completeOnTimeout(NOTHING, 1, SECONDS)
                    .get(20, SECONDS);
        }
        assertThat(number(reply)).isEqualTo(2);
    }
}

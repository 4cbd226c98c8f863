// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.host.rpc.Item;
import io.multiraft.host.transport.TransportLimits;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.Reply;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Small requests have large replies, which arise faster than they can be sent. */
@Tag("ci")
class LargeRepliesTest extends HostTestBase {
    /** One stream may queue 6 MiB, all streams 16 MiB, and unary calls 4 MiB. */
    private static final TransportLimits LIMITS =
            new TransportLimits(1 << 20, 4 << 20, 1 << 20, 4, 10_000, 1 << 20, Duration.ofMinutes(5));

    private final AtomicInteger dropped = new AtomicInteger();
    private final AtomicInteger repliesInBatch = new AtomicInteger();
    private final AtomicInteger mostRepliesInBatch = new AtomicInteger();

    /** The server holds back its replies until it has {@code burst} requests. */
    private Host startServer(int burst, CountDownLatch sent) throws Exception {
        HostListener listener = new HostListener() {
            @Override
            public void messageDropped(Address node, Address peer, String method, String reason) {
                dropped.incrementAndGet();
            }

            @Override
            public void repliesSent(Address node) {
                mostRepliesInBatch.accumulateAndGet(repliesInBatch.get(), Math::max);
                IntStream.range(0, repliesInBatch.getAndSet(0)).forEach(each -> sent.countDown());
            }
        };
        List<Reply<LogEntry>> waiting = new ArrayList<>();
        Node node = (context, services) -> services.handleAsync(LARGE_REPLY, (request, reply) -> {
            waiting.add(reply);
            if (waiting.size() == burst) {
                waiting.forEach(each -> each.send(LARGE));
                waiting.clear();
                repliesInBatch.addAndGet(burst);
            }
        });
        return start(serverConfig().withLimits(TestLimits.withTransport(LIMITS)).withListener(listener), node);
    }

    private BlockingClientCall<Frame, Frame> sendOnNewStream(Host server, int requests) throws Exception {
        Item item = Item.newBuilder().setMethod(LARGE_REPLY.getFullMethodName()).build();
        BlockingClientCall<Frame, Frame> stream =
                HostServiceGrpc.newBlockingV2Stub(channelTo(server)).exchange();
        stream.write(Frame.newBuilder()
                .addAllItems(Collections.nCopies(requests, item))
                .build());
        stream.halfClose();
        return stream;
    }

    @Test
    void aBatchEndsWhenItsRepliesAreLarge() throws Exception {
        CountDownLatch sent = new CountDownLatch(40);
        countReplies(sendOnNewStream(startServer(1, sent), 40));
        await(sent);
        assertThat(mostRepliesInBatch).hasValue(9);
    }

    @Test
    void allStreamsShareALimitButEachMayQueueOneFrame() throws Exception {
        Host server = startServer(60, new CountDownLatch(0));
        for (int round = 0; round < 2; round++) {
            List<BlockingClientCall<Frame, Frame>> streams = new ArrayList<>();
            while (streams.size() < 6) {
                streams.add(sendOnNewStream(server, 10));
            }
            List<Integer> replies = new ArrayList<>();
            for (BlockingClientCall<Frame, Frame> stream : streams) {
                replies.add(countReplies(stream));
            }
            assertThat(replies).containsExactlyInAnyOrder(10, 10, 10, 4, 2, 2);
        }
        assertThat(dropped).hasValue(2 * 22);
    }

    @Test
    void unaryCallsShareALimitUntilTheirRepliesAreRead() throws Exception {
        ManagedChannel channel = channelTo(startServer(20, new CountDownLatch(0)));
        for (int round = 0; round < 3; round++) {
            List<ListenableFuture<LogEntry>> calls = Stream.generate(() -> ClientCalls.futureUnaryCall(
                            channel.newCall(LARGE_REPLY, CallOptions.DEFAULT), LogEntry.getDefaultInstance()))
                    .limit(20)
                    .toList();
            assertThat(Futures.successfulAsList(calls).get())
                    .filteredOn(Objects::nonNull)
                    .hasSize(9);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs simple nodes on real hosts. RequestVote serves as a call that carries a number, AppendEntries as a large
 * message.
 */
abstract class HostTestBase {
    private static final Address ANY_PORT = new Address("127.0.0.1:0");
    static final ByteString NOTHING = ByteString.EMPTY;
    static final NodeIdentity SELF = new NodeIdentity("toy", "1");
    /** So long that no call expires in the send queue, even on a slow machine. */
    static final CallOptions LONG_DEADLINE = CallOptions.DEFAULT.withDeadline(Duration.ofMinutes(1));

    static final CallOptions BEFORE_FSYNC = LONG_DEADLINE.withoutDurabilityBarrier();

    static final LogEntry LARGE = LogEntry.newBuilder()
            .setCommand(ByteString.copyFrom(new byte[500_000]))
            .build();

    /** A method that can reply with {@link #LARGE}. */
    static final MethodDescriptor<LogEntry, LogEntry> LARGE_REPLY = RaftServiceGrpc.getRequestVoteMethod().toBuilder(
                    ProtoUtils.marshaller(LARGE), ProtoUtils.marshaller(LARGE))
            .build();

    @TempDir
    Path folder;

    private final Deque<AutoCloseable> openResources = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        while (!openResources.isEmpty()) {
            openResources.pop().close();
        }
    }

    /**
     * Replies to RequestVote with the next term. The task {@code ask} calls all other nodes and adds up their replies.
     */
    record Adder(List<Address> all) implements Node {
        @Override
        public void start(NodeContext context, Services services) {
            services.handle(
                    RaftServiceGrpc.getRequestVoteMethod(),
                    request -> RequestVoteReply.newBuilder()
                            .setTerm(request.getTerm() + 1)
                            .build());
            services.handleTask("ask", (argument, reply) -> {
                List<Address> others = all.stream()
                        .filter(each -> !each.equals(context.self()))
                        .toList();
                List<Long> terms = new ArrayList<>();
                RequestVoteRequest request = RequestVoteRequest.newBuilder()
                        .setTerm(number(argument))
                        .build();
                for (Address other : others) {
                    context.call(other, RaftServiceGrpc.getRequestVoteMethod(), request, LONG_DEADLINE, vote -> {
                        terms.add(vote.getTerm());
                        if (terms.size() == others.size()) {
                            reply.send(Keys.ofLong(
                                    terms.stream().mapToLong(each -> each).sum()));
                        }
                    });
                }
                if (others.isEmpty()) {
                    reply.send(argument);
                }
            });
        }
    }

    /** Has tasks that write records and count them. */
    static final class Writer implements Node {
        @Override
        public void start(NodeContext context, Services services) {
            services.handleTask("durable", (key, reply) -> {
                context.storage().write(Durability.DURABLE, WriteBatch.put("data", key, key));
                reply.send(key);
            });
            services.handleTask("relaxed", (key, reply) -> {
                context.storage().write(Durability.RELAXED, WriteBatch.put("data", key, key));
                reply.send(key);
            });
            services.handleTask("bad", (key, reply) -> {
                context.storage().write(Durability.DURABLE, WriteBatch.put("data", key, key));
                throw new IllegalStateException("planned failure");
            });
            services.handleTask("count", (key, reply) -> {
                try (Cursor records = context.storage().scan("data")) {
                    reply.send(Keys.ofLong(Iterators.size(records)));
                }
            });
        }
    }

    /**
     * A node with the task {@code send}, whose argument is the number of AppendEntries requests for {@code peer}.
     * Each request carries a command of {@code bytes} bytes. The requests have consecutive terms.
     */
    static Node bulkSender(Address peer, int bytes) {
        ByteString command = ByteString.copyFrom(new byte[bytes]);
        int[] sent = new int[1];
        return (context, services) -> services.handleTask("send", (argument, reply) -> {
            for (long i = 0; i < number(argument); i++) {
                AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                        .setTerm(++sent[0])
                        .addEntries(LogEntry.newBuilder().setCommand(command))
                        .build();
                context.call(peer, RaftServiceGrpc.getAppendEntriesMethod(), request, LONG_DEADLINE, response -> {});
            }
            reply.send(argument);
        });
    }

    /** Calls {@code peer} every 10 ms, and counts down {@code heartbeats} each time. */
    static void sendHeartbeats(NodeContext context, Address peer, CountDownLatch heartbeats) {
        requestVote(context, peer, 1, CallOptions.DEFAULT);
        heartbeats.countDown();
        context.setTimer("beat", Duration.ofMillis(10), () -> sendHeartbeats(context, peer, heartbeats));
    }

    static void requestVote(NodeContext context, Address peer, long term, CallOptions options) {
        context.call(
                peer,
                RaftServiceGrpc.getRequestVoteMethod(),
                RequestVoteRequest.newBuilder().setTerm(term).build(),
                options,
                reply -> {});
    }

    /** Asks the server's reflection service. */
    static ServerReflectionResponse reflect(Channel channel, ServerReflectionRequest.Builder request) throws Exception {
        BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> stream =
                ServerReflectionGrpc.newBlockingV2Stub(channel).serverReflectionInfo();
        stream.write(request.build());
        stream.halfClose();
        return stream.read(30, SECONDS);
    }

    /** Reads a stream to its end. */
    static int countReplies(BlockingClientCall<Frame, Frame> stream) throws Exception {
        int replies = 0;
        while (stream.hasNext()) {
            replies += stream.read().getItemsCount();
        }
        return replies;
    }

    static HostListener reportingFailures(BiConsumer<String, Throwable> onFailure) {
        return new HostListener() {
            @Override
            public void nodeFailed(Address node, String during, Throwable cause) {
                onFailure.accept(during, cause);
            }
        };
    }

    static HostListener countingDrops(AtomicInteger dropped) {
        return new HostListener() {
            @Override
            public void messageDropped(Address node, Address peer, String method, String reason) {
                dropped.incrementAndGet();
            }
        };
    }

    static HostConfig serverConfig() {
        return HostConfig.server(ANY_PORT, RaftServiceGrpc.getServiceDescriptor());
    }

    Host startAdder() throws Exception {
        return start(new Adder(List.of()));
    }

    DurableStorage levelDb() throws Exception {
        return LevelDbStorage.open(folder.resolve("data"), SELF, warning -> {});
    }

    Host open(HostConfig config, DurableStorage storage) throws IOException {
        Host host = Host.open(config, storage);
        openResources.push(host);
        return host;
    }

    Host start(Node node) throws Exception {
        return start(serverConfig(), node);
    }

    Host start(HostConfig config, Node node) throws Exception {
        return start(config, new VolatileStorage(), node);
    }

    Host start(HostConfig config, DurableStorage storage, Node node) throws Exception {
        Host host = open(config, storage);
        host.start(report -> node).get(20, SECONDS);
        return host;
    }

    ManagedChannel channelTo(Host host) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(host.address().text())
                .usePlaintext()
                .build();
        openResources.push(channel::shutdownNow);
        return channel;
    }

    static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(30, SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Runs a task whose result is a number. */
    static long resultOf(Host host, String task, ByteString argument) throws Exception {
        return number(host.submit(task, argument).get(20, SECONDS));
    }

    static long number(ByteString bytes) {
        return Keys.toLong(bytes, 0);
    }
}

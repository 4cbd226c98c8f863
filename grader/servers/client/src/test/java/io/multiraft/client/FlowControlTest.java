// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays the clients, the servers a and b, and the clock. */
class FlowControlTest {
    private static final Address A = new Address("a");
    private static final Address B = new Address("b");
    private static final KvCommand GET = KvCommands.command(Operation.GET, "k", "");

    private final Deque<Sent<KvReply>> commands = new ArrayDeque<>();
    private final Deque<Sent<GroupView>> describeRequests = new ArrayDeque<>();
    private final List<String> answered = new ArrayList<>();
    private long now;
    private Runnable timer;

    private record Sent<R>(Address server, Consumer<R> onReply) {}

    private final NodeContext network = new ForwardingNodeContext(null) {
        @Override
        public long nowMicros() {
            return now;
        }

        @Override
        public void setTimer(String name, Duration delay, Runnable task) {
            timer = task;
        }

        @Override
        @SuppressWarnings("unchecked") // there are only these two kinds of calls
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            if (request instanceof KvRequest) {
                commands.add(new Sent<>(peer, (Consumer<KvReply>) onReply));
            } else {
                describeRequests.add(new Sent<>(peer, (Consumer<GroupView>) onReply));
            }
        }
    };
    private final ClusterWatch cluster =
            new ClusterWatch(Optional.of(new ServerProbe.Group("kv", List.of(A, B), view("own", A))), Optional.empty());
    private final FlowControl flow = new FlowControl(network, cluster);

    @BeforeEach
    void connect() {
        cluster.start(flow, null);
        describe("own", A);
    }

    private static GroupView view(String id, Address leader) {
        return GroupView.newBuilder()
                .setName("kv")
                .setLeader(leader.text())
                .setGroup(KnownGroup.newBuilder().setCluster(id))
                .build();
    }

    private void describe(String id, Address leader) {
        while (!describeRequests.isEmpty()) {
            describeRequests.remove().onReply().accept(view(id, leader));
        }
    }

    private void call(long client, Address server, KvCommand command) {
        KvRequest request =
                KvRequest.newBuilder().setClientId(client).setCommand(command).build();
        flow.call(
                server,
                KvServiceGrpc.getDoCommandMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> answered.add(server.text()));
    }

    private void retry(Address server) {
        now += 300_000;
        call(1, server, GET);
    }

    private void reply(int count, int bytes) {
        KvReply reply = KvReply.newBuilder()
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
        IntStream.range(0, count).forEach(i -> commands.remove().onReply().accept(reply));
    }

    @Test
    void theConnectionNoticesWithoutCommandsThatItsOwnClusterIsBack() {
        List.of(A, B).forEach(flow::streamClosed);
        cluster.noteFailure(A, RequiredCluster.refusal(Path.of("other")));
        timer.run();
        assertThat(cluster.problem()).get().asString().startsWith("another cluster answers at a");

        describe("own", A);
        timer.run();
        assertThat(cluster.problem()).isEmpty();
    }

    @Test
    void aSlowRequestIsSentOnceAndAnswersTheFirstAndTheLastAttempt() {
        IntStream.range(0, 100).forEach(i -> retry(i % 2 == 0 ? A : B));
        reply(1, 0);
        assertThat(commands).isEmpty();
        assertThat(answered).containsExactly("a", "b");
    }

    @Test
    void aRequestLeavesASilentServerWhenAnotherOneLeads() {
        retry(A);
        retry(B);
        describeRequests.removeIf(request -> request.server().equals(A));
        describe("own", B);
        retry(B);
        assertThat(commands).map(Sent::server).containsExactly(A, B);
    }

    @Test
    void aRequestThatAResponsiveServerHasDroppedIsRepeatedAfterSomeSeconds() {
        while (now < 5_000_000) {
            retry(A);
            describe("own", A);
        }
        assertThat(commands).hasSize(2);
    }

    @Test
    void aRequestIsRepeatedOnANewStreamOnlyWhenTheServerHasAcceptedThatStream() {
        retry(A);
        flow.streamClosed(A);
        retry(A);
        assertThat(commands).hasSize(1);

        describe("own", A);
        assertThat(commands).hasSize(2);
    }

    @Test
    void theNumberOfReadsFollowsTheSizeOfTheirReplies() {
        IntStream.range(0, 500).forEach(client -> call(client, A, GET));
        assertThat(commands).hasSize(4);
        reply(100, 100);
        assertThat(commands).hasSize(64);
        reply(100, 500_000);
        assertThat(commands).hasSize(5);
    }

    @Test
    void theNumberOfLargeWritesFollowsTheirDelayAndOtherRequestsPassThem() {
        KvCommand large = KvCommands.command(Operation.PUT, "k", "x".repeat(500_000));
        IntStream.range(0, 60).forEach(client -> call(client, A, large));
        reply(30, 0);
        assertThat(commands).hasSize(5);
        now += 200_000;
        reply(5, 0);
        assertThat(commands).hasSize(1);
        call(60, A, GET);
        call(61, A, KvCommands.command(Operation.DELETE, "k", ""));
        call(62, B, large);
        assertThat(commands).hasSize(4);
    }
}

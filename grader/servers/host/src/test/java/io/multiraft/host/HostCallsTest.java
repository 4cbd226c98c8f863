// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.host.rpc.Item;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.host.transport.TransportLimits;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Nodes and other gRPC clients can call the services of a node. */
class HostCallsTest extends HostTestBase {
    @Test
    void threeNodesInOneProcessCallEachOther() throws Exception {
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            hosts.add(open(serverConfig(), new VolatileStorage()));
        }
        List<Address> all = hosts.stream().map(Host::address).toList();
        for (Host host : hosts) {
            host.start(report -> new Adder(all)).get(20, SECONDS);
        }
        for (Host host : hosts) {
            // The node sends 20 to the two others. Each replies with 21, and the result is the sum.
            assertThat(resultOf(host, "ask", Keys.ofLong(20))).isEqualTo(42);
        }
    }

    @Test
    void aClientThatDoesNotListenCanCallANode() throws Exception {
        Host server = startAdder();
        Host client = open(HostConfig.client(new Address("client")), new VolatileStorage());
        client.start(report -> new Adder(List.of(server.address()))).join();
        assertThat(resultOf(client, "ask", Keys.ofLong(1))).isEqualTo(2);
    }

    @Test
    void anyGrpcClientCanCallTheNodesServices() throws Exception {
        RaftServiceGrpc.RaftServiceBlockingStub stub = RaftServiceGrpc.newBlockingStub(channelTo(startAdder()));
        RequestVoteReply reply =
                stub.requestVote(RequestVoteRequest.newBuilder().setTerm(6).build());
        assertThat(reply.getTerm()).isEqualTo(7);
    }

    @Test
    void aCallWithoutAReplyFailsAtItsDeadline() throws Exception {
        Host silent = start((context, services) ->
                services.handleAsync(RaftServiceGrpc.getAppendEntriesMethod(), (request, reply) -> {}));
        RaftServiceGrpc.RaftServiceBlockingStub stub =
                RaftServiceGrpc.newBlockingStub(channelTo(silent)).withDeadlineAfter(Duration.ofMillis(100));
        assertThatThrownBy(() -> stub.appendEntries(AppendEntriesRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("DEADLINE_EXCEEDED");
    }

    @Test
    void serverReflectionDescribesTheServices() throws Exception {
        ManagedChannel channel = channelTo(startAdder());
        ServerReflectionResponse services =
                reflect(channel, ServerReflectionRequest.newBuilder().setListServices(""));
        assertThat(services.getListServicesResponse().getServiceList().toString())
                .contains("multiraft.raft.RaftService");
        ServerReflectionResponse files = reflect(
                channel,
                ServerReflectionRequest.newBuilder().setFileContainingSymbol("multiraft.raft.RaftService.RequestVote"));
        assertThat(files.getFileDescriptorResponse().getFileDescriptorProto(0).toStringUtf8())
                .contains("last_log_index");
    }

    @Test
    void largeMessagesArriveCompleteAndInOrder() throws Exception {
        int calls = 40;
        List<Long> arrivedTerms = new ArrayList<>();
        CountDownLatch allArrived = new CountDownLatch(calls);
        Host receiver =
                start((context, services) -> services.handle(RaftServiceGrpc.getAppendEntriesMethod(), request -> {
                    assertThat(request.getEntries(0).getCommand().size()).isEqualTo(700_000);
                    arrivedTerms.add(request.getTerm());
                    allArrived.countDown();
                    return AppendEntriesReply.getDefaultInstance();
                }));
        Host sender = start(
                serverConfig().withLimits(TestLimits.withMaxQueuedBytesPerPeer(100 << 20)),
                bulkSender(receiver.address(), 700_000));
        sender.submit("send", Keys.ofLong(calls)).get(20, SECONDS);
        assertThat(allArrived.await(20, SECONDS)).isTrue();
        receiver.stop();
        assertThat(arrivedTerms).hasSize(calls).isSorted();
    }

    @Test
    void aCallerThatReadsLateLosesNoReply() throws Exception {
        Host server = start((context, services) -> services.handle(LARGE_REPLY, request -> LARGE));
        BlockingClientCall<Frame, Frame> stream =
                HostServiceGrpc.newBlockingV2Stub(channelTo(server)).exchange();
        Item item = Item.newBuilder().setMethod(LARGE_REPLY.getFullMethodName()).build();
        Frame burst =
                Frame.newBuilder().addAllItems(Collections.nCopies(64, item)).build();
        stream.write(burst);
        int replies = stream.read().getItemsCount();
        for (int i = 0; i < TransportLimits.DEFAULT.maxUnhandledFrames(); i++) {
            stream.write(Frame.newBuilder().addItems(item).build());
        }
        stream.write(burst); // its replies would not fit beside those of the first one
        stream.halfClose();
        assertThat(replies + countReplies(stream)).isEqualTo(128 + TransportLimits.DEFAULT.maxUnhandledFrames());
    }
}

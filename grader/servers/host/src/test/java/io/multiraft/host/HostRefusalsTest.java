// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.BlockingClientCall;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.host.rpc.Item;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Keys;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A bad message fails alone, but a bug of the node still stops it. */
class HostRefusalsTest extends HostTestBase {
    private static final String VOTE = RaftServiceGrpc.getRequestVoteMethod().getFullMethodName();
    private static final ByteString JSON = Keys.ofText("{\"term\":1}");

    @Test
    void theOtherRequestsOfAFrameAreAnsweredAlsoAfterTheCallerHasFinished() throws Exception {
        BlockingClientCall<Frame, Frame> stream =
                HostServiceGrpc.newBlockingV2Stub(channelTo(startAdder())).exchange();
        stream.write(Frame.newBuilder()
                .addItems(Item.newBuilder().setCallId(1).setMethod(VOTE).setPayload(JSON))
                .addItems(Item.newBuilder().setCallId(2).setMethod("no/such"))
                .addItems(Item.newBuilder().setCallId(3).setMethod(VOTE))
                .build());
        stream.halfClose();

        Frame.Builder all = Frame.newBuilder();
        while (stream.hasNext()) {
            all.mergeFrom(stream.read());
        }
        assertThat(all.getItemsList()).extracting(Item::getCallId).containsExactly(3L);
        assertThat(all.getRefusalsList())
                .extracting(each -> each.getCallId() + " "
                        + Status.fromCodeValue(each.getCode()).getCode())
                .containsExactly("1 INTERNAL", "2 UNIMPLEMENTED");
    }

    @Test
    void aNodeThatFailsToDecodeSomethingItselfStops() throws Exception {
        CompletableFuture<String> failure = new CompletableFuture<>();
        HostListener listener = reportingFailures((during, cause) -> failure.complete(during + ": " + cause));
        Host host = start(
                serverConfig().withListener(listener),
                (context, services) -> services.handle(RaftServiceGrpc.getRequestVoteMethod(), request -> {
                    throw new IllegalArgumentException(
                            "cannot parse a LogEntry", new InvalidProtocolBufferException("cut"));
                }));

        var _ = RaftServiceGrpc.newFutureStub(channelTo(host)).requestVote(RequestVoteRequest.getDefaultInstance());

        assertThat(failure.join())
                .contains("RequestVote")
                .endsWith("java.lang.IllegalArgumentException: cannot parse a LogEntry");
        host.stopped().join();
    }

    @Test
    void aReplyThatCannotBeDecodedCountsAsLost() throws Exception {
        // Field 2 is bytes in the reply that is sent, but text in the one that is expected.
        MethodDescriptor<RequestVoteRequest, LogEntry> sent = voteWithReply(LogEntry.getDefaultInstance());
        MethodDescriptor<RequestVoteRequest, RequestVoteRequest> expected =
                voteWithReply(RequestVoteRequest.getDefaultInstance());
        Iterator<String> replies = List.of("ff", "41").iterator();
        Host server = start((context, services) -> services.handle(
                sent,
                request -> LogEntry.newBuilder()
                        .setCommand(ByteString.fromHex(replies.next()))
                        .build()));
        Host client = start((context, services) -> services.handleTask("ask", (none, result) -> {
            for (int i = 0; i < 2; i++) {
                context.call(
                        server.address(),
                        expected,
                        RequestVoteRequest.getDefaultInstance(),
                        LONG_DEADLINE,
                        reply -> result.send(reply.getCandidateBytes()));
            }
        }));

        assertThat(client.submit("ask", NOTHING).join().toStringUtf8()).isEqualTo("A");
    }

    private static <R extends Message> MethodDescriptor<RequestVoteRequest, R> voteWithReply(R prototype) {
        MethodDescriptor<RequestVoteRequest, ?> vote = RaftServiceGrpc.getRequestVoteMethod();
        return vote.toBuilder(vote.getRequestMarshaller(), ProtoUtils.marshaller(prototype))
                .build();
    }

    @Test
    void aHostIsHealthyFromTheStartOfItsNodeUntilItStops() throws Exception {
        Host host = open(serverConfig(), new VolatileStorage());
        Iterator<HealthCheckResponse> health =
                HealthGrpc.newBlockingStub(channelTo(host)).watch(HealthCheckRequest.getDefaultInstance());
        assertThat(health.next().getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.NOT_SERVING);

        host.start(report -> new Adder(List.of())).join();

        assertThat(health.next().getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        host.stop();
        assertThat(health.next().getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.NOT_SERVING);
    }
}

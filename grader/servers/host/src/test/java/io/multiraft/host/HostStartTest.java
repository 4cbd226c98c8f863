// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.host.transport.ReservedPorts;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A member of a group starts when it can hear from its peers, or after a timeout. */
class HostStartTest extends HostTestBase {
    private static final Node IDLE = (context, services) -> {};
    private static final Duration NO_TIMEOUT = Duration.ofHours(1);

    /** Chooses addresses in advance, because the members must know each other before any of them listens. */
    private static List<Address> freeAddresses(int count) throws IOException {
        return ReservedPorts.choose(count).stream()
                .map(port -> new Address("127.0.0.1:" + port))
                .toList();
    }

    private Host openMember(Address self, Set<Address> peers, Duration peerWaitTimeout) throws Exception {
        HostConfig config = HostConfig.server(self, RaftServiceGrpc.getServiceDescriptor())
                .withPeers(peers)
                .withLimits(TestLimits.withPeerWaitTimeout(peerWaitTimeout));
        return open(config, new VolatileStorage());
    }

    private static Set<Address> without(Address self, List<Address> all) {
        return all.stream().filter(each -> !each.equals(self)).collect(Collectors.toSet());
    }

    @Test
    void membersStartAsSoonAsAllAreConnected() throws Exception {
        List<Address> addresses = freeAddresses(3);
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        for (Address address : addresses) {
            starts.add(
                    openMember(address, without(address, addresses), NO_TIMEOUT).start(report -> IDLE));
        }
        CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get(30, SECONDS);
    }

    @Test
    void aRestartedMemberWaitsForARequestFromAPeerNotFromAClient() throws Exception {
        List<Address> addresses = freeAddresses(3);
        Address self = addresses.get(0);
        Host member = openMember(self, without(self, addresses), NO_TIMEOUT);
        CompletableFuture<Void> started = member.start(report -> new Adder(List.of()));

        ManagedChannel client = channelTo(member);
        Future<RequestVoteReply> reply = RaftServiceGrpc.newFutureStub(client)
                .requestVote(RequestVoteRequest.newBuilder().setTerm(7).build());
        // This call uses the same connection, so afterwards the member has received the request.
        assertThat(reflect(client, ServerReflectionRequest.newBuilder().setListServices("")))
                .isNotNull();
        assertThat(started).isNotDone();
        assertThat(reply).isNotDone();

        Host peer = start(
                HostConfig.server(addresses.get(1), RaftServiceGrpc.getServiceDescriptor()),
                new Adder(List.of(self, addresses.get(1))));
        ByteString sum = peer.submit("ask", Keys.ofLong(40)).get(30, SECONDS);
        assertThat(number(sum)).isEqualTo(41);
        assertThat(started).isDone();
        assertThat(reply.get(30, SECONDS).getTerm()).isEqualTo(8); // the queued request was not lost
    }

    @Test
    void aMemberWithoutReachablePeersStartsAfterTheTimeout() throws Exception {
        List<Address> addresses = freeAddresses(2);
        Host member = openMember(addresses.get(0), Set.of(addresses.get(1)), Duration.ofMillis(1));
        member.start(report -> IDLE).get(30, SECONDS);
    }

    @Test
    void aMemberStoppedWhileItWaitsForItsPeersNeverStarts() throws Exception {
        List<Address> addresses = freeAddresses(2);
        Host member = openMember(addresses.get(0), Set.of(addresses.get(1)), NO_TIMEOUT);
        CompletableFuture<Void> started = member.start(report -> IDLE);
        member.stop();
        assertThatThrownBy(started::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(IllegalStateException.class);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.MembershipServiceGrpc;
import io.multiraft.node.Address;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The system accepts connections to a port, but no program ever answers them. */
class SilentServerTest {
    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    SilentServerTest() throws IOException {}

    @AfterEach
    void closePort() throws IOException {
        port.close();
    }

    @Test
    @Tag("ci")
    void aConnectionWithoutCallsIsGivenUp() throws IOException {
        ManagedChannel channel = Channels.open(new InetSocketAddress(port.getInetAddress(), port.getLocalPort()));
        channel.getState(/* requestConnection= */ true);
        try (Socket accepted = port.accept()) {
            assertThat(accepted.getInputStream().readAllBytes()).startsWith('P', 'R', 'I'); // ends when it is given up
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aCallThatEndsBeforeItsConnectionIsReadyReportsTheTimeout() {
        List<String> reasons = new CopyOnWriteArrayList<>();
        MultiThreadIoEventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Transport transport = new Transport(
                new Address("self"),
                Routes.DIRECT,
                loop.next(),
                TransportLimits.DEFAULT,
                new FailureListener(reasons),
                ConnectionGuard.NONE,
                RequiredCluster.ANY);

        CompletableFuture<Greeting> call = transport.callOnNewConnection(
                new Address("127.0.0.1:" + port.getLocalPort()),
                MembershipServiceGrpc.getGreetMethod(),
                Greeting.getDefaultInstance(),
                Duration.ofMillis(500));

        assertThatThrownBy(call::join).isInstanceOf(CompletionException.class);
        assertThat(reasons).containsOnly("timed out");
        var _ = loop.shutdownGracefully();
    }

    private record FailureListener(List<String> reasons) implements TransportListener {
        @Override
        public void connectFailed(Address peer, Throwable cause) {
            reasons.add(Channels.describe(cause));
        }

        @Override
        public void peerConnected(Address from) {}

        @Override
        public void requestReceived(
                Address from, String method, ByteString payload, ReplySender replySender, Runnable onHandled) {}

        @Override
        public void replyReceived(long callId, ByteString payload, Runnable onHandled) {}

        @Override
        public void messageDropped(Address peer, String method, String reason) {}
    }
}

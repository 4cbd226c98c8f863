// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.multiraft.node.Address;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelsTest {
    private final MultiThreadIoEventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private int unusedPort;

    @BeforeEach
    void reservePort() throws IOException {
        unusedPort = ReservedPorts.choose(1).get(0);
    }

    @AfterEach
    void stop() throws InterruptedException {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv_1", "-kv", "kv.2b", "服务器", "kv-1"})
    void anyHostNameLeadsToItsMachineAndTheReasonOfAFailureIsReported(String name) throws Exception {
        InetAddress host =
                InetAddress.getByAddress(name, InetAddress.getLoopbackAddress().getAddress());
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        ManagedChannel channel = Channels.builderFor(
                        new InetSocketAddress(host, unusedPort), Channels.CONNECT_TIMEOUT.multipliedBy(30))
                .channelFactory(ConnectObserver.sockets(reported::complete), InetSocketAddress.class)
                .eventLoopGroup(loop)
                .build();
        try {
            assertThatThrownBy(() -> HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                    .matches(Channels::isNotListening);
            assertThat(reported.join()).matches(Channels::isNotListening);
        } finally {
            channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void aHostNameThatIsValidInAUriStaysTheAuthority() throws Exception {
        byte[] loopback = InetAddresses.forString("::1").getAddress();
        assertThat(authorityOf(Inet6Address.getByAddress("kv-1", loopback, 1))).isEqualTo("kv-1:1");
        assertThat(authorityOf(Inet6Address.getByAddress("kv_1", loopback, 1))).isEqualTo("[0:0:0:0:0:0:0:1]:1");
    }

    private static String authorityOf(InetAddress host) {
        return Channels.open(new InetSocketAddress(host, 1)).shutdownNow().authority();
    }

    @Test
    void aTimeoutDoesNotShowThatTheServerIsStopped() {
        assertThat(Channels.isNotListening(new ConnectTimeoutException())).isFalse();
    }

    @Test
    void aChannelThatCannotBeCreatedIsReportedAndTriedAgain() throws Exception {
        RuntimeException failure = new IllegalStateException();
        BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
        PeerChannel channel = new PeerChannel(
                new Address("127.0.0.1:" + unusedPort),
                loop,
                address -> {
                    throw failure;
                },
                () -> {},
                reported::add);
        var _ = loop.scheduleAtFixedRate(channel::reconnect, 0, 10, TimeUnit.MILLISECONDS);

        assertThat(reported.take()).isSameAs(failure);
        assertThat(reported.take()).isSameAs(failure);
    }
}

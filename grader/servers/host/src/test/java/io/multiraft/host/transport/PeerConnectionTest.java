// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class PeerConnectionTest {
    @Test
    void attemptsToReachAServerThatHasLeftComeToAnEnd() throws Exception {
        Address gone = new Address("127.0.0.1:" + ReservedPorts.choose(1).get(0));
        MultiThreadIoEventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        EventLoop loop = threads.next();
        ManagedChannel channel = NettyChannelBuilder.forAddress(SocketAddresses.resolve(gone))
                .usePlaintext()
                .executor(loop)
                .build();
        try {
            PeerConnection connection = new PeerConnection(
                    gone,
                    gone,
                    address -> channel,
                    Metadata::new,
                    loop,
                    TransportLimits.DEFAULT,
                    null,
                    ConnectionGuard.NONE);
            loop.execute(connection::connect);
            assertThat(channel.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
            assertThat(loop.submit(connection::isClosed).get()).isTrue();
        } finally {
            channel.shutdownNow();
            threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
    }
}

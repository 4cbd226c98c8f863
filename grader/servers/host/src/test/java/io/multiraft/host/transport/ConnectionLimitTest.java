// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private final MultiThreadIoEventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Socket> sockets = new ArrayList<>();
    private final Semaphore accepted = new Semaphore(0);
    private final AtomicInteger reports = new AtomicInteger();
    private SocketAddress server;

    @BeforeEach
    void startEchoServer() {
        ConnectionLimit limit = new ConnectionLimit(2);
        limit.whenExceeded(reports::incrementAndGet);
        ChannelFactory<ServerChannel> limited = limit::newServerSocket;
        server = new ServerBootstrap()
                .group(loop)
                .channelFactory(limited)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new Echo());
                        accepted.release();
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel()
                .localAddress();
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            var _ = context.writeAndFlush(bytes);
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.connect(server);
        accepted.acquireUninterruptibly();
        return socket;
    }

    private static void assertAnswers(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertThat(socket.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void aNewConnectionReplacesTheOneThatHasBeenSilentForLongest() throws IOException {
        Socket busy = connect();
        Socket idle = connect();
        for (int i = 0; i < 5; i++) {
            assertAnswers(busy);
            Socket next = connect();
            assertThat(idle.getInputStream().read()).isEqualTo(-1);
            idle = next;
        }
        assertAnswers(idle);
        assertThat(reports).hasValue(1);
    }

    @Test
    void aClosedConnectionDoesNotCount() throws IOException {
        Socket first = connect();
        Socket second = connect();
        second.shutdownOutput();
        assertThat(second.getInputStream().read()).isEqualTo(-1);

        assertAnswers(connect());
        assertAnswers(first);
        assertThat(reports).hasValue(0);
    }
}

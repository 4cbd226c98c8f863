// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;

/** Reports why a socket has not connected. gRPC does not tell this to a call that waits for the connection. */
final class ConnectObserver extends ChannelOutboundHandlerAdapter {
    private final Consumer<Throwable> onFailure;

    private ConnectObserver(Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
    }

    /** Creates sockets that call {@code onFailure} on their event loop. */
    static ChannelFactory<NioSocketChannel> sockets(Consumer<Throwable> onFailure) {
        return () -> {
            NioSocketChannel socket = new NioSocketChannel();
            socket.pipeline().addFirst(new ConnectObserver(onFailure));
            return socket;
        };
    }

    @Override
    public void connect(
            ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        ChannelFuture _ = context.connect(remote, local, promise).addListener(attempt -> {
            // a closed socket means that this side has given up
            if (!attempt.isSuccess() && !(attempt.cause() instanceof ClosedChannelException)) {
                onFailure.accept(attempt.cause());
            }
        });
        context.pipeline().remove(this);
    }
}

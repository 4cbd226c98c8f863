// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.util.concurrent.RateLimiter;
import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the incoming connections, so that they cannot take the file descriptors that the storage needs. At the limit, a
 * new connection replaces the one that has been silent for longest. Refusing the new one instead would let a program
 * that leaks connections lock out all clients and peers. Thread-safe.
 */
public final class ConnectionLimit {
    private static final int MAX_CONNECTIONS = 10_000;

    /** The rest of the descriptors is for files and for outgoing connections. */
    private static final int DESCRIPTORS_PER_CONNECTION = 4;

    /** A new connection counts as silent for this long already, so that a burst of them displaces no busy one. */
    private static final long INITIAL_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** All servers of a process share its file descriptors, and therefore this limit. */
    public static final ConnectionLimit OF_PROCESS = new ConnectionLimit(
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                    ? forDescriptors(system.getMaxFileDescriptorCount())
                    : MAX_CONNECTIONS);

    private final int max;
    private final Set<Connection> open = new HashSet<>();
    private final RateLimiter reports = RateLimiter.create(1.0 / 60);
    private Runnable onExceeded = () -> {};

    ConnectionLimit(int max) {
        this.max = max;
    }

    /** A negative count stands for no limit. */
    private static int forDescriptors(long count) {
        return count < 0 ? MAX_CONNECTIONS : (int) Math.min(MAX_CONNECTIONS, count / DESCRIPTORS_PER_CONNECTION);
    }

    /** The maximum number of connections. */
    public int max() {
        return max;
    }

    /** Runs {@code report} when a connection is closed because of this limit, but only about once a minute. */
    public synchronized void whenExceeded(Runnable report) {
        onExceeded = report;
    }

    /** A listening socket whose connections count towards this limit. They must use the socket's own event loop. */
    ServerChannel newServerSocket() {
        ServerChannel socket = new NioServerSocketChannel();
        socket.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                context.fireChannelRead(accepted); // registers the connection with the event loop
                ((Channel) accepted).pipeline().addFirst(new Connection());
            }
        });
        return socket;
    }

    private synchronized void add(Connection added) {
        if (open.size() >= max) {
            Connection quietest = open.stream()
                    .min((one, other) -> Long.signum(one.lastReadNanos - other.lastReadNanos))
                    .orElseThrow();
            open.remove(quietest);
            // This bypasses gRPC, which would wait for the other side to confirm.
            var _ = quietest.context.close();
            if (reports.tryAcquire()) {
                onExceeded.run();
            }
        }
        open.add(added);
    }

    private synchronized void remove(Connection closed) {
        open.remove(closed);
    }

    private final class Connection extends ChannelInboundHandlerAdapter {
        private volatile long lastReadNanos = System.nanoTime() - INITIAL_SILENCE_NANOS;
        private ChannelHandlerContext context;

        @Override
        public void handlerAdded(ChannelHandlerContext ownContext) {
            context = ownContext;
            add(this);
            ChannelFuture _ = context.channel().closeFuture().addListener(closed -> remove(this));
        }

        @Override
        public void channelRead(ChannelHandlerContext ownContext, Object bytes) {
            lastReadNanos = System.nanoTime();
            ownContext.fireChannelRead(bytes);
        }
    }
}

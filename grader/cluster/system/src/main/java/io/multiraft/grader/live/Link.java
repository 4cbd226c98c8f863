// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.files.FileAccess;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy for the connections from one endpoint to another: requests go forward, replies backward. Its port stays
 * the same even if the target restarts at another port.
 *
 * <p>Like TCP, a link does not lose data as long as the connection exists. A link that is cut holds data back until the
 * link is healed. The data is lost if its connection closes before that, for example because of {@link #reset}.
 */
final class Link implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int BACKLOG = 64;
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final String name;
    private final LinkFaults forwardFaults;
    private final LinkFaults backwardFaults;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong relayedBytes = new AtomicLong();
    private volatile OptionalInt targetPort = OptionalInt.empty();

    /** Opens a port. There is no target yet; {@code name} appears in the names of threads. */
    Link(String name, LinkFaults forwardFaults, LinkFaults backwardFaults) {
        this.name = name;
        this.forwardFaults = forwardFaults;
        this.backwardFaults = backwardFaults;
        listener = FileAccess.unchecked(() -> new ServerSocket(0, BACKLOG, LOOPBACK));
        startDaemon("accept", this::accept);
    }

    /** The port at which the proxy listens. */
    int port() {
        return listener.getLocalPort();
    }

    /** Forwards new connections to {@code port} on this machine. */
    void setTargetPort(int port) {
        targetPort = OptionalInt.of(port);
    }

    /** The bytes that have passed in both directions. */
    long relayedBytes() {
        return relayedBytes.get();
    }

    /** Closes all connections; data in flight is lost. */
    void reset() {
        sockets.forEach(this::disconnect);
    }

    @Override
    public void close() {
        closeQuietly(listener);
        reset();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException e) {
                // the proxy has been closed, or the caller has closed its connection
            }
        }
    }

    /**
     * Connects to the target. If the target does not listen, closes the caller's connection, so that the caller can
     * retry.
     */
    private void connect(Socket caller) throws IOException {
        Socket callee = new Socket();
        try {
            callee.connect(new InetSocketAddress(LOOPBACK, targetPort.orElse(0)), CONNECT_TIMEOUT_MILLIS);
        } catch (IOException | IllegalArgumentException e) {
            closeQuietly(callee);
            closeQuietly(caller);
            return;
        }
        caller.setTcpNoDelay(true);
        callee.setTcpNoDelay(true);
        sockets.addAll(List.of(caller, callee));
        startDaemon("forward", () -> relay(caller, callee, forwardFaults));
        startDaemon("backward", () -> relay(callee, caller, backwardFaults));
    }

    private void relay(Socket from, Socket to, LinkFaults faults) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                faults.awaitPassage();
                out.write(chunk, 0, read);
                relayedBytes.addAndGet(read);
            }
            faults.awaitPassage(); // a cut link also hides that the connection was closed
        } catch (IOException e) {
            // one side has closed its connection; the other one is closed below
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        disconnect(from);
        disconnect(to);
    }

    private void disconnect(Socket socket) {
        closeQuietly(socket);
        sockets.remove(socket);
    }

    private void startDaemon(String purpose, Runnable task) {
        Thread.ofPlatform().daemon().name("link " + name + " " + purpose).start(task);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // the socket is not used any more
        }
    }
}

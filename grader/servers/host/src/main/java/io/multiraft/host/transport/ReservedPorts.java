// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Chooses ports for servers that start later. Until such a server listens, and whenever it is down, the system could
 * give its port to another program.
 *
 * <p>On Linux, a socket prevents this if it is bound with {@code SO_REUSEADDR} and does not listen. The system then does
 * not choose its port again, but a server can still listen on it. Other systems would refuse the server, so the ports
 * are not reserved there.
 */
public final class ReservedPorts {
    private static final int MAX_RESERVED = System.getProperty("os.name").equals("Linux") ? 512 : 0;

    /** The oldest socket comes first. */
    private static final Deque<Socket> SOCKETS = new ArrayDeque<>();

    private ReservedPorts() {}

    /** Chooses {@code count} different ports. They stay reserved until the process ends, or has chosen many others. */
    public static synchronized List<Integer> choose(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket();
            SOCKETS.add(socket);
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            ports.add(socket.getLocalPort());
        }
        while (SOCKETS.size() > MAX_RESERVED) {
            SOCKETS.remove().close();
        }
        return List.copyOf(ports);
    }
}

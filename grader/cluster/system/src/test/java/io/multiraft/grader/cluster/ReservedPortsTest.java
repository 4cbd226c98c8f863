// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ReservedPortsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    @EnabledOnOs(OS.LINUX)
    void noOtherSocketCanTakeAPortBeforeItsServerHasStarted() throws IOException {
        List<Integer> ports = LocalCluster.freePorts(3);

        assertThat(ports).hasSize(3).doesNotHaveDuplicates();
        for (int port : ports) {
            try (Socket other = new Socket()) {
                assertThatThrownBy(() -> other.bind(new InetSocketAddress(LOOPBACK, port)))
                        .isInstanceOf(BindException.class);
            }
        }
    }

    @Test
    void aPortRefusesConnectionsExceptWhileItsServerListens() throws IOException {
        int port = LocalCluster.freePorts(1).get(0);

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> new Socket(LOOPBACK, port).close()).isInstanceOf(ConnectException.class);
            try (ServerSocket server = new ServerSocket(port, 1, LOOPBACK);
                    Socket client = new Socket(LOOPBACK, port);
                    Socket accepted = server.accept()) {
                assertThat(accepted.getPort()).isEqualTo(client.getLocalPort());
            }
        }
    }
}

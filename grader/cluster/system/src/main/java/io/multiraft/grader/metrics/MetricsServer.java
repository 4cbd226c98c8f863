// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.metrics;

import com.google.common.net.HostAndPort;
import io.multiraft.host.HostListener;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.transport.Routes;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Serves the metrics of all servers of this process over HTTP. */
public final class MetricsServer implements AutoCloseable {
    private final Instruments instruments;
    private final StateCollector states = new StateCollector();
    private final String host;
    private final HTTPServer http;

    /**
     * Opens the port; 0 chooses a free one.
     *
     * @throws IOException if it cannot listen there
     */
    public MetricsServer(String host, int port) throws IOException {
        PrometheusRegistry registry = new PrometheusRegistry();
        registry.register(states);
        this.instruments = new Instruments(registry);
        this.host = host;
        this.http = HTTPServer.builder()
                .inetAddress(InetAddress.getByName(host))
                .port(port)
                .registry(registry)
                .buildAndStart();
    }

    /** The address that Prometheus reads. */
    public String url() {
        return "http://" + HostAndPort.fromParts(host, http.getPort()) + "/metrics";
    }

    /** Like {@link Server#open}, for a server that is measured. It takes the place of an earlier one with its name. */
    public Server open(
            ServerDefinition definition, Path data, Routes routes, HostListener listener, Consumer<String> warnings)
            throws IOException, DataDirectoryException {
        String name = definition.identity().toString();
        MeasuredNode node = new MeasuredNode(definition.node(), name, instruments, listener);
        Server server = Server.open(definition.withNode(node), data, routes, node, warnings);
        states.add(name, server);
        return server;
    }

    @Override
    public void close() {
        http.close();
    }
}

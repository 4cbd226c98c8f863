// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.CommandLines;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.pageserver.Assets;
import io.multiraft.grader.pageserver.PageServer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.ServerDefinition;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The page of {@code ./lab cluster up}. {@link #open} it, pass the definition of each server through {@link
 * #instrument}, and {@link #serve} it when the servers run.
 */
public final class ClusterPage {
    static final Assets ASSETS = new Assets(ClusterPage.class, "clusterpage.ui.");

    private final Conditions conditions = new Conditions();
    private final Observations observations = new Observations();
    private final PageServer server;

    private ClusterPage(PageServer server) {
        this.server = server;
    }

    /**
     * Opens the port of the page; 0 chooses a free one.
     *
     * @throws CannotRunException if the port cannot be used
     */
    public static ClusterPage open(int port) {
        try {
            return new ClusterPage(new PageServer(port));
        } catch (IOException e) {
            throw new CannotRunException(Text.format("clusterpage.cannot-listen", port, e.getMessage()), e);
        }
    }

    /** A definition of the same server, which the page can watch, slow down and cut off. */
    public ServerDefinition instrument(ServerDefinition definition) {
        ObservedNode node = new ObservedNode(definition, conditions, observations);
        observations.nodes().put(definition.address(), node);
        return definition.withNode(node);
    }

    /**
     * Begins to answer requests.
     *
     * @param clientCode provides the implementation of the client; it is not called before the user needs a client
     * @param data the folder that commands must name to find the cluster; empty if it is the default one
     * @param restartCommand starts this cluster again
     * @return the address of the page, with its token
     */
    public URI serve(
            RunningCluster cluster,
            Function<List<Layer>, Implementations> clientCode,
            Optional<Path> data,
            String restartCommand) {
        Clients clients = new Clients(
                cluster, () -> clientCode.apply(cluster.destination().layers()), conditions);
        PageBackend backend =
                new PageBackend(cluster, conditions, observations, clients, new CommandLines(data), restartCommand);
        cluster.servers().beforeStop(backend::close);
        server.start(ASSETS, backend::view, backend.requests()::respond);
        return server.address();
    }

    /**
     * Deletes the keys that the load of a page has left in an earlier run of the cluster. If a group does not work, this
     * goes on in the background after a few seconds.
     */
    public static void deleteKeysOfEarlierLoads(
            RunningCluster cluster, Function<List<Layer>, Implementations> clientCode) {
        Clients clients = new Clients(
                cluster, () -> clientCode.apply(cluster.destination().layers()), new Conditions());
        try {
            new CheckedLoad(clients::openKvClients, cluster.folder())
                    .deleteLeftovers()
                    .completeOnTimeout(null, Clients.DEADLINE.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (ImplementationException e) {
            // The servers do not need the code of the client, and the next start tries again.
        }
    }
}

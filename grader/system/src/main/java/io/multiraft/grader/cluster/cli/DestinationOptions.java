// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options that choose the cluster for a client's commands: by address, environment variable or data directory. */
public final class DestinationOptions {
    private static final String SERVERS_VARIABLE = "LAB_SERVERS";

    @Option(names = "--servers", paramLabel = "HOST:PORT,…", descriptionKey = "servers-of-kv")
    private String servers;

    @Option(names = "--config", paramLabel = "HOST:PORT,…", descriptionKey = "config-servers")
    private String configServers;

    @Option(names = "--data", paramLabel = "DIR", descriptionKey = "data-of-kv")
    private Path data;

    /** Whether one of these options was given. */
    public boolean isSpecified() {
        return servers != null || configServers != null || data != null;
    }

    /** The chosen cluster. */
    public Destination destination() {
        if (servers != null && configServers != null) {
            throw new IllegalArgumentException(Text.format("cluster.two-destinations"));
        } else if (servers != null) {
            return new Destination.SingleGroup(Addresses.parse("--servers", servers));
        } else if (configServers != null) {
            return new Destination.Sharded(Addresses.parse("--config", configServers));
        }
        Optional<Destination> fromEnvironment = data == null ? destinationInEnvironment() : Optional.empty();
        return fromEnvironment.orElseGet(this::localCluster);
    }

    private static Optional<Destination> destinationInEnvironment() {
        Optional<String> groupServers = variable(SERVERS_VARIABLE);
        Optional<String> configServers = variable(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE);
        return groupServers
                .<Destination>map(text -> new Destination.SingleGroup(Addresses.parse(SERVERS_VARIABLE, text)))
                .or(() -> configServers.map(text ->
                        new Destination.Sharded(Addresses.parse(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE, text))));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(text -> !text.isBlank());
    }

    private Destination localCluster() {
        Path folder = data == null ? ClusterFile.defaultFolder(LabHome.path()) : data;
        return ClusterFile.readIfPresent(folder)
                .map(cluster -> cluster.destination(folder))
                .orElseThrow(() -> new IllegalArgumentException(Text.format("cluster.no-cluster", folder)));
    }
}

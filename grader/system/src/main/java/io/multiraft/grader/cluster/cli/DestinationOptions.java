// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.base.Strings;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ExpectedServers;
import io.multiraft.grader.export.StoppedServer;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.util.List;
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

    /** The chosen cluster, for commands on keys. */
    public Destination destination() {
        Destination chosen = clusterOrGroup();
        if (chosen instanceof Destination.SingleGroup single && localFolder().isEmpty()) {
            ExpectedServers.SINGLE_GROUP.require(servers == null ? SERVERS_VARIABLE : "--servers", single.servers());
        }
        return chosen;
    }

    /** Like {@link #destination}, but {@code --servers} may name a group of any kind. */
    Destination clusterOrGroup() {
        if (servers != null && configServers != null) {
            throw new IllegalArgumentException(Text.format("cluster.two-destinations"));
        } else if (servers != null) {
            return new Destination.SingleGroup(Addresses.parse("--servers", servers));
        } else if (configServers != null) {
            return new Destination.Sharded(
                    ExpectedServers.CONFIG_SERVERS.require("--config", Addresses.parse("--config", configServers)));
        } else if (data == null && isSet(SERVERS_VARIABLE)) {
            return new Destination.SingleGroup(addressesIn(SERVERS_VARIABLE));
        } else if (data == null && isSet(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE)) {
            return new Destination.Sharded(configServersIn(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE));
        }
        Path folder = folder();
        return ClusterFile.readIfPresent(folder)
                .map(cluster -> cluster.destination(folder))
                .orElseThrow(() -> new IllegalArgumentException(Text.format("cluster.no-cluster", folder)));
    }

    /** The folder of the chosen cluster, if that is one of {@code ./lab cluster up}. */
    Optional<Path> localFolder() {
        boolean hasAddresses = servers != null
                || configServers != null
                || (data == null && (isSet(SERVERS_VARIABLE) || isSet(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE)));
        return hasAddresses ? Optional.empty() : Optional.of(folder());
    }

    /** The value of {@code --data}, if it names the directory of a single server. */
    Optional<Path> serverDirectory() {
        return localFolder().filter(StoppedServer::isDirectoryOfServer);
    }

    private Path folder() {
        return data == null ? ClusterFile.defaultFolder(LabHome.path()) : data;
    }

    static boolean isSet(String variable) {
        return !Strings.nullToEmpty(System.getenv(variable)).isBlank();
    }

    static List<Address> configServersIn(String variable) {
        return ExpectedServers.CONFIG_SERVERS.require(variable, addressesIn(variable));
    }

    private static List<Address> addressesIn(String variable) {
        return Addresses.parse(variable, System.getenv(variable));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.base.Strings;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ExpectedServers;
import io.multiraft.grader.cluster.FolderServers;
import io.multiraft.grader.export.StoppedServer;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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

    /**
     * The chosen cluster, for commands on keys.
     *
     * @param timeoutSeconds how long to wait for the servers of a folder; see {@link FolderServers#await}
     */
    public Destination destination(int timeoutSeconds, Consumer<String> notices) {
        Destination chosen = clusterOrGroup();
        if (localFolder().isPresent()) {
            return awaitServersOf(folder(), chosen, timeoutSeconds, notices);
        } else if (chosen instanceof Destination.SingleGroup single) {
            ExpectedServers.SINGLE_GROUP.require(servers == null ? SERVERS_VARIABLE : "--servers", single.servers());
        }
        return chosen;
    }

    /** Calls {@link FolderServers#await}, and tells the user if that takes long. {@code listed} has the folder's addresses. */
    static Destination awaitServersOf(Path folder, Destination listed, int timeoutSeconds, Consumer<String> notices) {
        return WaitingNotice.execute(
                () -> new FolderServers(folder).await(Duration.ofSeconds(timeoutSeconds)),
                timeoutSeconds,
                () -> listed.findMissing(List.of()),
                notices);
    }

    /** The chosen addresses. {@code --servers} may name a group of any kind, and nobody has asked a folder's servers yet. */
    Destination clusterOrGroup() {
        if (servers != null && configServers != null) {
            throw new IllegalArgumentException(Text.format("cluster.two-destinations"));
        } else if (data != null && (servers != null || configServers != null)) {
            throw new IllegalArgumentException(
                    Text.format("cluster.folder-and-addresses", servers != null ? "--servers" : "--config"));
        } else if (!isSpecified() && isSet(SERVERS_VARIABLE) && isSet(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE)) {
            throw new IllegalArgumentException(Text.format(
                    "cluster.two-variables", SERVERS_VARIABLE, ConfigCommandRunner.CONFIG_SERVERS_VARIABLE));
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
                .map(cluster -> cluster.destination(folder, Set.of()))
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

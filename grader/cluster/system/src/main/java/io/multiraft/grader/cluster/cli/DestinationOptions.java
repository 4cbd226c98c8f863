// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.base.Strings;
import io.multiraft.client.ClientProvider;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ChosenCluster;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.export.StoppedServer;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Code;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

    /** Waits until the chosen servers reply, and tells the user if that takes long. Returns the code that they run. */
    public static Optional<Code> identify(ChosenCluster cluster, int timeoutSeconds, Consumer<String> notices) {
        return ClientProvider.codeOfServers(WaitingNotice.execute(
                () -> cluster.identify(cluster.listed().servers(), /* acceptsAnyKind= */ false, timeoutSeconds),
                timeoutSeconds,
                () -> cluster.listed().findMissing(List.of()),
                notices));
    }

    /** The chosen cluster, for a command with this timeout. */
    public ChosenCluster choose(int timeoutSeconds) {
        Duration timeout = requirePositive(timeoutSeconds);
        if (servers != null && configServers != null) {
            throw new IllegalArgumentException(Text.format("cluster.two-destinations"));
        } else if (data != null && (servers != null || configServers != null)) {
            throw new IllegalArgumentException(
                    Text.format("cluster.folder-and-addresses", servers != null ? "--servers" : "--config"));
        } else if (!isSpecified() && isSet(SERVERS_VARIABLE) && isSet(ConfigCommandRunner.CONFIG_SERVERS_VARIABLE)) {
            throw new IllegalArgumentException(Text.format(
                    "cluster.two-variables", SERVERS_VARIABLE, ConfigCommandRunner.CONFIG_SERVERS_VARIABLE));
        } else if (localFolder().isPresent()) {
            return ChosenCluster.in(folder(), timeout);
        } else if (servers != null || (configServers == null && isSet(SERVERS_VARIABLE))) {
            String source = servers != null ? "--servers" : SERVERS_VARIABLE;
            return ChosenCluster.at(Destination.singleGroup(addressesIn(source, servers)), source, timeout);
        }
        String source = configServers != null ? "--config" : ConfigCommandRunner.CONFIG_SERVERS_VARIABLE;
        return ChosenCluster.at(Destination.sharded(addressesIn(source, configServers)), source, timeout);
    }

    static Duration requirePositive(int timeoutSeconds) {
        if (timeoutSeconds < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--timeout"));
        }
        return Duration.ofSeconds(timeoutSeconds);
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

    /** The addresses in the {@code value} of an option or, if that is null, in the variable {@code source}. */
    static List<Address> addressesIn(String source, String value) {
        return Addresses.parse(source, value == null ? System.getenv(source) : value);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.host.HostConfig;
import io.multiraft.host.server.ClientHost;
import io.multiraft.node.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** A blocking client of the config servers, for the command line. It executes one command at a time. */
public record BlockingConfigClient(ClientHost<ConfigClient> clients) implements AutoCloseable {
    /**
     * Opens a client of {@code servers}.
     *
     * @param timeout time limit for each command
     */
    public static BlockingConfigClient open(List<Address> servers, Duration timeout) {
        return open(new Destination.Sharded(servers), timeout);
    }

    /** Like {@link #open(List, Duration)}, for the config servers of {@code cluster}. */
    public static BlockingConfigClient open(Destination.Sharded cluster, Duration timeout) {
        ConfigClientOptions options = ConfigClientOptions.DEFAULT.withDeadline(timeout);
        Address name = new Address("client-" + ProcessHandle.current().pid());
        try {
            return new BlockingConfigClient(ClientHost.open(
                    HostConfig.client(name).withRequiredCluster(cluster.requiredCluster()),
                    UnaryOperator.identity(),
                    List.of(RetryingConfigClient.learningServers(cluster.configServers(), options))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Executes a command. If the servers do not reply in time, the result is {@link ConfigResult.GaveUp}. */
    public ConfigResult execute(ConfigCommand command) {
        return clients.<ConfigResult>call(0, (client, onResult) -> client.execute(command, onResult))
                .join();
    }

    @Override
    public void close() {
        clients.close();
    }
}

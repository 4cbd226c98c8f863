// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.ClientHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A blocking client of the config servers, for the command line. It executes one command at a time. */
public record BlockingConfigClient(ClientHost<ConfigClient> clients) implements AutoCloseable {

    /** Opens a client of the config servers of {@code cluster}, with a {@code timeout} for each command. */
    public static BlockingConfigClient open(Destination cluster, Duration timeout) {
        ConfigClientOptions options = ConfigClientOptions.DEFAULT.withDeadline(timeout);
        return new BlockingConfigClient(
                cluster.start(List.of(RetryingConfigClient.learningServers(cluster.servers(), options))));
    }

    /** Executes a command. If the servers do not reply in time, the result is {@link ConfigResult.GaveUp}. */
    public ConfigResult execute(ConfigCommand command) {
        return start(command).join();
    }

    /** Like {@link #execute}, without waiting. */
    public CompletableFuture<ConfigResult> start(ConfigCommand command) {
        return clients.call(0, (client, onResult) -> client.execute(command, onResult));
    }

    /** The configuration with this version; see {@link #configIn}. */
    public Config query(long version) {
        return configIn(execute(ConfigCommands.query(version)));
    }

    /** The configuration that a query has found. Throws an {@link IncompleteException} if it has found none. */
    public static Config configIn(ConfigResult result) {
        if (result instanceof ConfigResult.Found found) {
            return found.config();
        }
        throw new IncompleteException(Text.format(
                "cluster.query-failed", result instanceof ConfigResult.GaveUp gaveUp ? gaveUp.reason() : result));
    }

    @Override
    public void close() {
        clients.close();
    }
}

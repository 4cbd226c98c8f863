// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The configuration that all sessions of a connection share. A query gets the cached one and refreshes the cache, so
 * even a new session works while the config servers are down. Runs on the event loop.
 */
final class SharedConfig implements Node {
    private final ConfigClient servers;
    private final List<Consumer<ConfigResult>> waiting = new ArrayList<>();
    private NodeContext context;
    private Optional<Config> latest = Optional.empty();
    private boolean isRefreshing;

    /** Is added to each version. Clients accept only higher versions, but a restored cluster has a lower one. */
    private long offset;

    SharedConfig(ConfigClient servers) {
        this.servers = servers;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        servers.start(context, services);
        refresh();
    }

    Optional<Config> latest() {
        return latest;
    }

    ConfigClient newClient() {
        return new ConfigClient() {
            @Override
            public void start(NodeContext ofSession, Services services) {}

            @Override
            public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
                if (offset == 0 && !command.equals(ConfigCommands.query(ConfigCommands.LATEST))) {
                    servers.execute(command, onResult);
                    return;
                }
                waiting.add(onResult);
                if (latest.isPresent() && waiting.size() == 1) {
                    context.setTimer(
                            "answer", Duration.ofMillis(1), () -> answer(new ConfigResult.Found(latest.orElseThrow())));
                }
                refresh();
            }
        };
    }

    /** Queries are linearizable and do not overlap, so each result replaces the one before, whatever its version is. */
    private void refresh() {
        if (!isRefreshing) {
            isRefreshing = true;
            servers.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
                isRefreshing = false;
                if (result instanceof ConfigResult.Found found) {
                    adopt(found.config());
                }
                answer(latest.isPresent() ? new ConfigResult.Found(latest.get()) : result);
            });
        }
    }

    private void adopt(Config found) {
        if (latest.isPresent() && !latest.get().equals(withOffset(found))) {
            offset = Math.max(offset, latest.get().version() + 1 - found.version());
        }
        latest = Optional.of(withOffset(found));
    }

    private Config withOffset(Config found) {
        return new Config(found.version() + offset, found.buckets(), found.groups());
    }

    private void answer(ConfigResult result) {
        List<Consumer<ConfigResult>> answered = List.copyOf(waiting);
        waiting.clear();
        answered.forEach(onResult -> onResult.accept(result));
    }
}

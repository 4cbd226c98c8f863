// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Answers queries without config servers. The latest version is 1, in which one group owns the only bucket. */
final class FixedConfigClient implements ConfigClient {
    private static final Duration QUERY_TIME = Duration.ofMillis(2);
    private static final long GID = 1;

    private final List<Config> history;
    private NodeContext context;
    private int queryCount;

    FixedConfigClient(List<Address> servers) {
        history = List.of(Config.initial(1), new Config(1, List.of(GID), new TreeMap<>(Map.of(GID, servers))));
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
    }

    @Override
    public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
        ConfigResult result = find(command.getQuery().getVersion());
        context.setTimer("config-client/reply-" + ++queryCount, QUERY_TIME, () -> onResult.accept(result));
    }

    private ConfigResult find(long version) {
        if (version == ConfigCommands.LATEST) {
            return new ConfigResult.Found(history.get(1));
        }
        return version >= 0 && version < history.size()
                ? new ConfigResult.Found(history.get((int) version))
                : new ConfigResult.NoSuchVersion();
    }
}

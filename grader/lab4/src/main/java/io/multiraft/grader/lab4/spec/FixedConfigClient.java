// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.sim.CallbackFailure;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** Answers queries without config servers. */
final class FixedConfigClient implements ConfigClient {
    private static final Duration QUERY_TIME = Duration.ofMillis(2);
    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(1);

    private final List<Config> history;
    private final IntSupplier latestVersion;
    private NodeContext context;
    private int queryCount;
    private boolean isDown;
    private boolean toleratesGaps;

    /** The {@code history} begins with version 0. */
    FixedConfigClient(List<Config> history, IntSupplier latestVersion) {
        this.history = history;
        this.latestVersion = latestVersion;
    }

    FixedConfigClient(List<Address> servers) {
        this(historyOf(List.of(servers)), () -> 1);
    }

    /** In version n, group n is the only group and owns the only bucket. */
    static List<Config> historyOf(List<List<Address>> owners) {
        List<Config> history = new ArrayList<>(List.of(Config.initial(1)));
        for (List<Address> servers : owners) {
            long gid = history.size();
            history.add(new Config(history.size(), List.of(gid), new TreeMap<>(Map.of(gid, servers))));
        }
        return history;
    }

    int queryCount() {
        return queryCount;
    }

    /** While the config servers are down, each query is given up. */
    void setDown(boolean down) {
        isDown = down;
    }

    /** From now on, the run continues if the client reaches a gap of the skeleton while it handles a result. */
    void tolerateGaps() {
        toleratesGaps = true;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = new LayerContext(nodeContext, "config");
    }

    @Override
    public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
        if (context == null) {
            throw CallbackFailure.of(Text.of("routing-task.not-started"));
        }

        ConfigResult result = isDown
                ? new ConfigResult.GaveUp(Text.english("shard-spec.no-config-server"))
                : find(command.getQuery().getVersion());
        context.setTimer("config-client/reply-" + ++queryCount, isDown ? QUERY_DEADLINE : QUERY_TIME, () -> {
            if (toleratesGaps) {
                ModelBasedTest.runUpToGap(() -> onResult.accept(result));
            } else {
                onResult.accept(result);
            }
        });
    }

    private ConfigResult find(long version) {
        if (version == ConfigCommands.LATEST) {
            return new ConfigResult.Found(history.get(latestVersion.getAsInt()));
        }
        return version >= 0 && version <= latestVersion.getAsInt()
                ? new ConfigResult.Found(history.get((int) version))
                : new ConfigResult.NoSuchVersion();
    }
}

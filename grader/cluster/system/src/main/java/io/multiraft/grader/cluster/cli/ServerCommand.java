// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.StoreLayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one server in this process. */
@Command(name = "server", mixinStandardHelpOptions = true)
public final class ServerCommand {
    @Command(name = "kv", mixinStandardHelpOptions = true, sortOptions = false)
    int kv(@Mixin ServerRunner server, @Mixin AllLayerOptions layers) {
        GroupPosition position = server.position();
        ServiceOptions options = server.serviceOptions();
        return server.run(
                layers,
                ProcessLayers.KV_SERVER,
                code -> ProcessLayers.kvServer(code).define(position, options, KvLimits.DEFAULT));
    }

    @Command(name = "config", mixinStandardHelpOptions = true, sortOptions = false)
    int config(
            @Mixin ServerRunner server,
            @Mixin AllLayerOptions layers,
            @Option(names = "--buckets", paramLabel = "N", defaultValue = "" + Config.DEFAULT_BUCKETS) int buckets) {
        GroupPosition position = server.position();
        if (buckets < 1 || buckets > Config.MAX_BUCKETS) {
            throw new IllegalArgumentException(
                    Text.format("usage.out-of-range", "--buckets", 1, Config.MAX_BUCKETS, buckets));
        }
        ServiceOptions options = server.serviceOptions();
        return server.run(
                layers,
                ProcessLayers.CONFIG_SERVER,
                code -> ProcessLayers.configServer(code).define(position, options, buckets));
    }

    @Command(name = "shard", mixinStandardHelpOptions = true, sortOptions = false)
    int shard(
            @Option(names = "--gid", paramLabel = "N", required = true) long gid,
            @Mixin ServerRunner server,
            @Option(names = "--config", paramLabel = "HOST:PORT,…", required = true) String config,
            @Mixin StoreLayerOptions layers) {
        ServerRunner.requirePositive("--gid", gid);
        GroupPosition position = server.position();
        List<Address> configServers = Addresses.parseWithoutLookup("--config", config);

        ShardOptions options = server.timeouts().shard().withService(server.serviceOptions());
        return server.run(
                layers,
                ProcessLayers.SHARD_SERVER,
                code -> ProcessLayers.shardServer(code).define(gid, position, configServers, options));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.ShardLayerOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one server in this process. */
@Command(
        name = "server",
        headerHeading = "Example: ./lab server kv --id 1 --peers 127.0.0.1:7081 --data /tmp/kv-1%n%n",
        description = "Start one server and run it until Ctrl-C.",
        mixinStandardHelpOptions = true)
public final class ServerCommand {
    @Command(
            name = "kv",
            headerHeading = "Example: ./lab server kv --id 1 --peers 127.0.0.1:7081 --data /tmp/kv-1%n%n",
            description = "Start one server of the replicated key-value store (lab 2) and run it until Ctrl-C.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int kv(@Mixin ServerRunner server, @Mixin AllLayerOptions layers) {
        int id = server.id();
        List<Address> peers = server.peers();
        Implementations code = layers.loadRunnable(ProcessLayers.KV_SERVER, server::printNotice);
        return server.runWithPeersOnly(
                ProcessLayers.kvServer(code).define(id, peers, server.serviceOptions(), KvLimits.DEFAULT));
    }

    @Command(
            name = "config",
            headerHeading = "Example: ./lab server config --id 1 --peers 127.0.0.1:7082 --data /tmp/config-1%n%n",
            description = "Start one config server (lab 3) and run it until Ctrl-C.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int config(
            @Mixin ServerRunner server,
            @Mixin AllLayerOptions layers,
            @Option(
                            names = "--buckets",
                            paramLabel = "N",
                            description = "Number of buckets, the same for all config servers. It cannot be changed"
                                    + " after the first command. Default: ${DEFAULT-VALUE}.",
                            defaultValue = "" + Config.DEFAULT_BUCKETS)
                    int buckets) {
        int id = server.id();
        List<Address> peers = server.peers();
        if (buckets < 1 || buckets > Config.MAX_BUCKETS) {
            throw new IllegalArgumentException(
                    "--buckets must be between 1 and " + Config.MAX_BUCKETS + ", not " + buckets);
        }
        Implementations code = layers.loadRunnable(ProcessLayers.CONFIG_SERVER, server::printNotice);
        return server.runWithPeersOnly(
                ProcessLayers.configServer(code).define(id, peers, server.serviceOptions(), buckets));
    }

    @Command(
            name = "shard",
            headerHeading = "Example: ./lab server shard --gid 3 --id 1 --peers 127.0.0.1:7083 \\%n"
                    + "             --config 127.0.0.1:6081 --data /tmp/shard-1" + ClusterCommand.NEEDS_CLUSTER,
            description =
                    "Start one server of the sharded key-value store (lab 4) and run it until Ctrl-C. Its group gets"
                            + " buckets after it has joined with ./lab config join.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int shard(
            @Option(
                            names = "--gid",
                            paramLabel = "N",
                            required = true,
                            description = "Id of the server's group. The data directory can only be used with this id.")
                    long gid,
            @Mixin ServerRunner server,
            @Option(
                            names = "--config",
                            paramLabel = "HOST:PORT,…",
                            required = true,
                            description = "Addresses of all config servers.")
                    String config,
            @Mixin ShardLayerOptions layers) {
        if (gid <= Config.UNASSIGNED) {
            throw new IllegalArgumentException("--gid must be positive, not " + gid);
        }
        int id = server.id();
        List<Address> peers = server.peers();
        List<Address> configServers = Addresses.parseWithoutLookup("--config", config);
        Implementations code = layers.loadRunnable(ProcessLayers.SHARD_SERVER, server::printNotice);
        ShardOptions options = ShardOptions.DEFAULT.withService(server.serviceOptions());
        return server.run(ProcessLayers.shardServer(code).define(gid, id, peers, configServers, options));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.ServerTimeouts;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the processes of servers. Each server listens at a free port and is reached only through proxies. Each server
 * has one proxy for clients, whose address also identifies the server in {@code --peers}. Traffic between servers goes
 * through other proxies: {@code --route A=B} tells a server to reach its peer A through the proxy B.
 *
 * @param setup selects the implementations that the servers run
 * @param groups the names of all servers that each group will ever have
 */
record ServerProcessFactory(
        LiveSetup setup, LiveSchedule schedule, RunFolder folder, Map<String, List<String>> groups) {

    /** Creates a process, without starting it. A server that is not among the present servers of {@code group} joins them. */
    ServerProcess create(String name, ProcessGroup group, List<String> configServers, Links links) {
        List<Layer> layers = switch (group.name()) {
            case LiveSystem.KV -> ProcessLayers.KV_SERVER;
            case LiveSystem.CONFIG -> ProcessLayers.CONFIG_SERVER;
            default -> ProcessLayers.SHARD_SERVER;
        };
        boolean ownsBuckets = layers.contains(Layer.SHARD);
        List<String> command = new ArrayList<>(setup.labCommand());
        command.addAll(List.of("server", ownsBuckets ? "shard" : group.name()));
        if (ownsBuckets) {
            command.addAll(List.of("--gid", group.name(), "--config", addresses(configServers, links)));
        }
        command.addAll(List.of("--id", Integer.toString(groups.get(group.name()).indexOf(name) + 1)));
        command.addAll(List.of("--peers", addresses(group.serverNames(), links)));
        if (!group.serverNames().contains(name)) {
            command.addAll(List.of("--join", address(name, links)));
        }
        command.addAll(List.of("--listen", "127.0.0.1:0", "--until-eof"));
        command.addAll(List.of("--data", folder.dataDirectory(name).toString()));
        command.addAll(List.of("--compact-after", Long.toString(schedule.compactAfterBytes())));
        // most faults of a schedule are too brief to cause an election with the default timeout
        command.addAll(List.of(
                "--election-timeout",
                Long.toString(ServerTimeouts.SHORT.election().toMillis())));
        command.addAll(setup.serverOptions());
        // a group that owns buckets connects to all servers, any other group only to its own members
        Stream<String> peers =
                ownsBuckets ? groups.values().stream().flatMap(List::stream) : groups.get(group.name()).stream();
        peers.filter(other -> !other.equals(name))
                .forEach(other -> command.addAll(
                        List.of("--route", address(other, links) + "=" + links.proxyAddress(name, other))));
        ImplementationChoice choice = setup.layerChoice();
        command.addAll(List.of("--impl", choice.defaultImplementation()));
        choice.byLabel(layers).forEach((layer, chosen) -> command.addAll(List.of("--" + layer, chosen)));
        return new ServerProcess(name, command, folder.logFile(name), port -> group.onListening(name, port));
    }

    /** The addresses at which clients reach {@code servers}, separated by commas. */
    private static String addresses(List<String> servers, Links links) {
        return servers.stream().map(name -> address(name, links)).collect(Collectors.joining(","));
    }

    private static String address(String name, Links links) {
        return links.proxyAddress(Links.CLIENTS, name).text();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Creates the processes of servers. Each server listens at a free port and is reached only through proxies. Each server
 * has one proxy for clients, whose address also identifies the server in {@code --peers}. Traffic between servers goes
 * through other proxies: {@code --route A=B} tells a server to reach its peer A through the proxy B.
 */
final class ServerProcessFactory {
    private final LiveSetup setup;
    private final LiveSchedule schedule;
    private final RunFolder folder;

    /**
     * Creates a factory for servers that run the implementations in {@code setup} and store their files in
     * {@code folder}.
     */
    ServerProcessFactory(LiveSetup setup, LiveSchedule schedule, RunFolder folder) {
        this.setup = setup;
        this.schedule = schedule;
        this.folder = folder;
    }

    /**
     * Creates the process of a server, without starting it.
     *
     * @param arguments arguments of {@code ./lab} that select the kind of server
     * @param layers layers whose code the server runs
     * @param group group of the server
     * @param routeTargets names of the servers that this server connects to; its own name is ignored
     */
    ServerProcess create(
            String name,
            List<String> arguments,
            List<Layer> layers,
            ProcessGroup group,
            List<String> routeTargets,
            Links links) {
        List<String> command = new ArrayList<>(setup.labCommand());
        command.addAll(arguments);
        command.addAll(List.of("--id", Integer.toString(group.serverNames().indexOf(name) + 1)));
        command.addAll(List.of("--peers", addresses(group.serverNames(), links)));
        command.addAll(List.of("--listen", "127.0.0.1:0", "--until-eof"));
        command.addAll(List.of("--data", folder.dataDirectory(name).toString()));
        command.addAll(List.of("--compact-after", Long.toString(schedule.compactAfterBytes())));
        routeTargets.stream()
                .filter(other -> !other.equals(name))
                .forEach(other -> command.addAll(
                        List.of("--route", address(other, links) + "=" + links.proxyAddress(name, other))));
        ImplementationChoice choice = setup.layerChoice();
        command.addAll(List.of("--impl", choice.defaultImplementation()));
        choice.byLabel(layers).forEach((layer, chosen) -> command.addAll(List.of("--" + layer, chosen)));
        return new ServerProcess(name, command, folder.logFile(name), port -> group.onListening(name, port));
    }

    /** The addresses at which clients reach {@code servers}, separated by commas. */
    static String addresses(List<String> servers, Links links) {
        return servers.stream().map(name -> address(name, links)).collect(Collectors.joining(","));
    }

    private static String address(String name, Links links) {
        return links.proxyAddress(Links.CLIENTS, name).text();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * All servers of the system under test, in groups, and the network links that connect them to each other and to the
 * clients.
 */
final class Deployment implements AutoCloseable {
    private final Links links;
    private final List<ProcessGroup> groups = new ArrayList<>();

    /**
     * Creates all servers, without starting them.
     *
     * @param groups names of all servers that each group will ever have, by the name of the group; the config servers come first
     */
    Deployment(Map<String, List<String>> groups, ServerProcessFactory factory) {
        links = new Links(groups.values().stream().flatMap(List::stream).toList());
        List<String> configServers =
                LiveSystem.firstServers(groups.values().iterator().next());
        groups.forEach(
                (name, servers) -> this.groups.add(new ProcessGroup(name, servers, configServers, links, factory)));
    }

    /** The network links. */
    Links links() {
        return links;
    }

    /** All groups. */
    List<ProcessGroup> groups() {
        return groups;
    }

    /** The group with this index, from 0. */
    ProcessGroup group(int index) {
        return groups.get(index);
    }

    /** The names of all servers. */
    List<String> serverNames() {
        return groups.stream().flatMap(group -> group.serverNames().stream()).toList();
    }

    /** Starts the next unused server of {@code group}, which waits to be added. Returns its name. */
    String startNewServer(ProcessGroup group) {
        return group.startNewServer(groups.get(0).serverNames());
    }

    /** The addresses at which clients reach {@code servers}. */
    List<Address> addresses(List<String> servers) {
        return servers.stream()
                .map(name -> links.proxyAddress(Links.CLIENTS, name))
                .toList();
    }

    private List<ServerProcess> processes() {
        return groups.stream()
                .flatMap(group -> group.serverNames().stream().map(group::process))
                .toList();
    }

    /** Throws a {@link Violation} if a server has exited without having been killed. */
    void requireNoExit() {
        processes().forEach(ServerProcess::requireNoExit);
    }

    /** Heals all links, resumes or starts the servers that do not run, and waits until all are ready. */
    void runAll() throws InterruptedException {
        links.healAll();
        for (ServerProcess process : processes()) {
            process.setPaused(false);
            process.start();
        }
        awaitReady();
    }

    /** Waits for all servers; see {@link ServerProcess#awaitReady}. */
    void awaitReady() throws InterruptedException {
        for (ServerProcess process : processes()) {
            process.awaitReady();
        }
    }

    /** Kills all processes and closes all links. */
    @Override
    public void close() {
        groups.forEach(ProcessGroup::close);
        links.close();
    }
}

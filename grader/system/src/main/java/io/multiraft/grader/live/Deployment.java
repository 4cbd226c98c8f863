// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
     * @param groups names of all servers that each group will ever have, by the name of the group; the iteration order must be the same
     *     in each run
     */
    Deployment(Map<String, List<String>> groups, ServerProcessFactory factory) {
        links = new Links(groups.values().stream().flatMap(List::stream).toList());
        groups.forEach((name, servers) -> this.groups.add(new ProcessGroup(name, servers, links, factory)));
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

    /** Waits for all servers like {@link #awaitReady(List)}. */
    Optional<String> awaitReady() {
        return awaitReady(serverNames());
    }

    /**
     * Waits until {@code servers} are ready. Returns the error message if a server has exited instead.
     *
     * @throws NotReadyException if a server is still running after {@link LiveRun#TIMEOUT_SECONDS}, but not ready
     */
    Optional<String> awaitReady(List<String> servers) {
        for (ProcessGroup group : groups) {
            Optional<String> problem = group.awaitReady(
                    group.serverNames().stream().filter(servers::contains).toList());
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /** The error message of a server that has exited without having been killed, if there is one. */
    Optional<String> unexpectedExit() {
        return groups.stream().flatMap(group -> group.unexpectedExit().stream()).findFirst();
    }

    /** Heals all links, resumes paused servers and restarts killed ones. */
    void healAll() {
        links.healAll();
        groups.forEach(ProcessGroup::healAll);
    }

    /** Kills all processes and closes all links. */
    @Override
    public void close() {
        groups.forEach(ProcessGroup::close);
        links.close();
    }
}

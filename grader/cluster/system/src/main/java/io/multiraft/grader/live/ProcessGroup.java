// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.node.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The server processes of one Raft group. */
final class ProcessGroup implements AutoCloseable {

    private final String name;
    private final List<String> serverNames = new CopyOnWriteArrayList<>();
    private final Deque<String> unusedNames;
    private final ServerProcessFactory factory;
    private final Links links;
    private final Map<String, ServerProcess> processes = new ConcurrentHashMap<>();
    private final Map<String, Address> addresses = new ConcurrentHashMap<>();

    /**
     * Creates the servers of the group, without starting them.
     *
     * @param name name of the group
     * @param allNames names of all servers that it will ever have, in the order of their ids
     * @param links the links through which the servers are reached
     */
    ProcessGroup(
            String name, List<String> allNames, List<String> configServers, Links links, ServerProcessFactory factory) {
        this.name = name;
        this.links = links;
        this.factory = factory;
        serverNames.addAll(LiveSystem.firstServers(allNames));
        unusedNames = new ArrayDeque<>(allNames.subList(serverNames.size(), allNames.size()));
        serverNames.forEach(server -> processes.put(server, factory.create(server, this, configServers, links)));
    }

    /** Starts a server that waits to join the group, and returns its name. */
    String startNewServer(List<String> configServers) {
        String server = unusedNames.remove();
        processes.put(server, factory.create(server, this, configServers, links));
        serverNames.add(server);
        process(server).start();
        return server;
    }

    /** Kills {@code server} for good. */
    void retire(String server) {
        serverNames.remove(server);
        process(server).close();
    }

    /** The name of the group. */
    String name() {
        return name;
    }

    /** The names of the present servers, in the order of their ids. */
    List<String> serverNames() {
        return List.copyOf(serverNames);
    }

    /** The process of the server {@code name}. */
    ServerProcess process(String name) {
        return processes.get(name);
    }

    /** Called when the server {@code name} has started to listen at {@code port}. */
    void onListening(String name, int port) {
        links.setServerPort(name, port);
        addresses.put(name, new Address("127.0.0.1:" + port));
    }

    /** The leader with the highest term among the running servers, if there is one. */
    Optional<String> leader() {
        List<String> runningServers = serverNames.stream()
                .filter(name -> process(name).isAlive() && !process(name).isPaused() && addresses.containsKey(name))
                .toList();
        String leader = StatusQuery.query(
                        runningServers.stream().map(addresses::get).toList())
                .leader();
        return runningServers.stream()
                .filter(name -> addresses.get(name).text().equals(leader))
                .findFirst();
    }

    /** The status of all servers, in the order of their ids. */
    List<StatusQuery.ServerStatus> status() {
        return StatusQuery.query(serverNames().stream().map(addresses::get).toList())
                .servers();
    }

    /** Waits until all servers reply as members of their group. */
    void awaitAdmitted() throws InterruptedException {
        Polling.until(
                "the admission of the servers " + String.join(", ", serverNames),
                () -> status().stream().allMatch(server -> server.cluster() != null));
    }

    /** The names in a random order, which depends only on {@code seed}. */
    static List<String> shuffled(List<String> names, int seed) {
        List<String> shuffled = new ArrayList<>(names);
        Collections.shuffle(shuffled, new Random(seed));
        return shuffled;
    }

    /** Kills all processes. */
    @Override
    public void close() {
        processes.values().forEach(ServerProcess::close);
    }
}

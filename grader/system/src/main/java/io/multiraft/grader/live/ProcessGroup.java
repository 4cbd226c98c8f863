// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static io.multiraft.grader.live.LiveRun.TIMEOUT_SECONDS;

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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** The server processes of one Raft group. */
final class ProcessGroup implements AutoCloseable {
    private static final long POLL_INTERVAL_MILLIS = 100;

    private final String name;
    private final List<String> serverNames = new CopyOnWriteArrayList<>();
    private final Deque<String> unusedNames;
    private final ServerProcessFactory factory;
    private final Links links;
    private final Map<String, ServerProcess> processes = new ConcurrentHashMap<>();
    private final Map<String, Address> addresses = new ConcurrentHashMap<>();
    private final Set<String> paused = ConcurrentHashMap.newKeySet();

    /**
     * Creates the servers of the group, without starting them.
     *
     * @param name name of the group
     * @param allNames names of all servers that it will ever have, in the order of their ids
     * @param links the links through which the servers are reached
     */
    ProcessGroup(String name, List<String> allNames, Links links, ServerProcessFactory factory) {
        this.name = name;
        this.links = links;
        this.factory = factory;
        serverNames.addAll(LiveSystem.firstServers(allNames));
        unusedNames = new ArrayDeque<>(allNames.subList(serverNames.size(), allNames.size()));
        serverNames.forEach(server -> processes.put(server, factory.create(server, this, links)));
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

    /** Starts all servers, without waiting until they are ready. */
    void start() {
        processes.values().forEach(ServerProcess::start);
    }

    /** Waits until {@code servers} are ready. Returns the error message if one has exited instead. */
    Optional<String> awaitReady(List<String> servers) {
        return servers.stream()
                .flatMap(name -> process(name).awaitReady().stream())
                .findFirst();
    }

    /** Pauses the process with SIGSTOP. */
    void pause(String name) {
        paused.add(name);
        process(name).pause();
    }

    /** Continues the process with SIGCONT. */
    void resume(String name) {
        process(name).resume();
        paused.remove(name);
    }

    /** The leader with the highest term among the running servers, if there is one. */
    Optional<String> leader() {
        List<String> runningServers = serverNames.stream()
                .filter(name -> process(name).isAlive() && !paused.contains(name) && addresses.containsKey(name))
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

    /**
     * Waits until all servers reply as members of their group, and returns their status.
     *
     * @throws NotReadyException if that takes longer than {@link LiveRun#TIMEOUT_SECONDS}
     */
    List<StatusQuery.ServerStatus> awaitAdmitted() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        List<StatusQuery.ServerStatus> servers = status();
        while (!servers.stream().allMatch(server -> server.cluster() != null)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new NotReadyException("The servers " + String.join(", ", serverNames)
                        + " have not all become members of their group within " + TIMEOUT_SECONDS + " s.");
            }
            Thread.sleep(POLL_INTERVAL_MILLIS);
            servers = status();
        }
        return servers;
    }

    /** The error message of a server that has exited without having been killed, if there is one. */
    Optional<String> unexpectedExit() {
        return serverNames().stream()
                .flatMap(name -> process(name).unexpectedExit().stream())
                .findFirst();
    }

    /** Resumes paused servers and restarts killed ones. */
    void healAll() {
        serverNames().forEach(name -> {
            if (paused.contains(name)) {
                resume(name);
            }
            process(name).start();
        });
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

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Maps;
import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.text.Text;
import io.multiraft.host.storage.DirectoryKey;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvLayers;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardLayers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Records in the {@link ClusterFile} which servers {@code ./lab cluster up} must run after a change of the members. A
 * running cluster starts a server as soon as it appears in the file.
 *
 * @param folder the folder of the cluster
 */
public record LocalMembers(Path folder) {
    private static final int MAX_PORT = 65_535;

    ClusterFile read() {
        return ClusterFile.readIfPresent(folder)
                .orElseThrow(() -> new CannotRunException(Text.format("cluster.no-cluster", folder)));
    }

    /** The servers of the group with this name that have not been removed; none if the cluster has no such group. */
    public List<Address> servers(String group) {
        return List.copyOf(read().servers(folder, group).values());
    }

    /** The config servers that have not been removed; none if the cluster is a single group. */
    public List<Address> configServers() {
        return read().configServers(folder);
    }

    /** The servers that have not been removed, by gid. A single group has the gid 1. */
    public SortedMap<Long, List<Address>> groups() {
        ClusterFile file = read();
        return new TreeMap<>(Maps.toMap(
                file.groups(folder).keySet(),
                gid -> List.copyOf(file.servers(folder, file.isSharded() ? ShardLayers.KIND + " " + gid : KvLayers.KIND)
                        .values())));
    }

    /** The servers to which clients connect. At an address of this folder, they reach only the server of its directory. */
    public Destination destination() {
        ClusterFile file = read();
        String first = file.isSharded() ? ConfigLayers.KIND : KvLayers.KIND;
        Map<Address, Path> directories = new HashMap<>();
        for (String group : file.firstServers(folder).keySet()) {
            file.servers(folder, group)
                    .forEach((id, server) ->
                            directories.put(server, folder.resolve(ClusterFile.directoryName(group, id))));
        }
        // a group that has lost its directories may run elsewhere, and is recognized by its config servers
        List<Address> servers = servers(first);
        directories.entrySet().removeIf(each -> !isUsed(each.getValue()) && !servers.contains(each.getKey()));
        RequiredCluster cluster = new RequiredCluster(
                Set.of(), server -> Optional.ofNullable(directories.get(server)).map(DirectoryKey::of));
        return new Destination(servers, file.isSharded(), cluster);
    }

    /** Whether the folder has a cluster with these config servers and the group {@code gid}, but no data of that group. */
    boolean hasLostDirectories(List<Address> configServers, long gid) {
        String group = GroupSurvey.nameOf(gid);
        return ClusterFile.readIfPresent(folder)
                .filter(file -> file.configServers(folder).stream().anyMatch(configServers::contains))
                .map(file -> file.servers(folder, group).keySet())
                .filter(ids -> !ids.isEmpty()
                        && ids.stream().noneMatch(id -> isUsed(folder.resolve(ClusterFile.directoryName(group, id)))))
                .isPresent();
    }

    /** Whether a server has ever started with this data directory. */
    static boolean isUsed(Path directory) {
        return Files.exists(directory.resolve("FORMAT"));
    }

    /** The name of the group in which the cluster runs {@code server}, or has run it. */
    public Optional<String> groupOf(Address server) {
        ClusterFile file = read();
        return file.firstServers(folder).keySet().stream()
                .filter(group -> file.allServers(folder, group).containsValue(server))
                .findFirst();
    }

    /** The server that an earlier command has added in order to replace {@code server}, unless it was removed again. */
    public Optional<Address> successorOf(Address server) {
        ClusterFile file = read();
        return Optional.ofNullable(file.successors().get(server.text()))
                .filter(successor -> !file.removed().contains(successor))
                .map(Address::new);
    }

    /** A server of {@code group} that an interrupted command has added, and that is not among {@code voters} yet. */
    public Optional<Address> unfinished(String group, List<Address> voters) {
        ClusterFile file = read();
        return file.servers(folder, group).values().stream()
                .filter(server -> file.added().containsValue(server.text()) && !voters.contains(server))
                .filter(server -> !file.successors().containsKey(server.text()))
                .findFirst();
    }

    /**
     * Lets the cluster start another server for {@code group}, and returns its address.
     *
     * @param replaced the server that the new one is going to replace
     */
    public Address add(String group, Optional<Address> replaced) {
        ClusterFile changed = update(file -> {
            int id = file.allServers(folder, group).lastKey() + 1;
            String address = LocalCluster.HOST + ":" + nextPort(file);
            Map<String, String> added = new TreeMap<>(file.added());
            added.put(ClusterFile.directoryName(group, id), address);
            Map<String, String> successors = new TreeMap<>(file.successors());
            replaced.ifPresent(server -> successors.put(server.text(), address));
            return file.withChanges(added, file.removed(), successors);
        });
        SortedMap<Integer, Address> servers = changed.allServers(folder, group);
        return servers.get(servers.lastKey());
    }

    /** Lets a sharded cluster start the servers of the new group {@code gid}, as many as its first group began with. */
    public void addGroup(long gid) {
        update(file -> {
            int size = file.groups().get(file.groups().firstKey()).size();
            ClusterFile larger = file;
            List<String> servers = new ArrayList<>();
            while (servers.size() < size) {
                servers.add(LocalCluster.HOST + ":" + nextPort(larger));
                larger = file.withGroup(gid, servers);
            }
            return larger;
        });
    }

    /** The first free port after those that the cluster has ever had. */
    private int nextPort(ClusterFile file) {
        int highest = file.firstServers(folder).keySet().stream()
                .flatMap(group -> file.allServers(folder, group).values().stream())
                .mapToInt(LocalCluster::portOf)
                .max()
                .orElseThrow();
        return IntStream.rangeClosed(highest + 1, MAX_PORT)
                .filter(LocalMembers::isFree)
                .findFirst()
                .orElseGet(() -> LocalCluster.freePorts(1).get(0));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Keeps the cluster from starting {@code server} again. The last server of a group stays, because it tells clients
     * where the group runs now.
     */
    public void remove(Address server) {
        if (groupOf(server)
                .map(this::servers)
                .filter(all -> all.contains(server) && all.size() > 1)
                .isPresent()) {
            update(file -> file.withChanges(
                    file.added(),
                    Stream.concat(file.removed().stream(), Stream.of(server.text()))
                            .distinct()
                            .toList(),
                    file.successors()));
        }
    }

    /** Other commands may change the file at the same time, and the cluster reads it at any time. */
    private ClusterFile update(UnaryOperator<ClusterFile> change) {
        synchronized (LocalMembers.class) { // the lock of a file only makes other processes wait
            return FileAccess.unchecked(() -> {
                try (FileChannel lock = FileChannel.open(
                        folder.resolve("cluster.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                    lock.lock();
                    ClusterFile changed = change.apply(read());
                    Json.writeDurably(folder.resolve(ClusterFile.FILE_NAME), changed);
                    return changed;
                }
            });
        }
    }
}

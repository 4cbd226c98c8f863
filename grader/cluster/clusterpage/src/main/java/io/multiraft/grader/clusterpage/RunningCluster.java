// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.cluster.ServerCode;
import io.multiraft.grader.text.Text;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The servers of {@code ./lab cluster up} while they run. They can be crashed and restarted, and groups added. */
public final class RunningCluster {
    private final LocalCluster cluster;
    private final LocalMembers members;
    private final ServerCode code;
    private final ForegroundServers servers;
    private final Routes routes;

    /** Takes over {@code servers}, which run {@code code} and have been started. */
    public RunningCluster(LocalCluster cluster, ServerCode code, ForegroundServers servers, Routes routes) {
        this.cluster = cluster;
        this.members = new LocalMembers(cluster.folder());
        this.code = code;
        this.servers = servers;
        this.routes = routes;
    }

    Path folder() {
        return cluster.folder();
    }

    boolean isSharded() {
        return cluster.isSharded();
    }

    /**
     * The present servers of all groups.
     *
     * @param configServers none if the cluster is a single group
     * @param buckets the number of buckets
     */
    record Layout(List<Address> configServers, SortedMap<Long, List<Address>> groups, int buckets) {
        boolean isSharded() {
            return !configServers.isEmpty();
        }

        /** The gid after all that this cluster or the {@code latest} configuration has. */
        long nextGid(Optional<Config> latest) {
            return 1
                    + latest.stream()
                            .flatMap(config -> config.groups().keySet().stream())
                            .reduce(groups.lastKey(), Math::max);
        }

        /** The servers of the group to which {@code server} belongs; none if it has been removed. */
        List<Address> groupOf(Address server) {
            return Stream.concat(Stream.of(configServers), groups.values().stream())
                    .filter(group -> group.contains(server))
                    .findFirst()
                    .orElse(List.of());
        }
    }

    /** Reads the layout anew, because {@code ./lab group} may have changed it. */
    Layout layout() {
        return new Layout(members.configServers(), members.groups(), cluster.buckets());
    }

    LocalMembers members() {
        return members;
    }

    ForegroundServers servers() {
        return servers;
    }

    Destination destination() {
        return members.destination();
    }

    synchronized void crash(Address server) {
        servers.crash(server);
    }

    /**
     * Starts {@code server} with its data. Returns false if it already runs.
     *
     * @throws CannotRunException if it does not start
     */
    synchronized boolean restart(Address server) {
        if (servers.running(server).isPresent()) {
            return false;
        }
        cluster.restart(server, code, servers, routes);
        requireRunning(server);
        return true;
    }

    /**
     * Starts the servers of a new group, which does not join yet. From now on, they belong to the cluster's folder.
     *
     * @return false, without any effect, unless {@code gid} is {@linkplain Layout#nextGid the next one}
     * @throws CannotRunException if a server does not start
     */
    synchronized boolean addGroup(long gid, Optional<Config> latest) {
        if (gid != layout().nextGid(latest)) {
            return false;
        }
        members.addGroup(gid);
        servers.runRepeatedTask(); // starts the servers that are new in the cluster's file
        members.groups().get(gid).forEach(this::requireRunning);
        return true;
    }

    private void requireRunning(Address server) {
        if (servers.running(server).isEmpty()) {
            throw new CannotRunException(
                    servers.failureOf(server).orElseGet(() -> Text.format("clusterpage.not-started", server)));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.load.Implementations;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;

/** The servers of {@code ./lab cluster up} while they run. They can be crashed and restarted, and groups added. */
public final class RunningCluster {
    private final Implementations code;
    private final ForegroundServers servers;
    private final Routes routes;
    private volatile LocalCluster layout;

    /** Takes over {@code servers}, which run {@code code} and have been started. */
    public RunningCluster(LocalCluster layout, Implementations code, ForegroundServers servers, Routes routes) {
        this.layout = layout;
        this.code = code;
        this.servers = servers;
        this.routes = routes;
    }

    LocalCluster layout() {
        return layout;
    }

    ForegroundServers servers() {
        return servers;
    }

    Destination destination() {
        return layout.isSharded()
                ? new Destination.Sharded(layout.configServers())
                : new Destination.SingleGroup(
                        layout.groups().get(layout.groups().firstKey()));
    }

    synchronized void crash(Address server) {
        servers.crash(server);
    }

    /**
     * Starts {@code server} with its data, unless it runs.
     *
     * @throws CannotRunException if it does not start
     */
    synchronized void restart(Address server) {
        if (servers.running(server).isEmpty()) {
            layout.openServer(server, code, servers, routes);
            start(List.of(server));
        }
    }

    /**
     * Starts the servers of a new group, which does not join yet. From now on, they belong to the cluster's folder.
     *
     * @param usedGid the highest gid that the configuration knows
     * @return the gid of the group
     * @throws CannotRunException if a server does not start
     */
    synchronized long addGroup(long usedGid) {
        long gid = Math.max(usedGid, layout.groups().lastKey()) + 1;
        LocalCluster larger = layout.withGroup(gid);
        List<Address> members = larger.groups().get(gid);
        members.forEach(member -> larger.openServer(member, code, servers, routes));
        larger.save();
        layout = larger;
        start(members);
        return gid;
    }

    private void start(List<Address> opened) {
        servers.start();
        Optional<String> failure = opened.stream()
                .flatMap(server -> servers.failureOf(server).stream())
                .findFirst();
        if (failure.isPresent()) {
            throw new CannotRunException(failure.get());
        }
    }
}

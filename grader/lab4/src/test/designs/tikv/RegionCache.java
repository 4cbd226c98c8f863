// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.node.Address;
import io.multiraft.service.ServerRotation;
import io.multiraft.shard.Key2BucketID;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the client believes about the owners of regions and their leaders. */
final class RegionCache {
    /** Where one attempt goes. */
    record Route(long version, long gid, Address server) {}

    private final ConfigClient configClient;
    private final Runnable onUpdate;
    private final Map<Long, Address> leaders = new HashMap<>();
    private final ServerRotation rotation = new ServerRotation();
    private Config config;
    private boolean loading;

    RegionCache(ConfigClient configClient, Runnable onUpdate) {
        this.configClient = configClient;
        this.onUpdate = onUpdate;
    }

    Optional<Route> locate(ByteString key) {
        if (config == null) {
            return Optional.empty();
        }
        long gid = config.buckets().get(regionOf(key));
        List<Address> servers = serversOf(gid);
        if (gid == Config.UNASSIGNED || servers.isEmpty()) {
            return Optional.empty();
        }
        Address leader = leaders.getOrDefault(gid, servers.get(0));
        return Optional.of(new Route(config.version(), gid, servers.contains(leader) ? leader : servers.get(0)));
    }

    String describeMiss(ByteString key) {
        return config == null ? "no configuration is known" : "bucket " + regionOf(key) + " has no group";
    }

    /** Asks for the latest configuration in the background. The cached one stays in use meanwhile. */
    void reload() {
        if (loading) {
            return;
        }
        loading = true;
        configClient.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
            loading = false;
            if (result instanceof ConfigResult.Found found
                    && (config == null || found.config().version() > config.version())) {
                config = found.config();
                onUpdate.run();
            }
        });
    }

    void onSuccess(Route route) {
        leaders.put(route.gid(), route.server());
    }

    void onSendFailure(Route route) {
        List<Address> servers = serversOf(route.gid());
        if (!servers.isEmpty()) {
            leaders.put(route.gid(), rotation.next(servers, route.server()));
        }
    }

    /** Returns whether the hint names another server of the group. */
    boolean switchLeader(Route route, String hint) {
        for (Address server : serversOf(route.gid())) {
            if (server.text().equals(hint) && !server.equals(route.server())) {
                leaders.put(route.gid(), server);
                return true;
            }
        }
        return false;
    }

    private int regionOf(ByteString key) {
        return Key2BucketID.of(key, config.buckets().size());
    }

    private List<Address> serversOf(long gid) {
        return config.groups().getOrDefault(gid, List.of());
    }
}

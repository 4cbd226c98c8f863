// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.host.membership.ConfigLink;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Hides a lost group from the group that has taken over its gid. The new group adopts all configurations from the first
 * one on. It would otherwise serve the lost group's buckets without their data, or wait for copies that were deleted long
 * ago. With this client, it sees those buckets as unassigned, and itself as a group that joins for the first time.
 */
record MaskingConfigClient(ConfigClient client, long gid, ConfigLink link) implements ConfigClient {
    @Override
    public void start(NodeContext context, Services services) {
        client.start(context, services);
    }

    @Override
    public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
        client.execute(command, result -> onResult.accept(mask(result)));
    }

    private ConfigResult mask(ConfigResult result) {
        if (!(result instanceof ConfigResult.Found found) || found.config().version() >= link.firstVersion()) {
            return result;
        }
        Config config = found.config();
        SortedMap<Long, List<Address>> groups = new TreeMap<>(config.groups());
        groups.remove(gid);
        List<Long> owners = new ArrayList<>(config.buckets());
        Collections.replaceAll(owners, gid, Config.UNASSIGNED);
        return new ConfigResult.Found(new Config(config.version(), owners, groups));
    }
}

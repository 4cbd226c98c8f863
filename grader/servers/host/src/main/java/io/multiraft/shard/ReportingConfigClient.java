// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.host.membership.ConfigLink;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.util.function.Consumer;

/**
 * Tells the host of a real shard server whether the config servers reply, and whether the group has joined. A query for a
 * configuration with the group fails while the group {@linkplain ConfigLink#awaitsRegistration awaits its registration}.
 */
record ReportingConfigClient(ConfigClient client, long gid, ConfigLink link) implements ConfigClient {

    @Override
    public void start(NodeContext context, Services services) {
        client.start(context, services);
    }

    @Override
    public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
        client.execute(command, result -> {
            if (result instanceof ConfigResult.GaveUp gaveUp) {
                link.recordFailure(gaveUp.reason());
            } else if (result instanceof ConfigResult.Found found
                    && found.config().groups().containsKey(gid)) {
                link.recordResult(true);
                link.recordListedAddresses(found.config().groups().get(gid));
                if (link.awaitsRegistration()) {
                    onResult.accept(new ConfigResult.GaveUp("the config servers have not registered this group yet"));
                    return;
                }
            } else {
                link.recordResult(false);
            }
            onResult.accept(result);
        });
    }
}

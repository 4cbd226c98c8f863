// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.group.GroupCommands;

/** The leader's periodic action that fetches and proposes the next configuration. */
final class ConfigAction implements Runnable {
    private final ShardKV server;
    private final ReplicatedService service;
    private final ConfigClient configClient;
    private boolean busy;

    ConfigAction(ShardKV server, ReplicatedService service, ConfigClient configClient) {
        this.server = server;
        this.service = service;
        this.configClient = configClient;
    }

    @Override
    public void run() {
        long next = server.configVersion() + 1;
        if (!busy && server.canAdopt(next)) {
            busy = true;
            configClient.execute(ConfigCommands.query(next), this::onResult);
        }
    }

    private void onResult(ConfigResult result) {
        if (result instanceof ConfigResult.Found found
                && server.isLeader()
                && server.canAdopt(found.config().version())) {
            service.proposeInternal(GroupCommands.adoptConfig(found.config()), outcome -> busy = false);
        } else {
            busy = false;
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;

/** Fetches the next configuration on the leader, and proposes it as soon as the group can adopt it. */
final class PlacementWorker {
    private final ConfigClient configClient;
    private final RaftRouter router;
    private final StoreMeta meta;
    private final Runnable onAdopted;
    private Config fetched;
    private boolean querying;
    private boolean proposing;

    PlacementWorker(ConfigClient configClient, RaftRouter router, StoreMeta meta, Runnable onAdopted) {
        this.configClient = configClient;
        this.router = router;
        this.meta = meta;
        this.onAdopted = onAdopted;
    }

    void poll() {
        if (querying || proposing || !router.isLeader()) {
            return;
        }
        querying = true;
        configClient.execute(ConfigCommands.query(meta.version() + 1), result -> {
            querying = false;
            if (result instanceof ConfigResult.Found found) {
                fetched = found.config();
                proposeIfReady();
            }
        });
    }

    void proposeIfReady() {
        if (fetched == null || proposing || !router.isLeader() || !meta.canAdopt(fetched)) {
            return;
        }
        Config next = fetched;
        fetched = null;
        proposing = true;
        router.sendAdmin(new RaftCommand.ChangeConfig(next), outcome -> {
            proposing = false;
            if (meta.version() >= next.version()) {
                onAdopted.run();
                poll();
            }
        });
    }
}

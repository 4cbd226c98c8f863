// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigResult;
import io.multiraft.node.Address;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Proposes the next configuration whenever no shard is missing. While one is missing, it reads the later versions for
 * their addresses only: the group with the outbox may have joined again with other servers, and even have left again.
 */
final class ConfigWatcher {
    private record Listing(long version, List<Address> servers) {}

    private final Ledger ledger;
    private final ReplicatedService log;
    private final ConfigClient controller;
    private final Map<Long, Listing> listings = new TreeMap<>();
    private long highestRead;
    private boolean isBusy;

    ConfigWatcher(Ledger ledger, ReplicatedService log, ConfigClient controller) {
        this.ledger = ledger;
        this.log = log;
        this.controller = controller;
    }

    List<Address> serversOf(long gid) {
        Listing listing = listings.get(gid);
        return listing != null && listing.version() > ledger.version() ? listing.servers() : ledger.serversOf(gid);
    }

    /** Runs {@code onProgress} after a new version has been read or adopted. */
    void poll(Runnable onProgress) {
        if (isBusy) {
            return;
        }
        isBusy = true;
        long last = ledger.isComplete() ? ledger.version() : Math.max(highestRead, ledger.version());
        controller.execute(ConfigCommands.query(last + 1), result -> {
            isBusy = false;
            if (result instanceof ConfigResult.Found found) {
                handle(found.config(), onProgress);
            }
        });
    }

    private void handle(Config config, Runnable onProgress) {
        boolean isNew = config.version() > highestRead;
        if (isNew) {
            highestRead = config.version();
            config.groups().forEach((gid, servers) -> listings.put(gid, new Listing(config.version(), servers)));
        }
        if (ledger.isComplete() && config.version() == ledger.version() + 1) {
            isBusy = true;
            log.proposeInternal(
                    Action.Verb.ADVANCE.with(ConfigEncoding.encode(config).toByteString()), outcome -> {
                        isBusy = false;
                        if (outcome instanceof Outcome.Replied) {
                            onProgress.run();
                        }
                    });
        } else if (isNew) {
            onProgress.run();
        }
    }
}

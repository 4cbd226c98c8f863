// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigResult;
import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Fetches the configurations in order, and proposes each as soon as the group can adopt it. It reads ahead while the
 * group waits for a bucket, because a later version may have new addresses for a receiver.
 */
final class ConfigFeed {
    private final GroupMachine machine;
    private final ReplicatedService service;
    private final ConfigClient client;
    private final NavigableMap<Long, Config> ahead = new TreeMap<>();
    private boolean isFetching;
    private boolean isProposing;

    ConfigFeed(GroupMachine machine, ReplicatedService service, ConfigClient client) {
        this.machine = machine;
        this.service = service;
        this.client = client;
    }

    List<Address> newestServersOf(long receiver) {
        for (Config config :
                ahead.tailMap(machine.version(), false).descendingMap().values()) {
            if (config.groups().containsKey(receiver)) {
                return config.groups().get(receiver);
            }
        }
        return machine.serversOf(receiver);
    }

    void advance() {
        if (service.status().role() == Role.LEADER) {
            ahead.headMap(machine.version(), true).clear();
            fetch();
            propose();
        }
    }

    private void fetch() {
        if (isFetching) {
            return;
        }
        isFetching = true;
        long known = ahead.isEmpty() ? machine.version() : ahead.lastKey();
        client.execute(ConfigCommands.query(known + 1), result -> {
            isFetching = false;
            if (result instanceof ConfigResult.Found found) {
                ahead.put(found.config().version(), found.config());
                advance();
            }
        });
    }

    private void propose() {
        Config next = ahead.get(machine.version() + 1);
        if (isProposing || next == null || !machine.canMoveTo(next)) {
            return;
        }
        isProposing = true;
        service.proposeInternal(Op.encode(Op.Type.RECONFIGURE, ConfigEncoding.encode(next)), outcome -> {
            isProposing = false;
            if (outcome instanceof Outcome.Replied) {
                propose();
            }
        });
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.node.Address;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The speed and the network of the nodes in this process, as the user of the page has set them. Thread-safe. */
final class Conditions {
    /** How many times slower than real time the nodes can run. */
    static final List<Integer> SLOWDOWNS = List.of(1, 5, 20);

    private final Set<Address> cutOff = ConcurrentHashMap.newKeySet();
    private volatile int slowdown = 1;

    /** One of {@link #SLOWDOWNS}. */
    int slowdown() {
        return slowdown;
    }

    void setSlowdown(int factor) {
        slowdown = factor;
    }

    /** Whether {@code server} exchanges no messages with other servers. Clients still reach it. */
    boolean isCutOff(Address server) {
        return !cutOff.isEmpty() && cutOff.contains(server);
    }

    void cutOff(Address server) {
        cutOff.add(server);
    }

    void reconnect(Address server) {
        cutOff.remove(server);
    }
}

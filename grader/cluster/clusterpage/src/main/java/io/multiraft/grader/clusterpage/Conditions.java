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
    private long realNanosAtChange = System.nanoTime();
    private long slowedNanosAtChange;

    /** One of {@link #SLOWDOWNS}. */
    int slowdown() {
        return slowdown;
    }

    synchronized void setSlowdown(int factor) {
        slowedNanosAtChange = slowedNanos();
        realNanosAtChange = System.nanoTime();
        slowdown = factor;
    }

    /** The time on a clock that has always been as slow as the nodes. */
    synchronized long slowedNanos() {
        return slowedNanosAtChange + (System.nanoTime() - realNanosAtChange) / slowdown;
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

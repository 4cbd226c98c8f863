// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

/** A timeout that counts ticks, as in TigerBeetle. */
final class Timeout {
    private long after;
    private long ticks;
    private boolean ticking;

    void start(long afterTicks) {
        after = afterTicks;
        ticks = 0;
        ticking = true;
    }

    void stop() {
        ticking = false;
    }

    boolean ticking() {
        return ticking;
    }

    /** Counts a tick; true if the timeout has fired, which also stops it. */
    boolean tick() {
        if (!ticking || ++ticks < after) {
            return false;
        }
        ticking = false;
        return true;
    }
}

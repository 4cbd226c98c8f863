// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import java.util.HashMap;
import java.util.Map;

/**
 * The faults that affect one direction of a link at present. Several faults may overlap; data passes when none of them
 * blocks it. Thread-safe.
 */
final class LinkFaults {
    /** The delay of a fault that holds all data back. */
    static final long UNTIL_HEALED = Long.MAX_VALUE;

    private final Map<Object, Long> delayMillisByFault = new HashMap<>();

    /** Delays all data by at least {@code millis}, until {@code fault} is healed. */
    synchronized void delay(Object fault, long millis) {
        delayMillisByFault.put(fault, millis);
    }

    /** Removes {@code fault}. */
    synchronized void heal(Object fault) {
        delayMillisByFault.remove(fault);
        notifyAll();
    }

    /** Removes all faults. */
    synchronized void healAll() {
        delayMillisByFault.clear();
        notifyAll();
    }

    /** Waits until the next data may pass. */
    void awaitPassage() throws InterruptedException {
        long millis = delayMillis();
        if (millis > 0 && millis != UNTIL_HEALED) {
            Thread.sleep(millis);
        }
        awaitUnblocked();
    }

    private synchronized void awaitUnblocked() throws InterruptedException {
        while (delayMillis() == UNTIL_HEALED) {
            wait();
        }
    }

    private synchronized long delayMillis() {
        return delayMillisByFault.values().stream()
                .mapToLong(each -> each)
                .max()
                .orElse(0);
    }
}

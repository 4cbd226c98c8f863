// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The faults that affect one direction of a link at present. Several faults may overlap; data passes when none of them
 * blocks it. Thread-safe.
 */
final class LinkFaults {
    private final Set<Object> blockingFaults = new HashSet<>();
    private final Map<Object, Long> delayMillisByFault = new HashMap<>();

    /** Holds all data back until {@code fault} is healed. */
    synchronized void block(Object fault) {
        blockingFaults.add(fault);
    }

    /** Delays all data by at least {@code millis}, until {@code fault} is healed. */
    synchronized void delay(Object fault, long millis) {
        delayMillisByFault.put(fault, millis);
    }

    /** Removes {@code fault}. */
    synchronized void heal(Object fault) {
        blockingFaults.remove(fault);
        delayMillisByFault.remove(fault);
        notifyAll();
    }

    /** Removes all faults. */
    synchronized void healAll() {
        blockingFaults.clear();
        delayMillisByFault.clear();
        notifyAll();
    }

    /** Waits until the next data may pass. */
    void awaitPassage() throws InterruptedException {
        long millis = delayMillis();
        if (millis > 0) {
            Thread.sleep(millis);
        }
        awaitUnblocked();
    }

    private synchronized void awaitUnblocked() throws InterruptedException {
        while (!blockingFaults.isEmpty()) {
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

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Slows down one background task, so that it does not compete with {@link DurableStorage#commit} for the processors and
 * the disk. The event loop turns the throttle off when the result of the task will soon be needed.
 */
final class Throttle {
    private volatile Duration pause;

    Throttle(Duration pause) {
        this.pause = pause;
    }

    static Throttle off() {
        return new Throttle(Duration.ZERO);
    }

    /** The task calls this method between two pieces of its work. */
    void pause() {
        LockSupport.parkNanos(pause.toNanos());
    }

    boolean isOn() {
        return !pause.isZero();
    }

    void turnOff() {
        pause = Duration.ZERO;
    }
}

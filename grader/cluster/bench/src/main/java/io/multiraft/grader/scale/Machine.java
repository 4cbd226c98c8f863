// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** A simulated computer. All nodes on it share its processor, its disk and its network link. */
record Machine(Costs costs, Device processor, Device disk, Device link) {
    /** The devices of a machine. */
    enum Part {
        PROCESSOR,
        DISK,
        LINK;

        @JsonValue
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Machine(Costs costs, VirtualTime time) {
        this(costs, new Device(time), new Device(time), new Device(time));
    }

    Device device(Part part) {
        return switch (part) {
            case PROCESSOR -> processor;
            case DISK -> disk;
            case LINK -> link;
        };
    }

    /** Writes and syncs this many bytes. */
    void sync(long bytes, Runnable onDone) {
        disk.submit(() -> costs.syncMicros() + micros(bytes, costs.diskBytesPerSecond()), onDone);
    }

    /** Sends a frame of this size; {@code onSent} is called when its last byte has left the machine. */
    void send(long bytes, Runnable onSent) {
        processor.submit(
                costs::frameMicros, () -> link.submit(() -> micros(bytes, costs.linkBytesPerSecond()), onSent));
    }

    private static long micros(long bytes, long bytesPerSecond) {
        return Math.round(1e6 * bytes / bytesPerSecond);
    }
}

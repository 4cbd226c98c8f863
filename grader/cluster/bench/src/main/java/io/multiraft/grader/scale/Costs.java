// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

/**
 * How long the parts of a simulated machine need for their work. {@code docs/scaling.md} derives the defaults.
 *
 * @param frameMicros processor time to send or receive a frame, which has all messages of a batch for one node
 * @param eventMicros processor time to handle a request, a reply or a timer
 * @param recordMicros processor time to write or delete a record
 * @param syncMicros time of a disk sync, in addition to the time for its bytes
 * @param linkBytesPerSecond rate at which a machine sends
 * @param latencyMicros time from the end of sending until the arrival
 */
public record Costs(
        int frameMicros,
        int eventMicros,
        int recordMicros,
        int syncMicros,
        long diskBytesPerSecond,
        long linkBytesPerSecond,
        int latencyMicros) {

    static final Costs DEFAULT = new Costs(30, 8, 4, 130, 100_000_000, 125_000_000, 200);

    Costs withDiskRate(long bytesPerSecond) {
        return new Costs(
                frameMicros, eventMicros, recordMicros, syncMicros, bytesPerSecond, linkBytesPerSecond, latencyMicros);
    }

    /** A machine that is never the limit. An event still takes time, so that a loop of timers cannot stop the clock. */
    Costs negligible() {
        return new Costs(0, 1, 0, 0, Long.MAX_VALUE, Long.MAX_VALUE, latencyMicros);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

/**
 * An event in the simulator's queue. Events are ordered by time, then by rank, then by sequence number. Disk events
 * have the lower rank, so that they precede all other events of the same time.
 *
 * @param message the message that arrives; null for other events
 */
record SimEvent(long time, int rank, long sequence, Runnable action, Message message) implements Comparable<SimEvent> {
    static final int DISK = 0;
    static final int OTHER = 1;

    @Override
    public int compareTo(SimEvent other) {
        int byTime = Long.compare(time, other.time);
        if (byTime != 0) {
            return byTime;
        }
        int byRank = Integer.compare(rank, other.rank);
        return byRank != 0 ? byRank : Long.compare(sequence, other.sequence);
    }
}

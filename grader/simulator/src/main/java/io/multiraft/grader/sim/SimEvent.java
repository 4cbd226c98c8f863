// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.node.port.NodeEffect;
import java.util.List;

/**
 * An event in the simulator's queue. Events are ordered by time, then by rank, then by sequence number. Disk events
 * have the lower rank, so that they precede all other events of the same time.
 */
abstract sealed class SimEvent implements Comparable<SimEvent> {
    private final long time;
    private final int rank;
    private final long sequence;

    private SimEvent(long time, int rank, long sequence) {
        this.time = time;
        this.rank = rank;
        this.sequence = sequence;
    }

    long time() {
        return time;
    }

    @Override
    public int compareTo(SimEvent other) {
        int byTime = Long.compare(time, other.time);
        if (byTime != 0) {
            return byTime;
        }
        int byRank = Integer.compare(rank, other.rank);
        return byRank != 0 ? byRank : Long.compare(sequence, other.sequence);
    }

    /** A disk sync completes, and the effects that waited for it are released. */
    static final class SyncCompletion extends SimEvent {
        final SimNode node;
        final int incarnation;
        final List<NodeEffect> effects;

        SyncCompletion(long time, long sequence, SimNode node, List<NodeEffect> effects) {
            super(time, 0, sequence);
            this.node = node;
            this.incarnation = node.incarnation();
            this.effects = effects;
        }
    }

    /** Relaxed writes reach the disk, unless a sync has already made them durable. */
    static final class Flush extends SimEvent {
        final SimNode node;
        final int incarnation;

        Flush(long time, long sequence, SimNode node) {
            super(time, 0, sequence);
            this.node = node;
            this.incarnation = node.incarnation();
        }
    }

    static final class Delivery extends SimEvent {
        final Message message;
        final SimNetwork.LinkState link;

        Delivery(long time, long sequence, Message message, SimNetwork.LinkState link) {
            super(time, 1, sequence);
            this.message = message;
            this.link = link;
        }
    }

    static final class Timer extends SimEvent {
        final SimNode node;
        final int incarnation;
        final String name;

        Timer(long time, long sequence, SimNode node, String name) {
            super(time, 1, sequence);
            this.node = node;
            this.incarnation = node.incarnation();
            this.name = name;
        }
    }

    /** An action of the run itself, such as a fault or a step of a test. */
    static final class Control extends SimEvent {
        final Runnable action;

        Control(long time, long sequence, Runnable action) {
            super(time, 1, sequence);
            this.action = action;
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import java.util.Optional;

/**
 * What a leader knows about one follower: nextIndex and matchIndex of Figure 2, and whether the leader must wait for a
 * reply before it sends more entries.
 */
final class Progress {
    // region 1B
    /** How the leader sends entries to the follower. */
    private enum State {
        /**
         * The leader does not know yet whether the logs match before {@code nextIndex}. It sends one request with
         * entries at a time, and {@code nextIndex} does not change until the follower replies.
         */
        PROBE,

        /**
         * The logs match, so the leader does not wait for a reply to each request. Invariant:
         * {@code nextIndex = max(matchIndex, inflights.lastIndex()) + 1}.
         */
        REPLICATE,

        /** The follower needs compacted entries. Invariant: {@code snapshotSender} is present. */
        SNAPSHOT // 1D
    }
    // endregion

    private final Address peer;

    /** Index of the highest entry known to be replicated on the follower. It never decreases within a term. */
    private long matchIndex;

    /** Index of the next entry to send; {@code matchIndex < nextIndex <= log.lastIndex() + 1}. */
    private long nextIndex;

    // region 1B
    private State state = State.PROBE;
    private final Inflights inflights = new Inflights();
    // endregion

    private Optional<SnapshotSender> snapshotSender = Optional.empty();

    // region 1G
    private boolean removed;
    // endregion

    /** The state after an election; {@code lastIndex} is the index of the last entry in the leader's log. */
    Progress(Address peer, long lastIndex) {
        this.peer = peer;
        this.nextIndex = lastIndex + 1;
    }

    /** The follower's address. */
    Address peer() {
        return peer;
    }

    /** Index of the highest entry known to be replicated on the follower; 0 after an election. */
    long matchIndex() {
        return matchIndex;
    }

    /** Index of the next entry to send. */
    long nextIndex() {
        return nextIndex;
    }

    /** Whether the leader must wait for a reply before it sends more entries. */
    boolean isPaused() {
        // region 1B: decide whether to wait for a reply before sending more entries
        return switch (state) {
            case PROBE -> !inflights.isEmpty();
            case REPLICATE -> inflights.isFull();
            case SNAPSHOT -> true; // 1D
        };
        // endregion
    }

    /** Records that a request with {@code count} entries is being sent, the first of them at {@code nextIndex}. */
    void recordSent(int count) {
        // region 1B: record that a request with entries is being sent
        inflights.add(nextIndex + count - 1);
        if (state == State.REPLICATE) {
            nextIndex += count;
        }
        // endregion
    }

    /** Records that the follower's log matches the leader's log up to and including {@code index}. */
    void recordMatch(long index) {
        // region 1B: advance matchIndex and nextIndex
        matchIndex = Math.max(matchIndex, index);
        inflights.removeUpTo(matchIndex);
        nextIndex = Math.max(matchIndex, inflights.lastIndex()) + 1;
        if (state == State.PROBE) {
            state = State.REPLICATE;
        }
        // endregion
    }

    /**
     * Decreases {@code nextIndex} after the follower has rejected an AppendEntries, unless the rejection is stale.
     *
     * @param prevLogIndex prevLogIndex of the rejected request
     * @param retryIndex the proposed nextIndex. It is adjusted so that {@code matchIndex < nextIndex <= prevLogIndex}.
     */
    void recordRejection(long prevLogIndex, long retryIndex) {
        // region 1B: decrease nextIndex unless the rejection is stale
        boolean stale = prevLogIndex <= matchIndex
                || switch (state) {
                    case PROBE -> prevLogIndex != nextIndex - 1;
                    case REPLICATE -> false;
                    case SNAPSHOT -> true; // 1D
                };
        if (!stale) {
            state = State.PROBE;
            inflights.clear();
            nextIndex = Math.max(matchIndex + 1, Math.min(retryIndex, prevLogIndex));
        }
        // endregion
    }

    /** The snapshot that is being sent to the follower, if there is one. */
    Optional<SnapshotSender> snapshotSender() {
        return snapshotSender;
    }

    /** Records that a snapshot is being sent to the follower; returns {@code sender}. */
    SnapshotSender beginSnapshot(SnapshotSender sender) {
        // region 1D: record which snapshot is being sent
        state = State.SNAPSHOT;
        inflights.clear();
        snapshotSender = Optional.of(sender);
        return sender;
        // endregion
    }

    /** Closes the snapshot, if one is being sent. Called when it is no longer needed, or when the leader steps down. */
    void endSnapshot() {
        // region 1D (empty in the skeleton)
        if (state == State.SNAPSHOT) {
            state = State.PROBE;
            snapshotSender.ifPresent(SnapshotSender::close);
            snapshotSender = Optional.empty();
        }
        // endregion
    }

    // region 1G
    /** Records that the follower has left the group. If it joins again, it gets a new object. */
    void remove() {
        removed = true;
        endSnapshot();
    }
    // endregion

    /** Whether the follower has left the group, so that its late replies must be ignored (optional step 1G). */
    boolean isRemoved() {
        // region 1G (in the skeleton: return false;)
        return removed;
        // endregion
    }
}

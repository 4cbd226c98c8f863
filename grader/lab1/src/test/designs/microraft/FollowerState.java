// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;

/**
 * The leader's view of one follower. A request that needs an answer starts a backoff, during which the follower gets
 * only heartbeats. The answer ends the backoff. Without an answer, the request is repeated after a growing number of
 * rounds, but only if the follower has shown since that it is reachable.
 */
final class FollowerState {
    private static final int MIN_BACKOFF_ROUNDS = 2;
    private static final int MAX_BACKOFF_ROUNDS = 16;

    private final Address address;
    private long matchIndex;
    private long nextIndex;
    private long highestForwardHint;
    private long responseMicros;

    private long sequenceNumber;
    private long answeredSequenceNumber;
    private long backoffSequenceNumber;
    private long awaitedIndex;
    private int backoffRounds;
    private int nextBackoffRounds = MIN_BACKOFF_ROUNDS;

    private SnapshotTransfer transfer;

    FollowerState(Address address, long nextIndex, long nowMicros) {
        this.address = address;
        this.nextIndex = nextIndex;
        this.responseMicros = nowMicros;
    }

    Address address() {
        return address;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    void nextIndex(long index) {
        nextIndex = index;
    }

    /** Whether the leader has yet to learn that the logs match just before the next index. */
    boolean isProbing() {
        return matchIndex < nextIndex - 1;
    }

    /** Records that the follower has the log up to {@code index}, and returns whether this is news. */
    boolean confirm(long index) {
        if (index <= matchIndex) {
            return false;
        }
        matchIndex = index;
        nextIndex = Math.max(nextIndex, index + 1);
        return true;
    }

    /** Accepts each hint that points forward only once, so that the search for the matching index terminates. */
    boolean acceptForwardHint(long index) {
        if (index <= nextIndex || index <= highestForwardHint) {
            return false;
        }
        highestForwardHint = index;
        nextIndex = index;
        return true;
    }

    long nextSequenceNumber() {
        return ++sequenceNumber;
    }

    void responseReceived(long requestSequenceNumber, long nowMicros) {
        answeredSequenceNumber = Math.max(answeredSequenceNumber, requestSequenceNumber);
        responseMicros = nowMicros;
    }

    long responseMicros() {
        return responseMicros;
    }

    boolean isBackoffSet() {
        return backoffRounds > 0;
    }

    /** Starts a backoff for the latest request, whose success would confirm the log up to {@code index}. */
    void setBackoff(long index) {
        awaitedIndex = index;
        backoffSequenceNumber = sequenceNumber;
        backoffRounds = nextBackoffRounds;
        nextBackoffRounds = Math.min(2 * nextBackoffRounds, MAX_BACKOFF_ROUNDS);
    }

    boolean isAwaitedIndexConfirmed() {
        return matchIndex >= awaitedIndex;
    }

    /** Returns whether the backoff has ended. The last round is repeated while the follower is silent. */
    boolean completeBackoffRound() {
        if (backoffRounds > 1 || answeredSequenceNumber >= backoffSequenceNumber) {
            backoffRounds--;
        }
        return backoffRounds == 0;
    }

    void resetBackoff() {
        backoffRounds = 0;
        nextBackoffRounds = MIN_BACKOFF_ROUNDS;
    }

    /** The running transfer of a snapshot, or null. */
    SnapshotTransfer transfer() {
        return transfer;
    }

    void startTransfer(SnapshotTransfer newTransfer) {
        transfer = newTransfer;
    }

    void closeTransfer() {
        if (transfer != null) {
            transfer.close();
            transfer = null;
        }
    }

    /** Ends the transfer, and its backoff, if the follower has that snapshot or can continue from the log. */
    void closeTransferIfObsolete(long logSnapshotIndex) {
        if (transfer != null && (matchIndex >= transfer.index() || nextIndex > logSnapshotIndex)) {
            closeTransfer();
            resetBackoff();
        }
    }
}

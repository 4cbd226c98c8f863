// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.ReadIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The reads that wait until the leader has confirmed its leadership (Raft dissertation, section 6.4).
 *
 * <p>Leadership is confirmed in rounds. A round covers all reads that are waiting when it begins. Its read index is the
 * commitIndex at that time. A follower confirms a round by replying to an AppendEntries that was sent after the round
 * began. The round is complete when a majority, including the leader, has confirmed it. Reads that arrive during a
 * round wait for the next one.
 */
final class PendingReads {
    // region 2D
    /** Reads that wait for the next round. */
    private List<Consumer<ReadIndex>> waiting = new ArrayList<>();

    /** Reads of the current round; empty if none is in progress. */
    private List<Consumer<ReadIndex>> currentRound = List.of();

    /** The result for the reads of the current round. */
    private long readIndex;

    /** Number of the latest round; 0 before the first one. */
    private long round;

    /** For each follower: the highest round confirmed by a reply. */
    private final Map<Address, Long> confirmedRounds = new TreeMap<>();
    // endregion

    /** The followers that count for a majority. Without optional step 1G, all followers and the leader count. */
    private List<Address> voters;

    private boolean leaderVotes = true;

    /** The state after an election; {@code peers} are the other servers of the group. */
    PendingReads(List<Address> peers) {
        voters = peers;
        // region 2D (empty in the skeleton)
        peers.forEach(peer -> confirmedRounds.put(peer, 0L));
        // endregion
    }

    /** Number of the latest round. If an AppendEntries is sent now, the reply to it confirms this round. */
    long round() {
        // region 2D (in the skeleton: return 0;)
        return round;
        // endregion
    }

    /**
     * Handles a reply from {@code peer} to an AppendEntries, in the leader's term. The reply confirms all rounds up to
     * {@code requestRound}.
     *
     * @param requestRound {@link #round} when the request was sent
     */
    void confirm(Address peer, long requestRound) {
        // region 2D (empty in the skeleton)
        // a reply to an earlier request does not prove that this server still led when later reads arrived
        confirmedRounds.merge(peer, requestRound, Math::max);
        completeRoundIfConfirmed();
        // endregion
    }

    // region 2D
    /** Adds a read, which waits for the next round. */
    void add(Consumer<ReadIndex> onResult) {
        waiting.add(onResult);
    }

    /**
     * Begins a round for the waiting reads, unless there are none or a round is in progress.
     *
     * @param commitIndex the leader's commitIndex; the leader must have committed an entry of its current term
     * @return whether a round has begun; if so, the caller must send AppendEntries to all followers
     */
    boolean beginRound(long commitIndex) {
        if (waiting.isEmpty() || !currentRound.isEmpty()) {
            return false;
        }
        round++;
        readIndex = commitIndex;
        currentRound = waiting;
        waiting = new ArrayList<>();
        completeRoundIfConfirmed(); // a single server is a majority by itself
        return true;
    }

    private void completeRoundIfConfirmed() {
        if (currentRound.isEmpty()) {
            return;
        }
        LongStream others = voters.stream().mapToLong(voter -> confirmedRounds.getOrDefault(voter, 0L));
        long[] rounds = LongStream.concat(leaderVotes ? LongStream.of(round) : LongStream.empty(), others)
                .toArray();
        if (Quorum.reachedByMajority(rounds) == round) {
            List<Consumer<ReadIndex>> completed = currentRound;
            currentRound = List.of();
            ReadIndex ready = new ReadIndex.Ready(readIndex);
            completed.forEach(onResult -> onResult.accept(ready));
        }
    }
    // endregion

    /** Fails all reads, because this server has stepped down. */
    void failAll(Optional<Address> leaderHint) {
        // region 2D (empty in the skeleton)
        List<Consumer<ReadIndex>> failed = new ArrayList<>(currentRound);
        failed.addAll(waiting);
        currentRound = List.of();
        waiting = new ArrayList<>();
        failed.forEach(onResult -> onResult.accept(new ReadIndex.NotLeader(leaderHint)));
        // endregion
    }

    /** From now on, a majority of {@code newVoters} confirms a round. Needed only together with optional step 1G. */
    void setVoters(List<Address> newVoters, Address self) {
        // region 1G (empty in the skeleton)
        voters = newVoters.stream().filter(voter -> !voter.equals(self)).toList();
        leaderVotes = newVoters.contains(self);
        // endregion
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import java.time.Duration;

/**
 * Timeouts and size limits, the same for all servers of a group.
 *
 * @param heartbeatInterval maximum time between two AppendEntries from the leader to a follower
 * @param electionTimeoutMin minimum election timeout; each timeout is random, from the minimum (inclusive) to the
 *     maximum (exclusive)
 * @param electionTimeoutMax maximum election timeout
 * @param maxPayloadBytes maximum encoded size of all entries in an AppendEntries request, and of all records in an
 *     InstallSnapshot request. A single entry or record may be larger; it is sent alone. Implementations may or may
 *     not count protobuf tags
 * @param maxCommandBytes maximum size of a command; longer commands are rejected
 * @param batchProposals whether a leader should send commands that arrive at the same time in one request. This is
 *     an optimisation for real servers, and implementations may ignore it
 * @param preVote whether servers use pre-vote and check-quorum. Implementations without optional step 1E ignore it
 */
public record RaftOptions(
        Duration heartbeatInterval,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        int maxPayloadBytes,
        int maxCommandBytes,
        boolean batchProposals,
        boolean preVote) {

    /** Heartbeats every 50 ms, election timeouts from 200 to 400 ms, payloads up to 512 KiB, commands up to 768 KiB. */
    public static final RaftOptions DEFAULT = new RaftOptions(
            Duration.ofMillis(50), Duration.ofMillis(200), Duration.ofMillis(400), 512 << 10, 768 << 10, false);

    /** Maximum size of a complete message between nodes; checked by the grader. */
    public static final int MAX_MESSAGE_BYTES = 1 << 20;

    public RaftOptions {
        if (heartbeatInterval.compareTo(electionTimeoutMin) >= 0
                || electionTimeoutMin.compareTo(electionTimeoutMax) >= 0) {
            throw new IllegalArgumentException("heartbeatInterval " + heartbeatInterval + ", electionTimeoutMin "
                    + electionTimeoutMin + " and electionTimeoutMax " + electionTimeoutMax
                    + " must be in ascending order");
        }
    }

    /** Options without {@link #preVote}. */
    public RaftOptions(
            Duration heartbeatInterval,
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            int maxPayloadBytes,
            int maxCommandBytes,
            boolean batchProposals) {
        this(
                heartbeatInterval,
                electionTimeoutMin,
                electionTimeoutMax,
                maxPayloadBytes,
                maxCommandBytes,
                batchProposals,
                false);
    }

    /** Options without {@link #batchProposals} and {@link #preVote}. */
    public RaftOptions(
            Duration heartbeatInterval,
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            int maxPayloadBytes,
            int maxCommandBytes) {
        this(heartbeatInterval, electionTimeoutMin, electionTimeoutMax, maxPayloadBytes, maxCommandBytes, false);
    }

    /** These options with another heartbeat interval, and with election timeouts of 4 to 8 intervals. */
    public RaftOptions withHeartbeatInterval(Duration interval) {
        return new RaftOptions(
                interval,
                interval.multipliedBy(4),
                interval.multipliedBy(8),
                maxPayloadBytes,
                maxCommandBytes,
                batchProposals,
                preVote);
    }

    /** These options with another {@code maxPayloadBytes}; tests use a small one to get many messages. */
    public RaftOptions withMaxPayloadBytes(int bytes) {
        return new RaftOptions(
                heartbeatInterval,
                electionTimeoutMin,
                electionTimeoutMax,
                bytes,
                maxCommandBytes,
                batchProposals,
                preVote);
    }

    /** These options with {@code batchProposals}. */
    public RaftOptions withBatchedProposals() {
        return new RaftOptions(
                heartbeatInterval,
                electionTimeoutMin,
                electionTimeoutMax,
                maxPayloadBytes,
                maxCommandBytes,
                true,
                preVote);
    }

    /** These options with {@code preVote}. */
    public RaftOptions withPreVote() {
        return new RaftOptions(
                heartbeatInterval,
                electionTimeoutMin,
                electionTimeoutMax,
                maxPayloadBytes,
                maxCommandBytes,
                batchProposals,
                true);
    }
}

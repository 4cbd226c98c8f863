// SPDX-License-Identifier: Apache-2.0
package io.multiraft.service;

import io.multiraft.raft.RaftOptions;
import java.time.Duration;

/**
 * Timeouts and limits of a replicated service. All members of a group use the same options, except that each may
 * have its own {@code compactAfterBytes}.
 *
 * @param raft the options of the group's Raft nodes
 * @param requestTimeout a request that has not completed after this time gets {@link Outcome.TimedOut}
 * @param compactAfterBytes the log is compacted each time this many bytes of entries have been applied
 */
public record ServiceOptions(RaftOptions raft, Duration requestTimeout, long compactAfterBytes) {

    /** {@link RaftOptions#DEFAULT}, a request timeout of 2 s, and log compaction after every 8 MiB of entries. */
    public static final ServiceOptions DEFAULT =
            new ServiceOptions(RaftOptions.DEFAULT, Duration.ofSeconds(2), 8 << 20);

    /** Like {@link #DEFAULT}, but with {@link RaftOptions#batchProposals}. */
    public static final ServiceOptions BATCHED = DEFAULT.withRaft(RaftOptions.DEFAULT.withBatchedProposals());

    /** The options of real servers: like {@link #BATCHED}, but with {@link RaftOptions#preVote}. */
    public static final ServiceOptions REAL_SERVERS =
            BATCHED.withRaft(BATCHED.raft().withPreVote());

    public ServiceOptions {
        if (requestTimeout.isNegative() || requestTimeout.isZero()) {
            throw new IllegalArgumentException("requestTimeout must be positive, but is " + requestTimeout);
        }
        if (compactAfterBytes <= 0) {
            throw new IllegalArgumentException("compactAfterBytes must be positive, but is " + compactAfterBytes);
        }
    }

    /** A copy of these options with a different {@code compactAfterBytes}. */
    public ServiceOptions withCompactAfterBytes(long bytes) {
        return new ServiceOptions(raft, requestTimeout, bytes);
    }

    /** A copy of these options with different Raft options. */
    public ServiceOptions withRaft(RaftOptions raftOptions) {
        return new ServiceOptions(raftOptions, requestTimeout, compactAfterBytes);
    }
}

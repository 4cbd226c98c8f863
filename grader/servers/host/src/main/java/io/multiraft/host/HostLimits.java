// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.host.transport.TransportLimits;
import java.time.Duration;

/**
 * Timeouts and limits of a {@link Host}.
 *
 * @param maxBatchEvents a batch handles at most this many queued events, and fires at most this many timers
 * @param maxBatchBytes a batch takes no more queued events once their messages, its writes or its replies have
 *     reached this total size
 * @param maxRelaxedDelay {@linkplain io.multiraft.storage.Durability#RELAXED relaxed} writes are synced to disk after
 *     this time, even if no durable write follows
 * @param maxRelaxedBytes relaxed writes are synced with the current batch when they reach this size
 * @param maxPendingRequests maximum number of received requests that await a reply; if there are more, the oldest are
 *     never answered
 * @param peerWaitTimeout how long a node waits for its peers before it starts without them ({@link Host#start})
 * @param transport limits of the transport
 */
public record HostLimits(
        int maxBatchEvents,
        int maxBatchBytes,
        Duration maxRelaxedDelay,
        int maxRelaxedBytes,
        int maxPendingRequests,
        Duration peerWaitTimeout,
        TransportLimits transport) {

    /**
     * A batch takes up to 1,024 queued events or 4 MiB of messages. Relaxed writes are synced after 10 ms or 1 MiB.
     * At most 100,000 requests are pending, and nodes wait 1 s for their peers.
     */
    public static final HostLimits DEFAULT = new HostLimits(
            1_024, 4 << 20, Duration.ofMillis(10), 1 << 20, 100_000, Duration.ofSeconds(1), TransportLimits.DEFAULT);
}

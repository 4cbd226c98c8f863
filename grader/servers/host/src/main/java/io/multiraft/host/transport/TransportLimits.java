// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import java.time.Duration;

/**
 * Limits of a {@link Transport}.
 *
 * @param maxFrameBytes maximum size of a frame, unless a single item is larger
 * @param maxMessageBytes maximum size of a message; larger ones are dropped by the sender and rejected by the receiver
 * @param maxQueuedBytesPerPeer maximum size of the queue of requests to one peer; further ones are dropped. With
 *     so many bytes of replies queued for one client, no more of its requests are read
 * @param maxUnhandledFrames maximum number of frames of one stream that have been received but not yet handled by the
 *     node; at this limit, flow control slows down the sender
 * @param maxPendingUnaryCalls maximum number of unary calls without a reply; further calls are rejected
 * @param maxPendingUnaryBytes maximum total size of the requests of these calls; further calls are rejected
 * @param unaryCallTimeout a unary call fails if the node does not reply within this time
 */
public record TransportLimits(
        int maxFrameBytes,
        int maxMessageBytes,
        int maxQueuedBytesPerPeer,
        int maxUnhandledFrames,
        int maxPendingUnaryCalls,
        int maxPendingUnaryBytes,
        Duration unaryCallTimeout) {

    /**
     * Frames up to 1 MiB, messages up to 4 MiB, queues up to 8 MiB; 4 unhandled frames; 10,000 unary calls with a total
     * of 64 MiB and a timeout of 30 s.
     */
    public static final TransportLimits DEFAULT =
            new TransportLimits(1 << 20, 4 << 20, 8 << 20, 4, 10_000, 64 << 20, Duration.ofSeconds(30));
}

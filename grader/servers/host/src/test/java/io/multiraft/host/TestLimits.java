// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import io.multiraft.host.transport.TransportLimits;
import java.time.Duration;

/** Limits that differ from the defaults. */
public final class TestLimits {
    private static final HostLimits HOST = HostLimits.DEFAULT;
    private static final TransportLimits TRANSPORT = TransportLimits.DEFAULT;

    private TestLimits() {}

    public static HostLimits withTransport(TransportLimits transport) {
        return with(HOST.peerWaitTimeout(), transport);
    }

    static HostLimits withPeerWaitTimeout(Duration timeout) {
        return with(timeout, TRANSPORT);
    }

    static HostLimits withMaxQueuedBytesPerPeer(int bytes) {
        return withTransport(new TransportLimits(
                TRANSPORT.maxFrameBytes(),
                TRANSPORT.maxMessageBytes(),
                bytes,
                TRANSPORT.maxUnhandledFrames(),
                TRANSPORT.maxPendingUnaryCalls(),
                TRANSPORT.maxPendingUnaryBytes(),
                TRANSPORT.unaryCallTimeout()));
    }

    private static HostLimits with(Duration peerWaitTimeout, TransportLimits transport) {
        return new HostLimits(
                HOST.maxBatchEvents(),
                HOST.maxBatchBytes(),
                HOST.maxRelaxedDelay(),
                HOST.maxRelaxedBytes(),
                HOST.maxPendingRequests(),
                peerWaitTimeout,
                transport);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node.port;

import java.util.List;

/** A node from its boot to its crash, as the simulator or the host uses it. Called by one thread at a time. */
public interface NodePort {

    /**
     * Lets the node handle one event completely.
     *
     * @param event the first event is {@link NodeEvent.Start}
     * @param nowMicros the node's monotonic clock; never decreases from call to call
     * @return the node's effects, in order. The caller sends messages only when the event's durable writes are on disk,
     *     except for a {@link NodeEffect.Call} with {@code beforeFsync}
     * @throws RuntimeException any exception or {@link Error} of the node's code; after that, the node counts as
     *     crashed and must not be called again. This does not hold for a {@link MalformedMessageException}
     */
    List<NodeEffect> deliver(NodeEvent event, long nowMicros);
}

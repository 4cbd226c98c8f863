// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import java.time.Duration;

/**
 * The context of one of several nodes that share an event loop. Each node has its own timers; everything else is
 * shared.
 */
final class ScopedNodeContext extends ForwardingNodeContext {
    private final String timerPrefix;

    ScopedNodeContext(NodeContext shared, String nodeName) {
        super(shared);
        this.timerPrefix = nodeName + "/";
    }

    @Override
    public void setTimer(String name, Duration delay, Runnable task) {
        super.setTimer(timerPrefix + name, delay, task);
    }

    @Override
    public void cancelTimer(String name) {
        super.cancelTimer(timerPrefix + name);
    }
}

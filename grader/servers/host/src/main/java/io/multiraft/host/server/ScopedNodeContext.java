// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.Storage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The context of one of several nodes that share an event loop. Each node has its own timers and storage, in which
 * a client may keep its id; everything else is shared.
 */
final class ScopedNodeContext extends ForwardingNodeContext {
    private static final int MAX_CACHED_NAMES = 16;

    /** A client sets and cancels the same timers for each command, so their names are built and hashed only once. */
    private final Map<String, String> scopedNames = new HashMap<>();

    private final String timerPrefix;
    private final Storage storage = new VolatileStorage();

    ScopedNodeContext(NodeContext shared, String nodeName) {
        super(shared);
        this.timerPrefix = nodeName + "/";
    }

    @Override
    public Storage storage() {
        return storage;
    }

    @Override
    public void setTimer(String name, Duration delay, Runnable task) {
        super.setTimer(scoped(name), delay, task);
    }

    @Override
    public void cancelTimer(String name) {
        super.cancelTimer(scoped(name));
    }

    private String scoped(String name) {
        if (scopedNames.size() > MAX_CACHED_NAMES) {
            scopedNames.clear();
        }
        return scopedNames.computeIfAbsent(name, timerPrefix::concat);
    }
}

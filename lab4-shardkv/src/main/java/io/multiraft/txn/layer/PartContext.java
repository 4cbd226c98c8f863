// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.Storage;
import java.time.Duration;

/** The context of one of several parts of a node. Its timers are its own, and it has no storage. */
class PartContext extends ForwardingNodeContext {
    private final String prefix;

    PartContext(NodeContext context, String name) {
        super(context);
        this.prefix = "txn/" + name + "/";
    }

    @Override
    public void setTimer(String name, Duration delay, Runnable task) {
        super.setTimer(prefix + name, delay, task);
    }

    @Override
    public void cancelTimer(String name) {
        super.cancelTimer(prefix + name);
    }

    @Override
    public Storage storage() {
        throw new UnsupportedOperationException(
                "A coordinator has no storage. What must survive it belongs in a bucket.");
    }
}

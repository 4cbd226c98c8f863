// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.harness;

import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.function.Consumer;

/** A context that shows each write to an observer before it passes the write on. */
public final class WriteObservingContext extends ForwardingNodeContext {
    private final Storage storage;

    /** Wraps {@code context}. */
    public WriteObservingContext(NodeContext context, Consumer<WriteBatch> beforeWrite) {
        super(context);
        this.storage = new ForwardingStorage(context.storage()) {
            @Override
            public void write(Durability durability, WriteBatch batch) {
                beforeWrite.accept(batch);
                super.write(durability, batch);
            }
        };
    }

    @Override
    public Storage storage() {
        return storage;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.Storage;

/** The context of a {@link ShardMember}. It has no storage, because records written there would not be replicated. */
final class ContextWithoutStorage extends LayerContext {
    ContextWithoutStorage(NodeContext context) {
        super(context, "shard");
    }

    @Override
    public Storage storage() {
        throw new UnsupportedOperationException("The storage of a node belongs to Raft and the replicated service."
                + " A shard server keeps its data in the State that its application receives.");
    }
}

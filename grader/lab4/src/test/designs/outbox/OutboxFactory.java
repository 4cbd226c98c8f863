// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.service.Application;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;

/**
 * A solution of steps 4A to 4D in which a lost bucket moves to an outbox for its version. The new owner pulls it from
 * there, and then asks for its deletion. A group can have several outboxes of a bucket, even while it serves the bucket.
 */
public final class OutboxFactory implements ShardFactory {
    @Override
    public ShardMember create(long gid, Application<KvCommand> store, ShardOptions options) {
        return new OutboxServer(gid, store, options);
    }
}

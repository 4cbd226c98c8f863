// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.service.Application;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;

/**
 * A solution of steps 4A to 4D in which the previous owner pushes a bucket, and deletes its copy when the last chunk is
 * acknowledged. It never sends Pull or Delete.
 */
public final class PushFactory implements ShardFactory, ShardClientFactory {
    @Override
    public ShardMember create(long gid, Application<KvCommand> store, ShardOptions options) {
        return new PushServer(new GroupMachine(gid, store), options);
    }

    @Override
    public KvClient create(ConfigClient configClient, KvClientOptions options) {
        return new QueueClient(configClient, options);
    }
}

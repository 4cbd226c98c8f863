// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.service.Application;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;

/** Creates the group members of this package. The framework finds this class by its interface. */
public final class ShardKvFactory implements ShardFactory {

    @Override
    public ShardMember create(long gid, Application<KvCommand> store, ShardOptions options) {
        return new ShardKV(gid, store, options);
    }
}

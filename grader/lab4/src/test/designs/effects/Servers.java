// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.service.Application;
import io.multiraft.shard.*;

public final class Servers implements ShardFactory {
    @Override
    public ShardMember create(long gid, Application<KvCommand> store, ShardOptions options) {
        return new Member(gid, new Replica(gid, store), options);
    }
}

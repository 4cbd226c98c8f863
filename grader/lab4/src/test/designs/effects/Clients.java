// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.*;
import io.multiraft.shard.ShardClientFactory;

public final class Clients implements ShardClientFactory {
    @Override
    public KvClient create(ConfigClient configClient, KvClientOptions options) {
        return new Clerk(configClient, options);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.shard.ShardClientFactory;

/** Creates the client of this package. The framework finds this class by its interface. */
public final class RoutingClientFactory implements ShardClientFactory {

    @Override
    public KvClient create(ConfigClient configClient, KvClientOptions options) {
        return new RawKvClient(configClient, options);
    }
}

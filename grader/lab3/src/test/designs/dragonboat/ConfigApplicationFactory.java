// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.ConfigFactory;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.service.Application;

/**
 * Creates the rebalancer and the application of this package, from which the framework builds a config server. The
 * framework finds this class by its interface.
 */
public final class ConfigApplicationFactory implements ConfigFactory {

    @Override
    public Rebalancer rebalancer() {
        return new BucketRebalancer();
    }

    @Override
    public Application<ConfigCommand> create(int nBuckets) {
        return new ConfigStore(nBuckets, rebalancer());
    }
}

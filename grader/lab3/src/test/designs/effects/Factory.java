// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.ConfigFactory;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.service.Application;

public final class Factory implements ConfigFactory {
    @Override
    public Rebalancer rebalancer() {
        return Levelling::level;
    }

    @Override
    public Application<ConfigCommand> create(int nBuckets) {
        return new Ledger(nBuckets);
    }
}

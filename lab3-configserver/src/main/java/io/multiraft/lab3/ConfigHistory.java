// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;

/**
 * Stores all versions of the configuration. Each version has its own key, so that a change only writes the new version.
 * Version 0 is not stored, because it depends only on the number of buckets.
 */
final class ConfigHistory {
    private final int nBuckets;

    ConfigHistory(int nBuckets) {
        this.nBuckets = nBuckets;
    }

    /**
     * Compares the number of buckets in a command with the cluster's number. The first command that contains a number
     * of buckets determines the cluster's number permanently, even if that command is refused.
     *
     * @param commandBuckets the number of buckets in the command; 0 if it contains none. The server that receives a
     *     command from a client writes its own number into the command.
     * @return the reason why the command is refused; empty if the numbers match
     * @throws WrongNumberOfBucketsException if this server was started with a different number than the cluster has
     */
    Optional<String> checkBucketCount(int commandBuckets, State state) {
        // TODO 3C
        return Optional.empty();
    }

    /** Stores {@code config} as the new latest version. */
    void add(Config config, State state) {
        // TODO 3C
    }

    /** Finds the configuration with the number {@code version}. */
    Optional<Config> find(long version, StateReader state) {
        // TODO 3C
        return Optional.empty();
    }

    /**
     * Returns the latest configuration.
     *
     * @throws WrongNumberOfBucketsException if this server was started with a different number than the cluster has
     */
    Config latest(StateReader state) {
        // TODO 3C
        return Config.initial(nBuckets);
    }
}

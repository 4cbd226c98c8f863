// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.service.Application;

/**
 * Creates the rebalancer and the application of a config server. An implementation of the {@code config} layer must
 * have exactly one public class that implements this interface, with a public no-argument constructor.
 */
public interface ConfigFactory {

    /** Creates the rebalancer that the config server uses. The grader also tests it separately. */
    Rebalancer rebalancer();

    /**
     * Creates the application that the config server replicates. Its commands are encoded
     * {@link io.multiraft.config.rpc.ConfigCommand}s, and its replies are encoded
     * {@link io.multiraft.config.rpc.ConfigReply}s. It keeps all configurations in the
     * {@link io.multiraft.service.State} that is passed to it.
     *
     * @param nBuckets the cluster's number of buckets, from 1 to {@link Config#MAX_BUCKETS}; the same for all members.
     *     The field {@code n_buckets} of the first Join, Leave or Move determines the number permanently. An
     *     application that was created with a different number throws {@link WrongNumberOfBucketsException} when it
     *     executes that command, or when it loads a state in which the number is stored. Its server then stops.
     */
    Application<ConfigCommand> create(int nBuckets);
}

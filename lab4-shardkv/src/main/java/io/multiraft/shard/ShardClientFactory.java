// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.config.ConfigClient;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;

/**
 * Creates clients of the sharded key-value store. For lab 4, an implementation of the {@code client} layer has exactly
 * one public class that implements this interface. The class has a public constructor without parameters.
 */
@FunctionalInterface
public interface ShardClientFactory {

    /**
     * Creates a client that has not been started. It sends each command to the group that owns the bucket of the key.
     *
     * <p>In addition to the contract of {@link KvClient}: a command whose bucket has no owner waits until a group owns
     * the bucket. If the deadline passes first, the reason in {@link io.multiraft.kv.KvResult.GaveUp} says so and names
     * the bucket.
     *
     * @param configClient a client of the config servers, used only by the returned client. The returned client must
     *     start it in its own {@code start} method.
     */
    KvClient create(ConfigClient configClient, KvClientOptions options);
}

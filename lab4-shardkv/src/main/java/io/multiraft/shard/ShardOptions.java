// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import io.multiraft.config.ConfigClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;

/**
 * Times and limits of the servers of a group. All members use the same options.
 *
 * @param service options of the replicated service
 * @param limits size limits of keys and values
 * @param configClient timeouts of the client that queries the config servers
 * @param pollInterval how often a leader queries the next configuration, and how often it retries failed requests to
 *     other groups
 * @param chunkBytes maximum total size of the records and sessions in a chunk; a longer record is sent in a chunk of
 *     its own
 * @param transferTimeout how long a leader waits for a reply from a server of another group before it tries the next
 *     server
 */
public record ShardOptions(
        ServiceOptions service,
        KvLimits limits,
        ConfigClientOptions configClient,
        Duration pollInterval,
        int chunkBytes,
        Duration transferTimeout) {

    /** Default options of the layers below; poll interval 100 ms, chunks of 512 KiB, transfer timeout 1 s. */
    public static final ShardOptions DEFAULT = new ShardOptions(
            ServiceOptions.DEFAULT,
            KvLimits.DEFAULT,
            ConfigClientOptions.DEFAULT,
            Duration.ofMillis(100),
            512 << 10,
            Duration.ofSeconds(1));

    public ShardOptions {
        if (!isPositive(pollInterval) || !isPositive(transferTimeout) || chunkBytes <= 0) {
            throw new IllegalArgumentException("pollInterval (" + pollInterval + "), transferTimeout ("
                    + transferTimeout + ") and chunkBytes (" + chunkBytes + ") must be positive");
        }
    }

    /** Returns a copy in which {@code other} replaces the options of the replicated service. */
    public ShardOptions withService(ServiceOptions other) {
        return new ShardOptions(other, limits, configClient, pollInterval, chunkBytes, transferTimeout);
    }

    /** Returns a copy with another chunk size. Tests use a small size, so that even a small bucket has many chunks. */
    public ShardOptions withChunkBytes(int bytes) {
        return new ShardOptions(service, limits, configClient, pollInterval, bytes, transferTimeout);
    }

    private static boolean isPositive(Duration duration) {
        return !duration.isNegative() && !duration.isZero();
    }
}

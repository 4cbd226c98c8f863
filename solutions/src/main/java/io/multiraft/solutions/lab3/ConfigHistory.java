// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Keys;
import java.util.Optional;

/**
 * Stores all versions of the configuration. Each version has its own key, so that a change only writes the new version.
 * Version 0 is not stored, because it depends only on the number of buckets.
 */
final class ConfigHistory {
    // region 3C
    private static final ByteString BUCKET_COUNT_KEY = Keys.ofText("buckets");
    private static final ByteString LATEST_VERSION_KEY = Keys.ofText("latest");
    private static final ByteString VERSION_PREFIX = Keys.ofText("version/");
    // endregion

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
        // region 3C (in the skeleton: return Optional.empty();)
        if (storedBucketCount(state).isEmpty() && commandBuckets > 0) {
            state.put(BUCKET_COUNT_KEY, Keys.ofLong(commandBuckets));
        }
        requireMatchingBucketCount(state);
        return commandBuckets == nBuckets ? Optional.empty() : Optional.of(mismatchMessage(commandBuckets));
        // endregion
    }

    /** Stores {@code config} as the new latest version. */
    void add(Config config, State state) {
        // region 3C (empty in the skeleton)
        state.put(versionKey(config.version()), ConfigEncoding.encode(config).toByteString());
        state.put(LATEST_VERSION_KEY, Keys.ofLong(config.version()));
        // endregion
    }

    /** Finds the configuration with the number {@code version}. */
    Optional<Config> find(long version, StateReader state) {
        // region 3C (in the skeleton: return Optional.empty();)
        return version == 0
                ? Optional.of(Config.initial(nBuckets))
                : state.get(versionKey(version)).map(stored -> decode(version, stored));
        // endregion
    }

    /**
     * Returns the latest configuration.
     *
     * @throws WrongNumberOfBucketsException if this server was started with a different number than the cluster has
     */
    Config latest(StateReader state) {
        // region 3C (in the skeleton: return Config.initial(nBuckets);)
        requireMatchingBucketCount(state);
        long version = state.get(LATEST_VERSION_KEY)
                .map(stored -> Keys.toLong(stored, 0))
                .orElse(0L);
        return find(version, state)
                .orElseThrow(() -> new IllegalStateException("the latest version, " + version + ", is not in storage"));
        // endregion
    }

    // region 3C
    private static Optional<Long> storedBucketCount(StateReader state) {
        return state.get(BUCKET_COUNT_KEY).map(stored -> Keys.toLong(stored, 0));
    }

    private void requireMatchingBucketCount(StateReader state) {
        storedBucketCount(state).filter(stored -> stored != nBuckets).ifPresent(stored -> {
            throw new WrongNumberOfBucketsException(stored, nBuckets);
        });
    }

    private String mismatchMessage(int commandBuckets) {
        return "the cluster has " + nBuckets + " buckets, but "
                + (commandBuckets == 0
                        ? "the command does not contain this number"
                        : "the server that received the command was started with " + commandBuckets);
    }

    private static Config decode(long version, ByteString stored) {
        try {
            return ConfigEncoding.decode(ConfigRecord.parseFrom(stored));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored version " + version + " is invalid", e);
        }
    }

    private static ByteString versionKey(long version) {
        return VERSION_PREFIX.concat(Keys.ofLong(version));
    }
    // endregion
}

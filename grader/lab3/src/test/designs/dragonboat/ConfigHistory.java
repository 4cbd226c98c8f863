// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Keys;
import java.util.Optional;

/** The records of the config server in the replicated state. Version 0 follows from the number of buckets. */
final class ConfigHistory {
    private static final ByteString BUCKET_COUNT_KEY = Keys.ofText("buckets");
    private static final ByteString LATEST_KEY = Keys.ofText("latest");
    private static final ByteString VERSION_PREFIX = Keys.ofText("v");

    private final Config initial;

    ConfigHistory(int nBuckets) {
        this.initial = Config.initial(nBuckets);
    }

    Optional<Long> bucketCount(StateReader state) {
        return number(state, BUCKET_COUNT_KEY);
    }

    void saveBucketCount(State state, int nBuckets) {
        state.put(BUCKET_COUNT_KEY, Keys.ofLong(nBuckets));
    }

    Config latest(StateReader state) {
        return find(state, number(state, LATEST_KEY).orElse(0L)).orElseThrow();
    }

    Optional<Config> find(StateReader state, long version) {
        return version == 0
                ? Optional.of(initial)
                : state.get(versionKey(version)).map(ConfigHistory::decode);
    }

    void append(State state, Config config) {
        state.put(versionKey(config.version()), ConfigEncoding.encode(config).toByteString());
        state.put(LATEST_KEY, Keys.ofLong(config.version()));
    }

    private static Optional<Long> number(StateReader state, ByteString key) {
        return state.get(key).map(bytes -> Keys.toLong(bytes, 0));
    }

    private static ByteString versionKey(long version) {
        return VERSION_PREFIX.concat(Keys.ofLong(version));
    }

    private static Config decode(ByteString bytes) {
        try {
            return ConfigEncoding.decode(ConfigRecord.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored configuration is corrupt", e);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Keys;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoutingKeysTest {
    /** A search for each single bucket would need billions of hashes here. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 10_000, Config.MAX_BUCKETS - 1, Config.MAX_BUCKETS})
    void eachBucketGetsTheLowestNumberThatBelongsToIt(int bucketCount) {
        Map<Integer, ByteString> lowest = new HashMap<>();
        for (long number = 0; lowest.size() < bucketCount; number++) {
            lowest.putIfAbsent(Key2BucketID.of(Keys.ofLong(number), bucketCount), Keys.ofLong(number));
        }
        assertThat(lowest.keySet())
                .allMatch(bucket -> TxnCommands.keyIn(bucket, bucketCount).equals(lowest.get(bucket)));
    }
}

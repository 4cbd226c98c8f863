// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.shard.Key2BucketID;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * For each bucket, the first few keys that were written in it. With each write, a server also reports the values of all
 * tracked keys in the same bucket, and the {@code BucketOracle} compares them with the expected values.
 */
public final class TrackedKeys {
    private static final int MAX_KEYS_PER_BUCKET = 16;

    private final int nBuckets;
    private final Map<Integer, List<ByteString>> keys = new HashMap<>();

    /** Creates an empty set of keys for a cluster with {@code nBuckets} buckets. */
    public TrackedKeys(int nBuckets) {
        this.nBuckets = nBuckets;
    }

    /** The bucket of {@code key}. */
    public int bucketOf(ByteString key) {
        return Key2BucketID.of(key, nBuckets);
    }

    /** Tracks {@code key}, unless its bucket has too many keys already. Returns all tracked keys in this bucket. */
    List<ByteString> trackAndListBucket(ByteString key) {
        List<ByteString> trackedKeys = keys.computeIfAbsent(bucketOf(key), bucket -> new ArrayList<>());
        if (trackedKeys.size() < MAX_KEYS_PER_BUCKET && !trackedKeys.contains(key)) {
            trackedKeys.add(key);
        }
        return trackedKeys;
    }
}

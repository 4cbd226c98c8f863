// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * For each bucket, the first few keys that clients write in it. With each write, a server also reports the values of
 * all tracked keys in the same bucket, and the {@code BucketOracle} compares them with the expected values.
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

    /**
     * Tracks the key of a write, unless its bucket has too many keys already. The command must come from the test: all
     * servers learn the tracked keys, so code under test could use keys of its own to pass data between them.
     */
    public void track(KvCommand command) {
        ByteString key = command.getKey();
        List<ByteString> trackedKeys = keys.computeIfAbsent(bucketOf(key), bucket -> new ArrayList<>());
        if (command.getOperation() != Operation.GET
                && trackedKeys.size() < MAX_KEYS_PER_BUCKET
                && !trackedKeys.contains(key)) {
            trackedKeys.add(key);
        }
    }

    /** All tracked keys in the bucket of {@code key}. */
    List<ByteString> inSameBucket(ByteString key) {
        return keys.getOrDefault(bucketOf(key), List.of());
    }
}

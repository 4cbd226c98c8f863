// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Keys;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Finds a key in each bucket: the lowest number that belongs to it. One pass over the numbers serves all buckets. */
final class RoutingKeys {
    private static final int UNKNOWN = -1;

    /** Shared by all nodes of a process. The results do not depend on who has asked before. */
    private static final Map<Integer, RoutingKeys> BY_BUCKET_COUNT = new ConcurrentHashMap<>();

    private final int[] numbers;
    private int nextNumber;

    private RoutingKeys(int bucketCount) {
        numbers = new int[bucketCount];
        Arrays.fill(numbers, UNKNOWN);
    }

    static RoutingKeys of(int bucketCount) {
        return BY_BUCKET_COUNT.computeIfAbsent(bucketCount, RoutingKeys::new);
    }

    synchronized ByteString keyIn(int bucket) {
        while (numbers[bucket] == UNKNOWN) {
            int found = Key2BucketID.of(Keys.ofLong(nextNumber), numbers.length);
            if (numbers[found] == UNKNOWN) {
                numbers[found] = nextNumber;
            }
            nextNumber++;
        }
        return Keys.ofLong(numbers[bucket]);
    }
}

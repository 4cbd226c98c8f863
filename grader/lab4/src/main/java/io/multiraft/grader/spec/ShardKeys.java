// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.SimRandom;
import io.multiraft.shard.Key2BucketID;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The keys that the clients of a {@link ShardModelTest} use: the same number of keys in each bucket. */
final class ShardKeys {
    private static final int KEYS_PER_BUCKET = 3;

    /** Keys can be long, and can begin with the highest byte. */
    private static final List<String> KEY_PREFIXES = List.of("k", "\u00ff\u00ff", "a-long-key-of-a-client-");

    private static final int FIRST_PRINTABLE = '!';
    private static final int PRINTABLE_CHARACTERS = '~' - '!' + 1;

    private final int buckets;
    private final Map<Integer, List<String>> keys = new TreeMap<>();

    ShardKeys(int buckets, SimRandom random) {
        this.buckets = buckets;
        for (int number = 0;
                keys.size() < buckets || keys.values().stream().anyMatch(each -> each.size() < KEYS_PER_BUCKET);
                number++) {
            String key = number == 0 ? "" : newKey(number, random);
            List<String> ofBucket = keys.computeIfAbsent(bucketOf(key), bucket -> new ArrayList<>());
            if (ofBucket.size() < KEYS_PER_BUCKET) {
                ofBucket.add(key);
            }
        }
    }

    /**
     * Half of the keys contain a random character twice, in case the code under test treats that character specially,
     * for example as a separator.
     */
    private static String newKey(int number, SimRandom random) {
        if (number % 2 == 0) {
            return new Pick(number / 2).from(KEY_PREFIXES) + number;
        }
        char special = (char) (FIRST_PRINTABLE + random.nextInt(PRINTABLE_CHARACTERS));
        return special + "" + number + special + "x";
    }

    int bucketCount() {
        return buckets;
    }

    List<String> inBucket(int bucket) {
        return keys.get(bucket);
    }

    int bucketOf(String key) {
        return Key2BucketID.of(BucketData.bytesOf(key), buckets);
    }

    Collection<String> keysOfSameBucket(String key) {
        return keys.get(bucketOf(key));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.lab4.campaign.ShardDimensions.KeyShape;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Pick;
import io.multiraft.shard.Key2BucketID;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The buckets and keys that the clients of a {@link ShardModelTest} use. Of hundreds of buckets, they use only those
 * whose numbers lie at the end of a byte or of a decimal place. The others never have an owner.
 */
final class ShardKeys {
    private static final int KEYS_PER_BUCKET = 3;
    private static final int MAX_USED_BUCKETS = 256;
    private static final List<Integer> BYTE_BOUNDARIES = List.of(0, 127, 128, 255, 256);
    private static final List<Integer> DECIMAL_BOUNDARIES = List.of(9, 10, 99, 100, 999, 1_000);
    private static final String LONG_PREFIX = "long".repeat(70);

    /** Keys can be long, and can begin with the highest byte. */
    private static final List<String> KEY_PREFIXES = List.of("k", "\u00ff\u00ff", "a-long-key-of-a-client-");

    private static final int FIRST_PRINTABLE = '!';
    private static final int PRINTABLE_CHARACTERS = '~' - '!' + 1;

    private final int bucketCount;
    private final Map<Integer, List<String>> keys = new TreeMap<>();

    ShardKeys(int bucketCount, KeyShape shape, SimRandom random) {
        this.bucketCount = bucketCount;
        List<Integer> used = bucketCount <= MAX_USED_BUCKETS
                ? IntStream.range(0, bucketCount).boxed().toList()
                : bucketCount > 1_000 ? DECIMAL_BOUNDARIES : BYTE_BOUNDARIES;
        used.forEach(bucket -> keys.put(bucket, new ArrayList<>()));
        int perBucket = shape == KeyShape.NESTED ? 1 : KEYS_PER_BUCKET;
        int missing = used.size() * perBucket;
        for (int number = 0; missing > 0; number++) {
            String key = newKey(shape, number, random);
            List<String> ofBucket = keys.get(bucketOf(key));
            if (ofBucket != null && ofBucket.size() < perBucket) {
                ofBucket.add(key);
                missing--;
            }
        }
        if (shape == KeyShape.NESTED) {
            keys.values()
                    .forEach(
                            each -> Collections.addAll(each, extend(each.get(0), "\0"), extend(each.get(0), "\u00ff")));
        }
    }

    /** A key in the same bucket that begins with {@code key} and {@code next}; if possible, nothing else follows. */
    private String extend(String key, String next) {
        return IntStream.iterate(1, count -> count + 1)
                .mapToObj(count -> key + (count <= 8 ? next.repeat(count) : next + count))
                .filter(longer -> bucketOf(longer) == bucketOf(key))
                .findFirst()
                .orElseThrow();
    }

    /** Adds keys to a bucket, and returns them. */
    List<String> addKeys(int bucket, int count) {
        List<String> added = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "more" + number)
                .filter(key -> bucketOf(key) == bucket)
                .limit(count)
                .toList();
        keys.get(bucket).addAll(added);
        return added;
    }

    private static String newKey(KeyShape shape, int number, SimRandom random) {
        if (shape == KeyShape.PLAIN) {
            return "k" + number;
        }
        return number == 0 ? "" : (shape == KeyShape.LONG ? LONG_PREFIX : "") + newKey(number, random);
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
        return bucketCount;
    }

    List<Integer> usedBuckets() {
        return List.copyOf(keys.keySet());
    }

    List<String> inBucket(int bucket) {
        return keys.get(bucket);
    }

    int bucketOf(String key) {
        return Key2BucketID.of(BucketData.bytesOf(key), bucketCount);
    }

    Collection<String> keysOfSameBucket(String key) {
        return keys.getOrDefault(bucketOf(key), List.of());
    }
}

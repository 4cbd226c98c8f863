// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.shard.Key2BucketID;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys of an experiment, and the share of all commands that each bucket gets. */
final class KeyDistribution {
    /** So few keys that most gets read what another client has just written. A popular bucket has more of them. */
    private static final int KEYS = 2_048;

    private static final double ZIPF_EXPONENT = 1.3;

    private final double[] shares;
    private final double[] cumulativeShares;
    private final List<List<ByteString>> keysByBucket;

    private KeyDistribution(double[] weights) {
        double total = Arrays.stream(weights).sum();
        this.shares = Arrays.stream(weights).map(weight -> weight / total).toArray();
        this.cumulativeShares = shares.clone();
        for (int bucket = 1; bucket < shares.length; bucket++) {
            cumulativeShares[bucket] += cumulativeShares[bucket - 1];
        }
        this.keysByBucket = findKeys(
                "key-",
                Arrays.stream(shares)
                        .mapToInt(share -> (int) Math.ceil(share * KEYS))
                        .toArray());
    }

    static KeyDistribution uniform(int buckets) {
        return new KeyDistribution(
                IntStream.range(0, buckets).mapToDouble(bucket -> 1).toArray());
    }

    /** Zipf's law: the share of the n-th most popular bucket is proportional to 1 / n^1.3. The ranks are random. */
    static KeyDistribution skewed(int buckets, RandomGenerator random) {
        double[] weights = new double[buckets];
        for (int rank = 0; rank < buckets; rank++) {
            int bucket = random.nextInt(rank + 1);
            weights[rank] = weights[bucket];
            weights[bucket] = StrictMath.pow(rank + 1, -ZIPF_EXPONENT);
        }
        return new KeyDistribution(weights);
    }

    /** For each bucket, as many keys of that bucket as {@code counts} says. */
    static List<List<ByteString>> findKeys(String prefix, int[] counts) {
        List<List<ByteString>> keys = Stream.<List<ByteString>>generate(ArrayList::new)
                .limit(counts.length)
                .toList();
        int missing = Arrays.stream(counts).sum();
        for (long number = 0; missing > 0; number++) {
            ByteString key = ByteString.copyFromUtf8(prefix + number);
            int bucket = Key2BucketID.of(key, counts.length);
            if (keys.get(bucket).size() < counts[bucket]) {
                keys.get(bucket).add(key);
                missing--;
            }
        }
        return keys;
    }

    double shareOf(int bucket) {
        return shares[bucket];
    }

    double hottestShare() {
        return Arrays.stream(shares).max().orElseThrow();
    }

    /** The share of each group of {@code config}, by gid. */
    SortedMap<Long, Double> sharesOfGroups(Config config) {
        SortedMap<Long, Double> byGid = new TreeMap<>();
        config.groups().keySet().forEach(gid -> byGid.put(gid, 0.0));
        for (int bucket = 0; bucket < shares.length; bucket++) {
            byGid.merge(config.buckets().get(bucket), shares[bucket], Double::sum);
        }
        return byGid;
    }

    ByteString firstKeyOf(int bucket) {
        return keysByBucket.get(bucket).get(0);
    }

    ByteString randomKey(RandomGenerator random) {
        int position = Arrays.binarySearch(cumulativeShares, random.nextDouble());
        return randomKeyOf(Math.min(position < 0 ? -position - 1 : position, shares.length - 1), random);
    }

    ByteString randomKeyOf(int bucket, RandomGenerator random) {
        List<ByteString> keys = keysByBucket.get(bucket);
        return keys.get(random.nextInt(keys.size()));
    }
}

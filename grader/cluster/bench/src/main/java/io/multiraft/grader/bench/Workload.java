// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The commands that clients send in a load test.
 *
 * @param kind the kinds of commands
 * @param keyCount number of different keys
 * @param valueBytes length of the values in puts
 * @param bucketCount number of buckets if each client uses only the keys of one bucket; 0 if all clients use all keys
 * @param keyPrefix the beginning of each key
 */
public record Workload(Kind kind, int keyCount, int valueBytes, int bucketCount, String keyPrefix) {

    /** Kinds of commands. */
    public enum Kind {
        /** Puts only. */
        PUT,
        /** Gets only. */
        GET,
        /** Puts and gets with the same probability. */
        MIXED,
        /** Transactions that move money between two keys. */
        TRANSFER
    }

    /** The bucket whose keys {@code client} uses; only if {@link #bucketCount} is positive. */
    int bucketOf(int client) {
        return client % bucketCount;
    }

    /**
     * The keys of each bucket; a single list with all keys if {@link #bucketCount} is 0. Numbers are skipped where
     * necessary, so that each bucket has a key, whatever the prefix is.
     *
     * @throws IllegalArgumentException if there are fewer keys than buckets
     */
    List<List<ByteString>> keysByBucket() {
        int count = Math.max(1, bucketCount);
        if (keyCount < count) {
            throw new IllegalArgumentException(
                    keyCount + " keys are not enough for " + count + " buckets: there is a bucket without a key");
        }
        List<List<ByteString>> byBucket =
                Stream.<List<ByteString>>generate(ArrayList::new).limit(count).toList();
        int missingKeys = keyCount;
        int emptyBuckets = count;
        for (int number = 0; missingKeys > 0; number++) {
            ByteString key = key(number);
            List<ByteString> bucket = byBucket.get(Key2BucketID.of(key, count));
            if (bucket.isEmpty() || missingKeys > emptyBuckets) {
                emptyBuckets -= bucket.isEmpty() ? 1 : 0;
                missingKeys--;
                bucket.add(key);
            }
        }
        return byBucket;
    }

    /** A random command on one of the {@code keys}; a put writes {@code value}. */
    KvCommand randomCommand(List<ByteString> keys, RandomGenerator random, ByteString value) {
        boolean isPut = switch (kind) {
            case PUT -> true;
            case GET -> false;
            case MIXED -> random.nextBoolean();
            case TRANSFER -> throw new IllegalStateException("a transfer is not a single command");
        };
        ByteString key = keys.get(random.nextInt(keys.size()));
        return isPut
                ? KvCommands.command(Operation.PUT, key, value)
                : KvCommands.command(Operation.GET, key, ByteString.EMPTY);
    }

    ByteString key(int number) {
        return ByteString.copyFromUtf8(keyPrefix + number);
    }
}

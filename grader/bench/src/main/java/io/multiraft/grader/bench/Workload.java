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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The commands that clients send in a load test.
 *
 * @param kind the kinds of commands
 * @param keyCount number of different keys
 * @param valueBytes length of the values in puts
 * @param bucketCount number of buckets if each client uses only the keys of one bucket; 0 if all clients use all keys
 */
public record Workload(Kind kind, int keyCount, int valueBytes, int bucketCount) {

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
     * The keys of each bucket; a single list with all keys if {@link #bucketCount} is 0.
     *
     * @throws IllegalArgumentException if a bucket has no keys
     */
    List<List<ByteString>> keysByBucket() {
        int count = Math.max(1, bucketCount);
        List<List<ByteString>> byBucket =
                Stream.<List<ByteString>>generate(ArrayList::new).limit(count).toList();
        IntStream.range(0, keyCount)
                .mapToObj(Workload::key)
                .forEach(key -> byBucket.get(Key2BucketID.of(key, count)).add(key));
        if (byBucket.stream().anyMatch(List::isEmpty)) {
            throw new IllegalArgumentException(
                    keyCount + " keys are not enough for " + count + " buckets: there is a bucket without a key");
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

    /** A put of {@code value} to the key with this number. */
    static KvCommand put(int number, ByteString value) {
        return KvCommands.command(Operation.PUT, key(number), value);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("bench/" + number);
    }
}

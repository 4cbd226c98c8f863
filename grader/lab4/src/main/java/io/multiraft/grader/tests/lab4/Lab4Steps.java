// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.ShardOptions;
import java.util.List;
import java.util.stream.IntStream;

/** Steps that several scripted tests of lab 4 have in common. */
final class Lab4Steps {
    /** One millisecond, in microseconds. */
    static final long MS = 1_000;

    static final ShardOptions SMALL_CHUNKS_AND_LOGS = ShardOptions.DEFAULT
            .withChunkBytes(60)
            .withService(ShardOptions.DEFAULT.service().withCompactAfterBytes(3_000));

    private Lab4Steps() {}

    /** Starts a client under test, which writes to one key of each bucket. */
    static StoreClient clientThatWroteAllBuckets(ShardCluster cluster) {
        StoreClient client = cluster.client();
        cluster.writeToAllBuckets(client);
        return client;
    }

    /** Each bucket must accept another write, and must then contain all writes so far. */
    static void appendAndExpectAllWrites(ShardCluster cluster, StoreClient client, Text why) {
        cluster.appendToAllBuckets(client);
        cluster.expectAllWrites(client, why);
    }

    /** Submits an Append that must take effect, without waiting for its result. */
    static PendingResult<KvResult> submitAppend(ShardCluster cluster, StoreClient client, String key) {
        String value = cluster.uniqueValue(key);
        cluster.recordAppend(key, value);
        return client.submit(command(Operation.APPEND, key, value));
    }

    /** Moves the buckets 0 to {@code count - 1} to a group, one in each version. */
    static void moveFirstBuckets(ShardCluster cluster, int count, long gid) {
        IntStream.range(0, count).forEach(bucket -> cluster.move(bucket, gid));
    }

    /** A crash of the servers that {@code selector} names. */
    static Fault crashOf(String selector, long delayMicros, long downMicros) {
        return new Fault(delayMicros, downMicros, new Effect.Crash(List.of(selector), 0));
    }
}

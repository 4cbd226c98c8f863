// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.tests.ShardCluster.selector;
import static io.multiraft.grader.tests.lab4.Lab4Steps.MS;
import static io.multiraft.grader.tests.lab4.Lab4Steps.SMALL_CHUNKS_AND_LOGS;
import static io.multiraft.grader.tests.lab4.Lab4Steps.appendAndExpectAllWrites;
import static io.multiraft.grader.tests.lab4.Lab4Steps.clientThatWroteAllBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.crashOf;
import static io.multiraft.grader.tests.lab4.Lab4Steps.expectExecuted;
import static io.multiraft.grader.tests.lab4.Lab4Steps.expectWrongGroup;
import static io.multiraft.grader.tests.lab4.Lab4Steps.moveFirstBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.withBucketsInGroup1;
import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.check.shard.ShardTriggerEvents;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ServerGroup;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.rpc.ShardRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tests crashes of servers and groups while buckets move, and commands that are retried after their bucket has moved.
 */
final class Lab4CrashTests {

    @Graded(step = "4B", points = 2, runs = 12)
    void groupsThatRestartDuringAMigrationCompleteIt(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(List.of(1L, 2L), 10, SMALL_CHUNKS_AND_LOGS);
        cluster.join(1);
        StoreClient client = cluster.retryingClient();
        cluster.writeToAllBuckets(client);
        cluster.runMillis(1_000);
        List<String> events = List.of(
                ShardTriggerEvents.CONFIG_RECEIVED,
                ShardTriggerEvents.CHUNK_RECEIVED,
                ShardTriggerEvents.LAST_CHUNK_RECEIVED);
        String event = events.get(trial.random().nextInt(events.size()));
        Fault crash = crashOf("groups", trial.random().nextLong(8 * MS), 700 * MS);
        cluster.injectFault(3_000 * MS, new Effect.When(event, trial.random().nextInt(3), crash));
        cluster.join(2);
        cluster.runMillis(1_500);
        cluster.awaitSettled(Text.of("shard-tests.both-groups-crash", ShardTriggerEvents.describe(event)));
        cluster.expectAllWrites(client, Text.of("shard-tests.state-survives"));
        cluster.appendToAllBuckets(client);
        Lab4MigrationTests.expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 2, rules = "4B.18", runs = 2)
    void aNewLeaderCommitsEntriesOfEarlierTermsWithoutAnyRequest(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.join(1, 2);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.runMillis(500);
        cluster.configServers().crashAll();
        cluster.group(2).crashAll();
        ServerGroup group = cluster.group(1);
        int fastRounds = 5;
        int slowRounds = 2;
        for (int round = 0; round < fastRounds + slowRounds; round++) {
            cluster.append(client, cluster.keyOf(cluster.bucketsOf(1).get(0)));
            long committed = group.commitIndex();
            group.crashAll();
            if (round == fastRounds) {
                // from now on, elections are so slow that timers fire while the next leader is a candidate
                IntStream.of(group.others()).forEach(node -> group.setDiskSyncTime(node, Duration.ofMillis(55)));
            }
            cluster.runMillis(300);
            group.restartAll();
            cluster.runMillis(50); // after this time, the servers have reported what they read from their disks
            boolean applied = cluster.await(Duration.ofSeconds(8), () -> group.countApplied(committed) == 3);
            cluster.require(
                    applied,
                    LIVENESS,
                    Text.of("shard-tests.old-entries-not-committed", committed, group.countApplied(committed)));
        }
        IntStream.of(group.others()).forEach(node -> group.setDiskSyncTime(node, Duration.ofMillis(1)));
        cluster.configServers().restartAll();
        cluster.group(2).restartAll();
        cluster.expectAllWrites(client, Text.of("shard-tests.servers-running-again"));
    }

    @Graded(step = "4B", points = 2, runs = 4)
    void aRetryAfterItsBucketHasMovedTakesEffectOnce(ShardTrial trial) {
        ShardCluster cluster = withBucketsInGroup1(trial.cluster(2));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        // Group 1 executes the command, but the reply is lost.
        // Then the bucket moves, and the client sends the command to group 2.
        cluster.dropRepliesFrom(1, client);
        String key = cluster.keyOf(5);
        String value = cluster.uniqueValue(key);
        PendingResult<KvResult> append = client.submit(command(Operation.APPEND, key, value));
        cluster.recordAppend(key, value);
        cluster.await(
                Duration.ofSeconds(3), () -> cluster.groupThatWrote(key, value).isPresent());
        cluster.move(5, 2);
        cluster.await(Duration.ofSeconds(9), append::isDone);
        cluster.require(
                StoreClient.isExecuted(append),
                LIVENESS,
                Text.of("shard-tests.no-result-from-new-owner", append.text()));
        cluster.healNetwork();
        StoreClient other = cluster.client();
        cluster.append(other, key);
        cluster.expectAllWrites(other, Text.of("shard-tests.once-after-move"));
        checkRejectedCommandCanBeRetried(cluster, 6);
        checkOlderSessionsDoNotReplaceNewerOnes(cluster, 7, 8);
        cluster.expectAllWrites(other, Text.of("shard-tests.duplicates-change-nothing"));
        Lab4MigrationTests.expectBucketsMoved(cluster);
    }

    /**
     * Group 2 rejects a command because it does not own the bucket. Once it owns the bucket, it must execute a retry
     * with the same sequence number.
     */
    private static void checkRejectedCommandCanBeRetried(ShardCluster cluster, int bucket) {
        GraderClient<ShardRequest> graderClient = cluster.graderClient(901);
        String key = cluster.keyOf(bucket, 3);
        ShardRequest put = graderClient.request(1, command(Operation.PUT, key, "again;"));
        expectWrongGroup(cluster, graderClient, cluster.awaitLeader(2), put);
        cluster.move(bucket, 2);
        cluster.awaitSettled();
        expectExecuted(cluster, graderClient, cluster.awaitLeader(2), put, "4A.6");
        Optional<Long> group = cluster.groupThatWrote(key, "again;");
        Text store =
                group.map(gid -> Text.of("shard-tests.store-of-group", gid)).orElse(Text.of("shard-tests.no-store"));
        cluster.require(
                group.equals(Optional.of(2L)), EXACTLY_ONCE, Text.of("shard-tests.retry-not-executed", bucket, store));
    }

    /**
     * Group 2 receives a bucket with an older session of a client, and already has a newer session of the same client
     * in another bucket.
     */
    private static void checkOlderSessionsDoNotReplaceNewerOnes(
            ShardCluster cluster, int olderBucket, int newerBucket) {
        GraderClient<ShardRequest> graderClient = cluster.graderClient(902);
        String olderKey = cluster.keyOf(olderBucket, 3);
        String newerKey = cluster.keyOf(newerBucket, 3);
        cluster.move(newerBucket, 2);
        cluster.awaitSettled();
        ShardRequest first = graderClient.request(1, command(Operation.APPEND, olderKey, "first;"));
        ShardRequest second = graderClient.request(2, command(Operation.APPEND, newerKey, "second;"));
        expectExecuted(cluster, graderClient, cluster.awaitLeader(1), first, "4A.5");
        expectExecuted(cluster, graderClient, cluster.awaitLeader(2), second, "4A.5");
        cluster.move(olderBucket, 2);
        cluster.awaitSettled();
        // the oracles report a violation if a command takes effect again
        for (ShardRequest copy : List.of(second, first, second)) {
            cluster.call(graderClient, cluster.awaitLeader(2), copy);
        }
        cluster.move(newerBucket, 1);
        cluster.move(olderBucket, 1);
        cluster.awaitSettled();
        for (ShardRequest copy : List.of(first, second)) {
            cluster.call(graderClient, cluster.awaitLeader(1), copy);
        }
    }

    @Graded(step = "4B", points = 2, runs = 16)
    void noWriteIsLostWhenLeadersCrashAtCriticalMoments(ShardTrial trial) {
        if (trial.seed() % 2 == 0) {
            checkCrashesWhileAClientWrites(trial);
        }
        trial.checkEachMomentOfAHandover();
    }

    private static void checkCrashesWhileAClientWrites(ShardTrial trial) {
        ShardCluster cluster = withBucketsInGroup1(trial.cluster(List.of(1L, 2L), 4, SMALL_CHUNKS_AND_LOGS));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        List<String> events = List.of(
                ShardTriggerEvents.CONFIG_RECEIVED,
                ShardTriggerEvents.CHUNK_REQUESTED_OR_CONFIRMED,
                ShardTriggerEvents.CHUNK_RECEIVED,
                ShardTriggerEvents.LAST_CHUNK_RECEIVED);
        long[] delaysMicros = {0, 200, 800, 1_500, 2_500, 4_000};
        for (int round = 0; round < 4; round++) {
            String event = events.get(trial.random().nextInt(events.size()));
            Fault crash = crashOf("subject", delaysMicros[trial.random().nextInt(delaysMicros.length)], 500 * MS);
            cluster.injectFault(
                    2_000 * MS, new Effect.When(event, trial.random().nextInt(2), crash));
            PendingResult<KvResult> concurrentAppend = submitRandomAppend(cluster, client, trial);
            moveFirstBuckets(cluster, 4, 2 - round % 2);
            cluster.awaitSettled(Text.of("shard-tests.servers-crash", ShardTriggerEvents.describe(event)));
            cluster.await(Duration.ofSeconds(11), concurrentAppend::isDone);
            cluster.appendToAllBuckets(client);
        }
        cluster.expectAllWrites(client, Text.of("shard-tests.successor-continues"));
        Lab4MigrationTests.expectBucketsMoved(cluster);
    }

    private static PendingResult<KvResult> submitRandomAppend(
            ShardCluster cluster, StoreClient client, ShardTrial trial) {
        String key = cluster.keyOf(trial.random().nextInt(4), 1);
        return client.submit(command(Operation.APPEND, key, cluster.uniqueValue(key)));
    }

    @Graded(step = "4B", points = 1, runs = 3)
    void aTransferContinuesWhenThePreviousOwnerRestarts(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(List.of(1L, 2L), 10, SMALL_CHUNKS_AND_LOGS);
        cluster.join(1);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        int skippedChunks = trial.random().nextInt(8);
        Fault crash = crashOf(selector(1), trial.random().nextLong(2 * MS), 3_500 * MS);
        cluster.injectFault(3_000 * MS, new Effect.When(ShardTriggerEvents.CHUNK_RECEIVED, skippedChunks, crash));
        cluster.join(2);
        cluster.leave(1);
        cluster.runMillis(4_000);
        cluster.awaitSettled(Text.of("shard-tests.previous-owner-crashes"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.sends-remaining-chunks"));
        Lab4MigrationTests.expectBucketsMoved(cluster);
    }
}

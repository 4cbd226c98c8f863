// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the whole sharded store on a simulated cluster that runs the reference solutions of all labs. */
class ShardClusterTest {
    private static final KvResult DONE = new KvResult.Done();
    private static final int BUCKETS = 10;

    private final ShardCluster cluster = new ShardCluster(BUCKETS, 1, 2, 3);

    /** Writes a key to each bucket. The value contains the number of the bucket. */
    private void fillAllBuckets() {
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            assertThat(cluster.put(cluster.keyOf(bucket), "value " + bucket)).isEqualTo(DONE);
        }
    }

    private void assertThatNothingIsLost() {
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            assertThat(cluster.get(cluster.keyOf(bucket))).isEqualTo("value " + bucket);
        }
    }

    private void awaitMigrationToVersion(long version, long... gids) {
        cluster.runUntil(() -> cluster.haveFinishedMigration(version, gids));
    }

    // ---- a fixed configuration --------------------------------------------------------------------------------------

    @Test
    void everyKeyIsServedByTheGroupThatOwnsItsBucket() {
        cluster.join(1, 2);
        fillAllBuckets();
        assertThatNothingIsLost();
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            assertThat(List.of(cluster.bucketStatus(1, bucket), cluster.bucketStatus(2, bucket)))
                    .containsExactlyInAnyOrder(BucketStatus.SERVING, BucketStatus.ABSENT);
        }
    }

    @Test
    void theClientReportsABucketWithoutAGroup() {
        KvResult result = cluster.put(cluster.keyOf(7), "x");
        assertThat(((KvResult.GaveUp) result).reason()).contains("bucket 7 has no group: join one first");
    }

    @Test
    void aCommandWaitsForTheFirstGroup() {
        List<KvResult> results = new ArrayList<>();
        cluster.submit("client", Operation.PUT, "a", "1", results::add);
        cluster.runMillis(1_000);
        assertThat(results).isEmpty();
        cluster.join(1);
        cluster.runUntil(() -> !results.isEmpty());
        assertThat(results).containsExactly(DONE);
    }

    @Test
    void aClientFindsTheNewLeaderOfAGroup() {
        cluster.join(1);
        fillAllBuckets();
        Address leader = cluster.leader(1).orElseThrow();
        cluster.crash(leader);
        assertThatNothingIsLost();
        assertThat(cluster.append(cluster.keyOf(3), "!")).isEqualTo(DONE);
        assertThat(cluster.get(cluster.keyOf(3))).isEqualTo("value 3!");
    }

    // ---- migration --------------------------------------------------------------------------------------------------

    @Test
    void aJoiningGroupReceivesItsBucketsWithTheirData() {
        cluster.join(1);
        fillAllBuckets();
        cluster.join(2);
        awaitMigrationToVersion(2, 1, 2);
        assertThat(cluster.leaderStatus(2).getBucketsList()).hasSize(5);
        assertThatNothingIsLost();
    }

    @Test
    void aBucketOfManyChunksMovesCompletely() {
        cluster.join(1, 2);
        cluster.move(4, 1);
        List<String> keys = cluster.keysOf(4).limit(60).toList();
        keys.forEach(key -> cluster.put(key, "value of " + key));
        cluster.move(4, 2);
        awaitMigrationToVersion(3, 1, 2);
        assertThat(keys).allSatisfy(key -> assertThat(cluster.get(key)).isEqualTo("value of " + key));
        assertThat(cluster.bucket(2, 4).orElseThrow().getRecords()).isEqualTo(60);
    }

    @Test
    void laggingGroupsFollowEveryConfiguration() {
        cluster.join(1, 2);
        fillAllBuckets();
        awaitMigrationToVersion(1, 1, 2);
        int bucketFromGroup1 = firstBucketOf(1);
        int bucketFromGroup2 = firstBucketOf(2);
        cluster.dropRequests(request ->
                request.to().text().startsWith("c") && request.from().text().startsWith("g"));
        cluster.move(bucketFromGroup1, 2);
        cluster.move(bucketFromGroup2, 1);
        cluster.move(bucketFromGroup1, 1);
        cluster.move(bucketFromGroup2, 2);
        cluster.move(bucketFromGroup1, 2);
        cluster.move(bucketFromGroup2, 1);
        cluster.heal();
        awaitMigrationToVersion(7, 1, 2);
        assertThat(cluster.bucketStatus(2, bucketFromGroup1)).isEqualTo(BucketStatus.SERVING);
        assertThat(cluster.bucketStatus(1, bucketFromGroup2)).isEqualTo(BucketStatus.SERVING);
        assertThatNothingIsLost();
    }

    private int firstBucketOf(long gid) {
        return cluster.leaderStatus(gid).getBuckets(0).getBucket();
    }

    @Test
    void aReturnedBucketHasTheWritesOfItsOtherOwners() {
        cluster.join(1);
        cluster.joinWithoutRebalance(2);
        String key = cluster.keyOf(5);
        cluster.append(key, "a");
        cluster.move(5, 2);
        cluster.append(key, "b");
        cluster.move(5, 1);
        cluster.append(key, "c");
        cluster.move(5, 2);
        cluster.append(key, "d");
        awaitMigrationToVersion(5, 1, 2);
        assertThat(cluster.get(key)).isEqualTo("abcd");
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2));
        assertThat(cluster.get(key)).isEqualTo("abcd");
    }

    @Test
    void aBucketCanMoveInEveryConfiguration() {
        cluster.join(1);
        cluster.joinWithoutRebalance(2, 3);
        String key = cluster.keyOf(5);
        for (int round = 0; round < 8; round++) {
            cluster.append(key, "x");
            cluster.move(5, 2);
            cluster.move(5, 3);
            cluster.move(5, 1);
        }
        awaitMigrationToVersion(26, 1, 2, 3);
        assertThat(cluster.get(key)).isEqualTo("x".repeat(8));
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2, 3));
    }

    @Test
    void dataIsKeptWhenAllGroupsLeave() {
        cluster.join(1, 2);
        fillAllBuckets();
        cluster.leave(1L, 2L);
        awaitMigrationToVersion(2, 1, 2);
        assertThat(cluster.leaderStatus(1).getBucketsList())
                .extracting(BucketState::getStatus)
                .containsOnly(BucketStatus.FROZEN);
        cluster.join(3);
        awaitMigrationToVersion(3, 1, 2, 3);
        assertThatNothingIsLost();
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2, 3));
        cluster.leave(3L);
        cluster.join(1, 2);
        awaitMigrationToVersion(5, 1, 2, 3);
        assertThatNothingIsLost();
    }

    @Test
    void aGroupThatRejoinsServesItsFrozenBucketsImmediately() {
        cluster.join(1);
        fillAllBuckets();
        cluster.leave(1L);
        cluster.join(1);
        assertThatNothingIsLost();
        assertThat(cluster.haveFinishedDeletions(1)).isTrue();
    }

    @Test
    void aRetriedAppendTakesEffectOnceAlthoughItsBucketHasMoved() {
        cluster.join(1);
        cluster.joinWithoutRebalance(2);
        String key = cluster.keyOf(5);
        cluster.append(key, "a");
        // group 1 executes the command, but the reply is lost; the client repeats the command at the new owner
        List<KvResult> results = new ArrayList<>();
        cluster.dropMessagesTo("client");
        cluster.submit("client", Operation.APPEND, key, "b", results::add);
        cluster.runUntil(() -> cluster.storedRecords(cluster.leader(1).orElseThrow()).values().stream()
                .anyMatch(value -> value.toStringUtf8().equals("ab")));
        cluster.move(5, 2);
        awaitMigrationToVersion(3, 1, 2);
        assertThat(results).isEmpty();
        cluster.heal();
        cluster.runUntil(() -> !results.isEmpty());
        assertThat(results).containsExactly(DONE);
        assertThat(cluster.get(key)).isEqualTo("ab");
    }

    // ---- crashes ----------------------------------------------------------------------------------------------------

    @Test
    void migrationFinishesAfterRestartsWithoutClientRequests() {
        for (long pause = 0; pause < 400; pause += 19) {
            ShardCluster fresh = new ShardCluster(BUCKETS, 1, 2);
            fresh.join(1);
            for (int bucket = 0; bucket < BUCKETS; bucket++) {
                fresh.put(fresh.keyOf(bucket), "value " + bucket);
            }
            fresh.join(2);
            fresh.runMillis(pause);
            fresh.crashGroup(1);
            fresh.crashGroup(2);
            fresh.runMillis(500);
            fresh.bootGroup(1);
            fresh.bootGroup(2);
            fresh.runUntil(() -> fresh.haveFinishedMigration(2, 1, 2) && fresh.haveFinishedDeletions(1, 2));
            for (int bucket = 0; bucket < BUCKETS; bucket++) {
                assertThat(fresh.get(fresh.keyOf(bucket))).isEqualTo("value " + bucket);
            }
        }
    }

    @Test
    void aNewLeaderCommitsEarlierEntriesWithoutNewRequests() {
        cluster.join(1);
        cluster.joinWithoutRebalance(2);
        String key = cluster.keyOf(5);
        cluster.put(key, "x");
        cluster.move(5, 2);
        cluster.runUntil(() -> cluster.bucketStatus(1, 5) == BucketStatus.FROZEN);
        // after the restart, all servers have the configuration in their logs, but do not know that it is committed
        cluster.crashGroup(1);
        cluster.crashConfigServers();
        cluster.runMillis(100);
        cluster.bootGroup(1);
        cluster.runUntil(() -> cluster.bucketStatus(1, 5) == BucketStatus.FROZEN);
        cluster.bootConfigServers();
        awaitMigrationToVersion(3, 1, 2);
        assertThat(cluster.get(key)).isEqualTo("x");
    }

    @Test
    void migrationContinuesWhenThePreviousOwnerLosesItsLeader() {
        cluster.join(1);
        cluster.joinWithoutRebalance(2);
        List<String> keys = cluster.keysOf(5).limit(40).toList();
        keys.forEach(key -> cluster.put(key, "value of " + key));
        cluster.move(5, 2);
        int[] pulls = {0};
        cluster.observe(request -> pulls[0] += request.is(ShardKvServiceGrpc.getPullMethod()) ? 1 : 0);
        cluster.runUntil(() -> pulls[0] == 5);
        cluster.crash(cluster.leader(1).orElseThrow());
        awaitMigrationToVersion(3, 2);
        assertThat(keys).allSatisfy(key -> assertThat(cluster.get(key)).isEqualTo("value of " + key));
    }

    @Test
    void theStatusNamesAPreviousOwnerThatIsDown() {
        cluster.join(1);
        fillAllBuckets();
        cluster.dropRequests(request -> request.is(ShardKvServiceGrpc.getPullMethod()));
        cluster.join(2);
        cluster.leave(1L);
        cluster.runUntil(() -> cluster.leaderStatus(1).getConfigVersion() == 3);
        cluster.crashGroup(1);
        cluster.heal();
        cluster.runMillis(5_000);
        BucketState waiting = cluster.leaderStatus(2).getBuckets(0);
        assertThat(waiting.getStatus()).isEqualTo(BucketStatus.PULLING);
        assertThat(waiting.getFromGid()).isEqualTo(1);
        assertThat(waiting.getNote()).contains("of group 1 took too long");
        cluster.bootGroup(1);
        awaitMigrationToVersion(3, 2);
        assertThatNothingIsLost();
    }

    @Test
    void allServersOfAGroupStoreTheSameData() {
        cluster.join(1);
        fillAllBuckets();
        cluster.join(2, 3);
        fillAllBuckets();
        cluster.leave(1L);
        awaitMigrationToVersion(3, 1, 2, 3);
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2, 3));
        cluster.runMillis(1_000);
        for (long gid = 1; gid <= 3; gid++) {
            List<Map<ByteString, ByteString>> states = ShardCluster.servers(gid).stream()
                    .map(cluster::storedRecords)
                    .toList();
            assertThat(states.get(1)).isEqualTo(states.get(0));
            assertThat(states.get(2)).isEqualTo(states.get(0));
        }
    }

    // ---- availability -----------------------------------------------------------------------------------------------

    @Test
    void aGroupServesItsBucketsWhileItPullsOthers() {
        cluster.join(1, 2);
        fillAllBuckets();
        awaitMigrationToVersion(1, 1, 2);
        int servedBucket = firstBucketOf(1);
        cluster.dropRequests(request -> request.is(ShardKvServiceGrpc.getPullMethod())
                && request.to().text().startsWith("g2"));
        cluster.leave(2L);
        cluster.runUntil(() -> cluster.leaderStatus(1).getConfigVersion() == 2);
        assertThat(cluster.leaderStatus(1).getBucketsList())
                .extracting(BucketState::getStatus)
                .contains(BucketStatus.PULLING);
        assertThat(cluster.get(cluster.keyOf(servedBucket))).isEqualTo("value " + servedBucket);
        cluster.heal();
        awaitMigrationToVersion(2, 1);
        assertThatNothingIsLost();
    }

    @Test
    void aStoppedGroupDoesNotDelayBucketsFromARunningGroup() {
        cluster.join(1, 2);
        fillAllBuckets();
        awaitMigrationToVersion(1, 1, 2);
        List<Integer> bucketsFromGroup2 = IntStream.range(0, BUCKETS)
                .filter(bucket -> cluster.bucketStatus(2, bucket) == BucketStatus.SERVING)
                .boxed()
                .toList();
        cluster.leave(1L, 2L);
        awaitMigrationToVersion(2, 1, 2);
        cluster.crashGroup(1);
        cluster.join(3);
        for (int bucket : bucketsFromGroup2) {
            assertThat(cluster.get(cluster.keyOf(bucket))).isEqualTo("value " + bucket);
        }
    }

    // ---- deletions --------------------------------------------------------------------------------------------------

    @Test
    void thePreviousOwnerDeletesATransferredBucket() {
        cluster.join(1);
        fillAllBuckets();
        cluster.join(2);
        cluster.leave(1L);
        awaitMigrationToVersion(3, 1, 2);
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2));
        cluster.runMillis(1_000);
        assertThat(cluster.storedRecords(ShardCluster.servers(1).get(0)).values())
                .noneMatch(value -> value.toStringUtf8().startsWith("value"));
        assertThatNothingIsLost();
    }

    @Test
    void pendingDeletionsSurviveRestartsAndDoNotBlockConfigurations() {
        cluster.join(1);
        fillAllBuckets();
        cluster.dropRequests(request -> request.is(ShardKvServiceGrpc.getDeleteMethod()));
        cluster.join(2);
        cluster.move(0, 1);
        cluster.move(0, 2);
        awaitMigrationToVersion(4, 1, 2);
        assertThat(cluster.leaderStatus(2).getPendingDeletions()).isPositive();
        cluster.crashGroup(2);
        cluster.bootGroup(2);
        cluster.heal();
        awaitMigrationToVersion(4, 1, 2);
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2));
        assertThatNothingIsLost();
    }

    @Test
    void aLateDeleteDoesNotAffectAReturnedBucket() {
        cluster.join(1);
        cluster.joinWithoutRebalance(2);
        String key = cluster.keyOf(5);
        cluster.put(key, "x");
        cluster.dropRequests(request -> request.is(ShardKvServiceGrpc.getDeleteMethod())
                && request.to().text().startsWith("g1"));
        cluster.move(5, 2);
        awaitMigrationToVersion(3, 1, 2);
        cluster.move(5, 1);
        awaitMigrationToVersion(4, 1, 2);
        cluster.heal();
        cluster.runUntil(() -> cluster.haveFinishedDeletions(1, 2));
        assertThat(cluster.get(key)).isEqualTo("x");
        assertThat(cluster.bucketStatus(1, 5)).isEqualTo(BucketStatus.SERVING);
    }

    // ---- load -------------------------------------------------------------------------------------------------------

    @Test
    void concurrentAppendsTakeEffectOnceDuringMigration() {
        cluster.join(1);
        int clients = 5;
        int appendsPerClient = 40;
        int[] done = {0};
        for (int client = 0; client < clients; client++) {
            for (int number = 0; number < appendsPerClient; number++) {
                String text = "(" + client + ":" + number + ")";
                cluster.submit("client" + client, Operation.APPEND, cluster.keyOf(number % BUCKETS), text, result -> {
                    assertThat(result).isEqualTo(DONE);
                    done[0]++;
                });
            }
        }
        cluster.join(2);
        cluster.runMillis(100);
        cluster.join(3);
        cluster.crash(ShardCluster.servers(2).get(0));
        cluster.leave(1L);
        cluster.runMillis(150);
        cluster.boot(ShardCluster.servers(2).get(0));
        cluster.crashGroup(3);
        cluster.join(1);
        cluster.bootGroup(3);
        cluster.leave(2L);
        cluster.runUntil(() -> done[0] == clients * appendsPerClient);
        awaitMigrationToVersion(6, 1, 3);
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            String value = cluster.get(cluster.keyOf(bucket));
            for (int client = 0; client < clients; client++) {
                int previousPosition = -1;
                for (int number = bucket; number < appendsPerClient; number += BUCKETS) {
                    String text = "(" + client + ":" + number + ")";
                    assertThat(value.indexOf(text))
                            .isGreaterThan(previousPosition)
                            .isEqualTo(value.lastIndexOf(text));
                    previousPosition = value.indexOf(text);
                }
            }
        }
    }

    @Test
    void largeBucketsMoveInMessagesWithinTheLimit() {
        ShardCluster large = new ShardCluster(
                2, ShardOptions.DEFAULT.withService(ServiceOptions.DEFAULT.withCompactAfterBytes(1 << 20)), 1, 2);
        large.join(1);
        large.joinWithoutRebalance(2);
        List<String> keys = large.keysOf(1).limit(40).toList();
        String value = "v".repeat(300 << 10);
        keys.forEach(key -> large.put(key, value));
        int[] longestRequest = {0};
        large.observe(request -> longestRequest[0] =
                Math.max(longestRequest[0], request.payload().size()));
        large.move(1, 2);
        large.runUntil(() -> large.haveFinishedMigration(3, 1, 2) && large.haveFinishedDeletions(1, 2));
        assertThat(longestRequest[0]).isBetween(300 << 10, 1 << 20);
        assertThat(keys).allSatisfy(key -> assertThat(large.get(key)).hasSize(300 << 10));
    }
}

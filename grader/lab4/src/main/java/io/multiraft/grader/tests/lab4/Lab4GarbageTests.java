// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.shard.ShardLimits.CONFIRMATION_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.DELETE_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.DELETE_REQUEST_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.DELETION_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.EMPTY_GROUP_BYTES;
import static io.multiraft.grader.check.shard.ShardLimits.PENDING_DELETIONS;
import static io.multiraft.grader.check.shard.ShardLimits.STORED_VALUES;
import static io.multiraft.grader.check.shard.ShardLimits.STORED_VALUE_BYTES;
import static io.multiraft.grader.check.shard.ShardLimits.TOTAL_BYTES;
import static io.multiraft.grader.tests.lab4.Lab4Steps.MS;
import static io.multiraft.grader.tests.lab4.Lab4Steps.SMALL_CHUNKS_AND_LOGS;
import static io.multiraft.grader.tests.lab4.Lab4Steps.appendAndExpectAllWrites;
import static io.multiraft.grader.tests.lab4.Lab4Steps.clientThatWroteAllBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.crashOf;
import static io.multiraft.grader.tests.lab4.Lab4Steps.moveFirstBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.withBucketsInGroup1;
import static io.multiraft.kv.KvCommands.command;

import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.shard.GarbageChecker;
import io.multiraft.grader.check.shard.ShardTriggerEvents;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.time.Duration;
import java.util.List;

/** Tests that previous owners delete the buckets that they have handed over, and nothing else. */
final class Lab4GarbageTests {

    @Graded(step = "4D", points = 3, rules = "4D.6 4D.8", runs = 2)
    void theStorageDoesNotGrowHoweverOftenBucketsMove(ShardTrial trial) {
        long keys = STORED_VALUES.value();
        int valueBytes = (int) STORED_VALUE_BYTES.value();
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1);
        StoreClient client = cluster.client();
        for (int number = 0; number < keys; number++) {
            cluster.write(client, cluster.keyOf(number % 10, number / 10), valueBytes);
        }
        cluster.join(2, 3);
        cluster.awaitSettled();
        for (int round = 0; round < 2; round++) {
            cluster.leave(1);
            cluster.awaitSettled();
            cluster.join(1);
            cluster.awaitSettled();
            cluster.leave(2, 3);
            cluster.awaitSettled();
            cluster.join(2, 3);
            cluster.awaitSettled();
            cluster.appendToAllBuckets(client);
        }
        cluster.expectHandedOverDataDeleted(Text.of("shard-tests.all-received"));

        awaitLastDeletions(cluster);
        long stored = cluster.dataBytes();
        cluster.require(
                TOTAL_BYTES.admits("lab4.cost.total", stored),
                SIZE_BUDGET,
                Text.of("shard-tests.total-too-large", TOTAL_BYTES.value(), keys, valueBytes, stored));
        cluster.expectAllWrites(client, Text.of("shard-tests.keeps-own-buckets"));
        checkSessionsAreDeleted(cluster);
    }

    /** Waits as long as deletions may take. An earlier size would depend on their progress, and not only on the design. */
    private static void awaitLastDeletions(ShardCluster cluster) {
        cluster.run(DELETION_TIME.duration());
    }

    /** A group that has lost all buckets must also delete the sessions of its clients. */
    private static void checkSessionsAreDeleted(ShardCluster cluster) {
        Address leader = cluster.awaitLeader(1);
        for (int number = 0; number < 60; number++) {
            GraderClient<ShardRequest> graderClient = cluster.graderClient(5_000 + number);
            long sequence = 0;
            for (int bucket : cluster.bucketsOf(1)) {
                String key = cluster.keyOf(bucket, 5);
                cluster.call(
                        graderClient, leader, graderClient.request(++sequence, command(Operation.DELETE, key, "")));
            }
        }
        cluster.leave(1);
        cluster.awaitSettled();
        long limit = 3 * EMPTY_GROUP_BYTES.value();
        awaitLastDeletions(cluster);
        cluster.require(
                EMPTY_GROUP_BYTES.admits("lab4.cost.empty-group", cluster.dataBytes(1), limit),
                SIZE_BUDGET,
                Text.of("shard-tests.sessions-kept", limit, cluster.dataBytes(1)));
    }

    /** Delays all Delete requests that are sent within the next {@code forMicros}, each by {@code delayMicros}. */
    static void delayDeletes(ShardCluster cluster, long forMicros, long delayMicros) {
        cluster.injectFault(
                forMicros, Effect.Delay.ofRequests(List.of("all"), List.of("all"), "Delete", 1_000_000, delayMicros));
    }

    @Graded(step = "4D", points = 3, rules = "4D.2 4D.6 4D.8", runs = 16)
    void pendingDeletionsSurviveCrashesOfLeadersAndGroups(ShardTrial trial) {
        for (int crash : Cases.positionsOfRun(/* count= */ 3, /* runs= */ 16, trial.seed())) {
            checkCrashAfterLostDeletes(trial.cluster(2), crash);
        }
        trial.checkEachMomentOfAHandover();
    }

    private static void checkCrashAfterLostDeletes(ShardCluster cluster, int crash) {
        cluster.join(1);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.fillAllBuckets(client);
        delayDeletes(cluster, 4_000 * MS, 600_000 * MS); // these Deletes do not arrive before the end of the run
        cluster.join(2);
        cluster.awaitSettled(Text.of("shard-tests.no-wait-for-deletion"));
        cluster.runMillis(500);
        switch (crash) {
            case 0 -> cluster.group(2).crash(cluster.group(2).awaitLeader());
            case 1 -> cluster.group(2).crashAll();
            default -> {
                cluster.group(1).crashAll();
                cluster.group(2).crashAll();
            }
        }
        cluster.runMillis(1_000);
        cluster.group(1).restartAll();
        cluster.group(2).restartAll();
        cluster.runMillis(3_000);
        cluster.expectHandedOverDataDeleted(Text.of("shard-tests.first-deletes-lost"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.keeps-own-buckets"));
    }

    @Graded(step = "4D", points = 4, rules = "4D.3 4D.6 4D.8", runs = 6)
    void aLateDeleteDoesNotAffectABucketThatHasReturned(ShardTrial trial) {
        ShardCluster cluster = withBucketsInGroup1(trial.cluster(2));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        fillFirstBuckets(cluster, client, 3);
        boolean onlyDuplicatesAreLate = trial.random().nextBoolean();
        for (int round = 0; round < 3; round++) {
            if (onlyDuplicatesAreLate) {
                duplicateRequestsBetweenGroups(cluster);
            } else {
                delayDeletes(cluster, 1_200 * MS, 1_200 * MS);
            }
            moveFirstBuckets(cluster, 3, 2);
            cluster.awaitSettled(Text.of("shard-tests.no-wait-for-deletion"));
            cluster.appendToAllBuckets(client);
            moveFirstBuckets(cluster, 3, 1);
            cluster.awaitSettled(Text.of("shard-tests.no-wait-for-deletion"));
            cluster.appendToAllBuckets(client);
            if (trial.random().nextBoolean()) {
                cluster.move(1, 2); // group 1 loses the bucket again before the first Delete arrives
            }
            cluster.runMillis(2_000);
            appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.one-handover-only"));
            cluster.move(1, 1);
        }
        cluster.awaitSettled();
        cluster.expectHandedOverDataDeleted(Text.of("shard-tests.all-received"));
        cluster.expectAllWrites(client, Text.of("shard-tests.keeps-own-buckets"));
        trial.checkRepeatedDeletes(/* runs= */ 6);
    }

    /**
     * Writes values that together exceed the limit for a group without buckets. Larger ones would slow down a test with
     * many moves.
     */
    private static void fillFirstBuckets(ShardCluster cluster, StoreClient client, int buckets) {
        for (int bucket = 0; bucket < buckets; bucket++) {
            cluster.fill(client, bucket, GarbageChecker.LARGE_VALUE_BYTES / buckets);
        }
    }

    /** For one second, each request between groups arrives a second time, 1.5 s later, whatever its method is. */
    private static void duplicateRequestsBetweenGroups(ShardCluster cluster) {
        List<String> groups = List.of("groups");
        for (MethodDescriptor<?, ?> method :
                ShardKvServiceGrpc.getServiceDescriptor().getMethods()) {
            cluster.injectFault(
                    1_000 * MS,
                    Effect.Delay.ofRequests(groups, groups, method.getBareMethodName(), 100, 1_500 * MS)
                            .asDuplicates());
        }
    }

    @Graded(step = "4D", points = 2, rules = "4D.7 4D.8 4D.6", runs = 3)
    void aPreviousOwnerThatIsDownDoesNotBlockOthers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.fillAllBuckets(client);
        delayDeletes(cluster, 3_000 * MS, 600_000 * MS); // these Deletes do not arrive before the end of the run
        cluster.join(2, 3);
        cluster.leave(1);
        cluster.awaitSettled(Text.of("shard-tests.no-wait-for-deletion"));
        if (trial.random().nextBoolean()) {
            cluster.group(1).crashAll();
        } else {
            cluster.group(1).crash(1, 2); // the third server still replies NOT_LEADER
        }
        for (int bucket = 0; bucket < 10; bucket++) {
            cluster.move(bucket, 2 + trial.random().nextInt(2));
        }
        cluster.awaitSettled(Text.of("shard-tests.down-after-handover"));
        cluster.appendToAllBuckets(client);
        long before = countDeletes(cluster);
        cluster.run(DELETE_REQUEST_TIME.duration());
        long sent = countDeletes(cluster) - before;
        cluster.require(
                DELETE_REQUESTS.admits("lab4.cost.deletes", sent),
                RPC_BUDGET,
                Text.of(
                        "shard-tests.too-many-deletes",
                        sent,
                        DELETE_REQUEST_TIME.amount(),
                        PENDING_DELETIONS.value(),
                        DELETE_REQUESTS.value()));
        cluster.group(1).restartAll();
        cluster.expectHandedOverDataDeleted(Text.of("shard-tests.running-again", 1));
        cluster.expectAllWrites(client, Text.of("shard-tests.keeps-own-buckets"));
        checkDeletionWithSlowReplies(trial.cluster(2));
    }

    private static void checkDeletionWithSlowReplies(ShardCluster cluster) {
        Text why = Lab4MigrationTests.moveWithSlowReplies(cluster, "Delete");
        cluster.expectHandedOverDataDeleted(why);
        cluster.run(CONFIRMATION_TIME.duration());
        long before = countDeletes(cluster);
        cluster.runMillis(2_000);
        cluster.require(
                countDeletes(cluster) == before,
                RPC_BUDGET,
                Text.of("shard-tests.deletes-never-end", CONFIRMATION_TIME.amount(), why));
    }

    @Graded(step = "4D", points = 2, rules = "4D.1 4D.6 4D.8", runs = 6)
    void aBucketIsDeletedOnlyAfterTheNextOwnerHasIt(ShardTrial trial) {
        ShardCluster cluster = withBucketsInGroup1(trial.cluster(List.of(1L, 2L), 4, SMALL_CHUNKS_AND_LOGS));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        fillFirstBuckets(cluster, client, 4);
        long[] delaysMicros = {0, 200, 800, 1_500, 3_000};
        for (int round = 0; round < 4; round++) {
            String event =
                    round % 2 == 0 ? ShardTriggerEvents.LAST_CHUNK_RECEIVED : ShardTriggerEvents.DELETE_REQUESTED;
            long delayMicros = delaysMicros[trial.random().nextInt(delaysMicros.length)];
            // the new owner crashes in the first two rounds, and the previous owner crashes in the last two
            String group = ShardCluster.selector(round == 0 || round == 3 ? 2 : 1);
            Fault crash = crashOf(group, delayMicros, 600 * MS);
            cluster.injectFault(
                    3_000 * MS, new Effect.When(event, trial.random().nextInt(3), crash));
            moveFirstBuckets(cluster, 4, 2 - round % 2);
            cluster.awaitSettled(Text.of("shard-tests.groups-crash", ShardTriggerEvents.describe(event)));
            cluster.appendToAllBuckets(client);
        }
        cluster.expectHandedOverDataDeleted(Text.of("shard-tests.all-received"));

        cluster.group(2).crashAll();
        cluster.move(0, 2);
        cluster.run(Duration.ofSeconds(30)); // longer than a deletion may take
        cluster.group(2).restartAll();
        cluster.awaitSettled(Text.of("shard-tests.back-after-long-crash"));
        cluster.expectAllWrites(client, Text.of("shard-tests.kept-until-received"));
    }

    private static long countDeletes(ShardCluster cluster) {
        return cluster.countRequests(
                message -> message.methodName().equals("Delete") && cluster.isBetweenGroups(message));
    }
}

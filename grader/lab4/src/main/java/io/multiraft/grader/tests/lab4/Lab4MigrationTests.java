// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.Property.AVAILABILITY;
import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.shard.HandoverMessages.CONFIG_METHOD;
import static io.multiraft.grader.check.shard.ShardLimits.AWAITED_BUCKETS;
import static io.multiraft.grader.check.shard.ShardLimits.CATCH_UP_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_ENTRIES;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_QUERIES_OF_TWO;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.MANY_CHUNKS;
import static io.multiraft.grader.check.shard.ShardLimits.MANY_CHUNKS_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.MISSED_VERSIONS;
import static io.multiraft.grader.check.shard.ShardLimits.SLOW_REPLY;
import static io.multiraft.grader.check.shard.ShardLimits.SURPLUS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.withSurplus;
import static io.multiraft.grader.tests.lab4.Lab4Steps.MS;
import static io.multiraft.grader.tests.lab4.Lab4Steps.appendAndExpectAllWrites;
import static io.multiraft.grader.tests.lab4.Lab4Steps.clientThatWroteAllBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.errorOf;
import static io.multiraft.grader.tests.lab4.Lab4Steps.moveFirstBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.submitAppend;
import static io.multiraft.grader.tests.lab4.Lab4Steps.withBucketsInGroup1;
import static io.multiraft.kv.KvCommands.command;

import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.check.shard.ChunkTraffic;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.ShardRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Tests that buckets move between groups with all of their data, for different sequences of configurations. */
final class Lab4MigrationTests {

    @Graded(step = "4B", points = 1, runs = 3)
    void aJoiningGroupReceivesBucketsAndALeavingGroupHandsThemOver(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.join(1);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.join(2);
        cluster.awaitSettled();
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
        cluster.leave(1);
        cluster.awaitSettled();
        cluster.group(1).crashAll();
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.previous-owner-not-needed"));
        expectBucketsMoved(cluster);
    }

    /** Fails the run if no bucket was written after a move. Such a run would not have tested the migration. */
    static void expectBucketsMoved(ShardCluster cluster) {
        cluster.require(cluster.handovers() > 0, HANDOVER, Text.of("shard-tests.no-write-after-move"));
    }

    @Graded(step = "4B", points = 2, rules = "4A.2 4B.7 4B.13 4B.19 4B.20", runs = 3)
    void aBucketIsTransferredCompletelyInSeveralChunks(ShardTrial trial) {
        ShardCluster cluster =
                withBucketsInGroup1(trial.cluster(List.of(1L, 2L), 3, ShardOptions.DEFAULT.withChunkBytes(60)));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        List<String> keys = cluster.keysOf(1).limit(MANY_CHUNKS.value()).toList();
        for (String key : keys) {
            // one value exceeds the maximum size of a chunk
            cluster.write(client, key, key.equals(keys.get(7)) ? 1_500 : 30);
        }
        long chunksBefore = cluster.chunksReceived();
        cluster.move(1, 2);
        boolean inTime = cluster.isSettledWithin(MANY_CHUNKS_TIME.duration());
        cluster.awaitSettled();
        long chunks = cluster.chunksReceived() - chunksBefore;
        cluster.expectAllWrites(client, Text.of("shard-tests.moves-with-data"));
        cluster.require(
                chunks >= keys.size(),
                chunks == 0 ? HANDOVER : SIZE_BUDGET,
                Text.of("shard-tests.too-few-chunks", chunks));
        cluster.require(
                inTime,
                AVAILABILITY,
                Text.of(
                        "shard-tests.chunks-too-slow",
                        MANY_CHUNKS_TIME.duration().toMillis(),
                        chunks));
        for (String key : keys.subList(0, 5)) {
            cluster.append(client, key);
        }
        moveBackWithoutWaste(cluster);
        cluster.expectAllWrites(client, Text.of("shard-tests.moved-and-back"));
        expectBucketsMoved(cluster);
    }

    /** Moves bucket 1 to group 1. No message is lost, but the transfer lasts for many polls of the leader. */
    private static void moveBackWithoutWaste(ShardCluster cluster) {
        cluster.injectFault(
                15_000 * MS, Effect.Delay.ofReplies(List.of("groups"), List.of("groups"), "Pull", 1_000_000, 40 * MS));
        ChunkTraffic traffic = cluster.countChunks();
        long chunksBefore = cluster.chunksReceived();
        long indexBefore = cluster.group(1).commitIndex();
        cluster.move(1, 1);
        cluster.awaitSettled();
        long maxRecords = withSurplus(traffic.distinctRecords());
        cluster.require(
                SURPLUS.admits("lab4.cost.records", traffic.sentRecords(), maxRecords),
                RPC_BUDGET,
                Text.of(
                        "shard-tests.records-sent-again",
                        1,
                        traffic.distinctRecords(),
                        traffic.sentRecords(),
                        maxRecords,
                        traffic.firstSurplusChunks()));
        long chunks = cluster.chunksReceived() - chunksBefore;
        long entries = cluster.group(1).commitIndex() - indexBefore;
        cluster.require(
                SURPLUS.admits("lab4.cost.entries", entries, withSurplus(chunks)),
                RPC_BUDGET,
                Text.of("shard-tests.too-many-entries", 1, chunks, entries, withSurplus(chunks)));
    }

    @Graded(step = "4B", points = 2, rules = "4B.6", runs = 3)
    void twoGroupsCanExchangeBucketsWithoutWaitingForEachOther(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.join(1, 2);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        int firstBucket = cluster.bucketsOf(1).get(0);
        int secondBucket = cluster.bucketsOf(2).get(0);
        for (int round = 0; round < 3; round++) {
            // the lagging group still has to pull the first bucket when the other group starts to pull the second
            long lagging = round % 2 == 0 ? 2 : 1;
            cluster.disconnectFromConfigServers(lagging);
            cluster.move(firstBucket, round % 2 == 0 ? 2 : 1);
            cluster.move(secondBucket, round % 2 == 0 ? 1 : 2);
            cluster.runMillis(trial.random().nextInt(600));
            cluster.reconnectToConfigServers(lagging);
            cluster.awaitSettled(Text.of("shard-tests.sends-while-waiting"));
            appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
        }
        expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 1, rules = "4B.3", runs = 3)
    void aCommandAfterTheLossOfItsBucketInTheLogIsRejected(ShardTrial trial) {
        ShardCluster cluster = withBucketsInGroup1(trial.cluster(2));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        Address leader = cluster.awaitLeader(1);
        for (int node : cluster.group(1).others(cluster.group(1).awaitLeader())) {
            // commits are slow, so that many commands follow the configuration in the log before it is applied
            cluster.group(1).setDiskSyncTime(node, Duration.ofMillis(110));
        }
        String key = cluster.keyOf(5, 2);
        Set<String> acknowledged = new TreeSet<>();
        cluster.submit(ConfigCommands.move(5, 2));
        for (int number = 0; number < 150; number++) {
            GraderClient<ShardRequest> graderClient = cluster.graderClient(3_000 + number);
            String value = "append" + number + ";";
            graderClient.send(leader, graderClient.request(1, command(Operation.APPEND, key, value)), reply -> {
                if (reply.getError() == ErrorCode.OK) {
                    acknowledged.add(value);
                }
            });
            cluster.runMillis(4);
        }
        cluster.awaitSettled(Text.of("shard-tests.slow-disks"));
        cluster.append(client, cluster.keyOf(5));
        cluster.runMillis(1_000);
        GraderClient<ShardRequest> graderClient = cluster.graderClient(2_999);
        Optional<KvReply> read = cluster.call(
                graderClient, cluster.awaitLeader(2), graderClient.request(1, command(Operation.GET, key, "")));
        String found = read.map(reply -> reply.getValue().toStringUtf8()).orElse("");
        Set<String> missing = new TreeSet<>(acknowledged);
        missing.removeIf(found::contains);
        String quoted = '"' + String.join("\", \"", missing) + '"';
        cluster.require(
                missing.isEmpty(),
                HANDOVER,
                Text.of("shard-tests.appends-lost", key, cluster.latestConfig().version(), quoted, errorOf(read)));
        cluster.expectAllWrites(client, Text.of("shard-tests.moves-with-data"));
        expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 2, runs = 4)
    void aBucketThatReturnsHasTheWritesOfTheOwnersInBetween(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1);
        cluster.joinWithoutRebalance(2, 3);
        StoreClient client = cluster.client();
        String key = cluster.keyOf(5);
        cluster.append(client, key);
        if (trial.random().nextBoolean()) {
            // without deletions, a previous owner still has its frozen copy when the bucket returns
            Lab4GarbageTests.delayDeletes(cluster, 60_000 * MS, 60_000 * MS);
        }
        cluster.move(5, 2);
        cluster.awaitSettled(); // otherwise, group 1 could execute all writes before it loses the bucket
        cluster.append(client, key);
        for (long gid : new long[] {1, 2, 1}) {
            cluster.move(5, gid);
            cluster.append(client, key);
        }
        StoreClient other = cluster.retryingClient();
        String deletedKey = cluster.keyOf(5, 1);
        for (int round = 0; round < 4; round++) {
            other.put(deletedKey, cluster.uniqueValue(deletedKey));
            cluster.move(5, 2);
            if (trial.random().nextBoolean()) {
                other.delete(deletedKey);
            }
            cluster.move(5, 3);
            cluster.append(client, key);
            cluster.move(5, 1);
        }
        cluster.awaitSettled();
        other.delete(deletedKey);
        other.expectValue(deletedKey, null, HANDOVER, Text.of("shard-tests.key-deleted"));
        cluster.expectAllWrites(client, Text.of("shard-tests.all-writes-passed-on"));
        expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 1, rules = "4B.10", runs = 4)
    void delayedAndDuplicatedChunksChangeNothing(ShardTrial trial) {
        ShardCluster cluster = withBucketsInGroup1(trial.cluster(2));
        StoreClient client = clientThatWroteAllBuckets(cluster);
        String key = cluster.keyOf(5);
        long delayMicros = trial.random().nextLong(2_500 * MS, 4_000 * MS);
        cluster.disconnectFromConfigServers(2); // so that group 1 has a frozen copy when it receives the first Pull
        cluster.move(5, 2);
        cluster.prepareWithLatestVersion(1);
        cluster.injectFault(2_000 * MS, Effect.Delay.ofReplies(List.of("all"), List.of("all"), "Pull", 1, delayMicros));
        cluster.injectFault(
                2_000 * MS,
                Effect.Delay.ofRequests(List.of("all"), List.of("all"), "Push", 3, delayMicros)
                        .asDuplicates());
        cluster.reconnectToConfigServers(2);
        cluster.awaitSettled(Text.of("shard-tests.requested-again"));
        cluster.append(client, key);
        cluster.move(5, 1);
        cluster.append(client, key);
        // group 2 is waiting for the bucket again when the delayed chunks arrive
        cluster.disconnectFromConfigServers(1);
        cluster.move(5, 2);
        cluster.runMillis(4_500);
        cluster.reconnectToConfigServers(1);
        cluster.awaitSettled();
        cluster.append(client, key);
        cluster.expectAllWrites(client, Text.of("shard-tests.old-chunks-ignored"));
        expectBucketsMoved(cluster);
        trial.checkRepeatedChunks(/* runs= */ 4);
    }

    @Graded(step = "4B", points = 3, rules = "4B.15 4B.16 4B.17", runs = 3)
    void noDataIsLostWhenAllGroupsLeave(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1, 2);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.leave(1, 2);
        for (long gid = 1; gid <= 2; gid++) {
            cluster.require(
                    cluster.awaitVersion(gid, 2, Duration.ofSeconds(5)),
                    LIVENESS,
                    Text.of("shard-tests.leave-not-adopted", gid));
        }
        StoreClient waitingClient = cluster.client();
        String key = cluster.keyOf(trial.random().nextInt(10));
        PendingResult<KvResult> append = submitAppend(cluster, waitingClient, key);
        cluster.runMillis(800);
        cluster.require(
                !append.isDone(),
                StoreClient.isExecuted(append) ? SINGLE_OWNER : LIVENESS,
                Text.of(
                                "shard-tests.result-without-owner",
                                cluster.latestConfig().version(),
                                key,
                                append.text())
                        .breaking(StoreClient.isExecuted(append) ? "4A.5" : "4A.16"));
        cluster.join(3);
        cluster.awaitSettled(Text.of("shard-tests.last-owners-keep"));
        cluster.await(Duration.ofSeconds(10), append::isDone);
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.third-receives-all"));
        cluster.leave(3);
        cluster.join(3);
        cluster.awaitSettled(Text.of("shard-tests.third-still-has-all"));
        cluster.expectAllWrites(client, Text.of("shard-tests.third-keeps-all"));
        cluster.leave(3);
        cluster.join(2, 1);
        cluster.awaitSettled(Text.of("shard-tests.last-owner-keeps"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.third-hands-over-all"));
        expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 1, runs = 3)
    void aServerThatHasMissedConfigurationsCatchesUp(ShardTrial trial) {
        ShardOptions options =
                ShardOptions.DEFAULT.withService(ShardOptions.DEFAULT.service().withCompactAfterBytes(1_500));
        ShardCluster cluster = trial.cluster(List.of(1L, 2L, 3L), 10, options);
        cluster.join(1);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        int[] crashedServerByGid = new int[4];
        for (int gid = 1; gid <= 3; gid++) {
            crashedServerByGid[gid] = 1 + trial.random().nextInt(3);
            cluster.group(gid).crash(crashedServerByGid[gid]);
        }
        cluster.join(2, 3);
        cluster.appendToAllBuckets(client);
        cluster.leave(2);
        cluster.appendToAllBuckets(client);
        cluster.join(2);
        cluster.awaitSettled(Text.of("shard-tests.majority-runs"));
        for (int gid = 1; gid <= 3; gid++) {
            cluster.group(gid).restart(crashedServerByGid[gid]);
            cluster.group(gid).awaitLeader();
            cluster.group(gid).crash(cluster.group(gid).nodeAfter(crashedServerByGid[gid]));
        }
        cluster.leave(1);
        cluster.awaitSettled(Text.of("shard-tests.majority-runs"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.majority-ran"));
        expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 1, rules = "4B.1", runs = 1)
    void groupsCatchUpOnMoreThanAHundredConfigurations(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(List.of(700L, 5_000_000_001L), 10, ShardOptions.DEFAULT);
        cluster.join(700, 5_000_000_001L);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.gids().forEach(cluster::disconnectFromConfigServers);
        long firstOwner = cluster.ownerOf(0);
        for (int number = 0; number < MISSED_VERSIONS.value() || cluster.ownerOf(0) == firstOwner; number++) {
            // a last Move of bucket 0, if needed, ensures that at least one bucket ends up with a different owner
            int bucket = number < MISSED_VERSIONS.value() ? trial.random().nextInt(10) : 0;
            cluster.move(bucket, cluster.gids().get(cluster.ownerOf(bucket) == 700 ? 1 : 0));
        }
        cluster.gids().forEach(cluster::reconnectToConfigServers);
        cluster.require(
                cluster.isSettledWithin(CATCH_UP_TIME.duration()),
                LIVENESS,
                Text.of("shard-tests.not-caught-up", CATCH_UP_TIME.amount(), MISSED_VERSIONS.value()));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.configs-in-order"));
        expectBucketsMoved(cluster);
    }

    @Graded(step = "4B", points = 1, rules = "4B.13 4B.20", runs = 2)
    void leadersLimitTheRateOfPollsAndRetries(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.join(1);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.joinWithoutRebalance(2);
        cluster.awaitSettled();
        expectIdleGroups(cluster);
        cluster.disconnectFromConfigServers(1); // so that group 1 does not know that it has lost the buckets
        moveFirstBuckets(cluster, (int) AWAITED_BUCKETS.value(), 2);
        long before = countTransferRequests(cluster);
        cluster.run(WAITING_TIME.duration());
        long transferRequests = countTransferRequests(cluster) - before;
        cluster.require(
                WAITING_REQUESTS.admits("lab4.cost.waiting-requests", transferRequests),
                RPC_BUDGET,
                Text.of(
                        "shard-tests.too-many-pulls",
                        transferRequests,
                        WAITING_TIME.amount(),
                        WAITING_REQUESTS.value()));
        cluster.reconnectToConfigServers(1);
        cluster.awaitSettled();
        cluster.expectAllWrites(client, Text.of("shard-tests.moves-with-data"));
        for (int round = 0; round < 3; round++) {
            cluster.gids().forEach(gid -> cluster.group(gid).replaceLeader());
        }
        cluster.run(IDLE_TIME.duration()); // a new leader may push the frozen copies again
        expectIdleGroups(cluster);
        moveWithSlowReplies(trial.cluster(2), "Pull", "Push");
    }

    private static void expectIdleGroups(ShardCluster cluster) {
        long pollsBefore = countPolls(cluster);
        long transfersBefore = countTransferRequests(cluster);
        long indexBefore = cluster.group(1).commitIndex();
        cluster.run(IDLE_TIME.duration());
        long entries = cluster.group(1).commitIndex() - indexBefore;
        cluster.require(
                IDLE_ENTRIES.admits("lab4.cost.idle-entries", entries),
                RPC_BUDGET,
                Text.of("shard.log-grows-while-idle", 1, entries, IDLE_TIME.amount(), IDLE_ENTRIES.value()));
        long polls = countPolls(cluster) - pollsBefore;
        long idleTransferRequests = countTransferRequests(cluster) - transfersBefore;
        cluster.require(
                IDLE_QUERIES_OF_TWO.admits("lab4.cost.idle-queries-of-two", polls)
                        && IDLE_REQUESTS.admits("lab4.cost.idle-requests", idleTransferRequests),
                RPC_BUDGET,
                Text.of(
                        "shard-tests.idle-groups-busy",
                        polls,
                        idleTransferRequests,
                        IDLE_TIME.amount(),
                        IDLE_QUERIES_OF_TWO.value(),
                        IDLE_REQUESTS.value()));
    }

    /**
     * Moves a bucket in a new {@code cluster}, in which the replies to these {@code methods} stay slow. Returns a clause that
     * says so.
     */
    static Text moveWithSlowReplies(ShardCluster cluster, String... methods) {
        withBucketsInGroup1(cluster);
        cluster.write(cluster.client(), cluster.keyOf(0), /* paddingBytes= */ 0);
        List<String> groups = List.of("groups");
        for (String method : methods) {
            cluster.injectFault(
                    600_000 * MS,
                    Effect.Delay.ofReplies(groups, groups, method, Integer.MAX_VALUE, SLOW_REPLY.value()));
        }
        cluster.move(0, 2);
        Text why = Text.of(
                        "shard-tests.slow-replies",
                        SLOW_REPLY.amount(),
                        ShardOptions.DEFAULT.transferTimeout().toMillis())
                .breaking(List.of(methods).contains("Delete") ? "4D.8" : "4B.13");
        cluster.awaitSettled(why);
        return why;
    }

    private static long countPolls(ShardCluster cluster) {
        return cluster.countRequests(message ->
                message.method().equals(CONFIG_METHOD) && message.from().text().startsWith("g"));
    }

    private static long countTransferRequests(ShardCluster cluster) {
        return cluster.countRequests(message -> cluster.isBetweenGroups(message)
                && (message.methodName().equals("Pull") || message.methodName().equals("Push")));
    }
}

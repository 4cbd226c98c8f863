// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.shard.ShardLimits.MOVED_BUCKET_CHUNKS;
import static io.multiraft.grader.check.shard.ShardLimits.MOVED_BUCKET_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.UNMOVED_BUCKET_TIME;
import static io.multiraft.grader.tests.lab4.Lab4Steps.MS;
import static io.multiraft.grader.tests.lab4.Lab4Steps.appendAndExpectAllWrites;
import static io.multiraft.grader.tests.lab4.Lab4Steps.clientThatWroteAllBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.moveFirstBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.submitAppend;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.shard.ShardOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests that buckets are served as soon as possible, even while their group is waiting for other buckets. */
final class Lab4AvailabilityTests {

    /** Each key is a chunk, beside the first key and the session. So no chunk has time to wait for another request. */
    private static final long MORE_KEYS_IN_BUCKET = MOVED_BUCKET_CHUNKS.value() - 2;

    /**
     * Appends to a key in each of the selected buckets, with one client per bucket. Fails the run unless all clients
     * get a result within {@code timeout}. {@code why} completes "because …".
     */
    private static void expectServed(
            ShardCluster cluster, Map<Integer, StoreClient> clients, IntPredicate buckets, Limit timeout, Text why) {
        Map<Integer, PendingResult<KvResult>> appends = new TreeMap<>();
        IntStream.range(0, 10).filter(buckets).forEach(bucket -> {
            StoreClient client = clients.computeIfAbsent(bucket, none -> cluster.retryingClient());
            appends.put(bucket, submitAppend(cluster, client, cluster.keyOf(bucket)));
        });
        cluster.await(timeout.duration(), () -> appends.values().stream().allMatch(PendingResult::isDone));
        List<Integer> unanswered = appends.keySet().stream()
                .filter(bucket -> !appends.get(bucket).isDone())
                .toList();
        cluster.require(
                unanswered.isEmpty(),
                Property.AVAILABILITY,
                () -> Text.of(
                                "shard-tests.not-served",
                                Text.list(appends.keySet()),
                                why,
                                Text.list(unanswered),
                                Text.list(unanswered.stream()
                                        .map(cluster::ownerOf)
                                        .distinct()
                                        .toList()),
                                timeout.duration().toMillis(),
                                cluster.state())
                        .breaking(ruleOfService(cluster, unanswered.get(0))));
    }

    /** The rule by which {@code bucket} must be served by now. */
    private static String ruleOfService(ShardCluster cluster, int bucket) {
        if (cluster.hasArrived(bucket)) {
            return cluster.hasJustMoved(bucket) ? "4C.2" : "4C.1";
        }
        return cluster.isAnyHandoverRefused() ? "4C.4" : "4C.3";
    }

    /** Fails the run if all buckets are served, although the data of the selected ones cannot have arrived yet. */
    private static void expectNotAllServed(ShardCluster cluster, IntPredicate buckets) {
        cluster.require(
                IntStream.range(0, 10).noneMatch(buckets) || !cluster.isSettledWithin(Duration.ofMillis(1)),
                Property.SINGLE_OWNER,
                Text.of("shard-tests.served-too-early"));
    }

    @Graded(step = "4C", points = 6, rules = "4C.1", runs = 4)
    void bucketsThatDoNotMoveAreServedWhileTheirGroupWaitsForOthers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1, 2, 3);
        cluster.awaitSettled();
        StoreClient client = clientThatWroteAllBuckets(cluster);
        long downGid = 1L + trial.random().nextInt(3);
        List<Integer> awaitedBuckets = cluster.bucketsOf(downGid);
        cluster.group(downGid).crashAll();
        cluster.leave(downGid);
        cluster.runMillis(trial.random().nextInt(500));
        Text why = Text.of("shard-tests.unmoved", downGid);
        Map<Integer, StoreClient> clients = new HashMap<>();
        for (int round = 0; round < 5; round++) {
            expectServed(cluster, clients, bucket -> !awaitedBuckets.contains(bucket), UNMOVED_BUCKET_TIME, why);
            cluster.runMillis(400);
        }
        expectNotAllServed(cluster, awaitedBuckets::contains);
        cluster.group(downGid).restartAll();
        cluster.awaitSettled(Text.of("shard-tests.running-again", downGid));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.hands-over-all", downGid));
    }

    @Graded(step = "4C", points = 6, rules = "4C.2", runs = 4)
    void aReceivedBucketIsServedWhileItsGroupWaitsForOthers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1, 2);
        cluster.awaitSettled();
        StoreClient client = clientThatWroteAllBuckets(cluster);
        long first = 1L + trial.random().nextInt(2);
        // groups 1 and 2 are down in turn, because group 3 may pull from either of them first
        for (long downGid : List.of(first, 3 - first)) {
            checkBucketsFromTheRunningGroupAreServed(cluster, downGid);
            cluster.join(1, 2);
            cluster.leave(3);
            cluster.awaitSettled(Text.of("shard-tests.all-running"));
        }
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
    }

    private static void checkBucketsFromTheRunningGroupAreServed(ShardCluster cluster, long downGid) {
        List<Integer> awaitedBuckets = cluster.bucketsOf(downGid);
        cluster.leave(1, 2);
        cluster.awaitSettled();
        cluster.prepareWithLatestVersion(1);
        cluster.prepareWithLatestVersion(2);
        cluster.group(downGid).crashAll();
        cluster.join(3);
        Text why = Text.of("shard-tests.other-owner-runs", 3 - downGid, downGid);
        Map<Integer, StoreClient> clients = new HashMap<>();
        for (int round = 0; round < 3; round++) {
            Limit timeout = round == 0 ? MOVED_BUCKET_TIME : UNMOVED_BUCKET_TIME;
            expectServed(cluster, clients, bucket -> !awaitedBuckets.contains(bucket), timeout, why);
        }
        expectNotAllServed(cluster, awaitedBuckets::contains);
        cluster.group(downGid).restartAll();
        cluster.awaitSettled(Text.of("shard-tests.running-again", downGid));
    }

    @Graded(step = "4C", points = 4, runs = 3)
    void theTransferOfALargeBucketDoesNotDelayOthers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(List.of(1L, 2L), 10, ShardOptions.DEFAULT.withChunkBytes(1));
        cluster.join(1, 2);
        cluster.awaitSettled();
        StoreClient client = clientThatWroteAllBuckets(cluster);
        int largeBucket = cluster.bucketsOf(1).get(trial.random().nextInt(5));
        cluster.keysOf(largeBucket).limit(80).toList().forEach(key -> cluster.write(client, key, 10));
        for (String method : List.of("Pull", "Push")) {
            cluster.injectFault(
                    20_000 * MS,
                    Effect.Delay.ofReplies(List.of("groups"), List.of("groups"), method, 1_000_000, 80 * MS));
        }
        cluster.move(largeBucket, 2);
        Text why = Text.of("shard-tests.only-large-bucket-moves", largeBucket);
        Map<Integer, StoreClient> clients = new HashMap<>();
        for (int round = 0; round < 5; round++) {
            expectServed(cluster, clients, bucket -> bucket != largeBucket, UNMOVED_BUCKET_TIME, why);
            cluster.runMillis(300);
        }

        cluster.awaitSettled();
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
    }

    @Graded(step = "4C", points = 1, rules = "4C.4", runs = 1)
    void bucketsThatAreNotReadyDoNotDelayOthers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(2);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.leave(2);
        cluster.joinWithoutRebalance(1, 2, 3);
        moveFirstBuckets(cluster, 5, 2);
        cluster.move(5, 3);
        cluster.awaitSettled();
        if (cluster.countRequests(request -> request.methodName().equals("Pull")) == 0) {
            // below, group 2 cannot adopt the version that would tell it where to push its buckets
            checkNewOwnerThatIsNotReady(trial.cluster(3), 2);
            checkNewOwnerThatIsNotReady(trial.cluster(3), 3);
            return;
        }
        cluster.group(3).crashAll();
        cluster.move(5, 2); // from now on, group 2 waits for bucket 5 and adopts no other configuration
        cluster.leave(2, 3);
        Text why = Text.of("shard-tests.some-are-ready");
        expectServed(cluster, new HashMap<>(), bucket -> bucket > 5, MOVED_BUCKET_TIME, why);
        expectNotAllServed(cluster, bucket -> bucket <= 5);
        cluster.group(3).restartAll();
        cluster.awaitSettled(Text.of("shard-tests.all-running"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
    }

    /** Group 1 hands over its buckets to groups 2 and 3, of which one replies NOT_YET to each Push. */
    private static void checkNewOwnerThatIsNotReady(ShardCluster cluster, long laggingGid) {
        cluster.join(1);
        cluster.joinWithoutRebalance(2, 3);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        cluster.disconnectFromConfigServers(laggingGid);
        cluster.leave(1);
        Text why = Text.of("shard-tests.other-new-owner-lags", laggingGid);
        expectServed(cluster, new HashMap<>(), bucket -> cluster.ownerOf(bucket) != laggingGid, MOVED_BUCKET_TIME, why);
        cluster.reconnectToConfigServers(laggingGid);
        cluster.awaitSettled(Text.of("shard-tests.all-connected"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
    }

    @Graded(step = "4C", points = 6, rules = "4C.3", runs = 16)
    void anUnreachableGroupDelaysOnlyItsOwnTransfers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(List.of(1L, 2L, 3L, 4L), 10, ShardOptions.DEFAULT.withChunkBytes(1));
        long[] joinedGids =
                LongStream.rangeClosed(1, 3 + trial.random().nextInt(2)).toArray();
        cluster.join(joinedGids);
        cluster.awaitSettled();
        StoreClient client = clientThatWroteAllBuckets(cluster);
        Config before = cluster.latestConfig();
        long unreachableGid = 1L + trial.random().nextInt(3);
        boolean crashed = trial.random().nextBoolean();
        IntStream.range(0, 10)
                .filter(bucket -> cluster.ownerOf(bucket) != unreachableGid)
                .boxed()
                .flatMap(bucket -> cluster.keysOf(bucket).skip(1).limit(MORE_KEYS_IN_BUCKET))
                .forEach(key -> client.put(key, cluster.uniqueValue(key)));
        makeUnreachable(cluster, unreachableGid, crashed);
        moveBucketsFrom(cluster, trial, unreachableGid, joinedGids.length);
        Config after = cluster.latestConfig();
        IntPredicate movesFromUnreachable = bucket -> before.buckets().get(bucket) == unreachableGid
                && after.buckets().get(bucket) != unreachableGid;
        IntPredicate mustBeServed = bucket -> {
            long from = before.buckets().get(bucket);
            long to = after.buckets().get(bucket);
            return to != Config.UNASSIGNED
                    && (to == unreachableGid ? !crashed && from == unreachableGid : from != unreachableGid);
        };
        Map<Integer, StoreClient> clients = new HashMap<>();
        Text why = crashed
                ? Text.of("shard-tests.other-group-down", unreachableGid)
                : Text.of("shard-tests.other-group-cut-off", unreachableGid);
        for (int round = 0; round < 4; round++) {
            expectServed(cluster, clients, mustBeServed, round == 0 ? MOVED_BUCKET_TIME : UNMOVED_BUCKET_TIME, why);
            cluster.runMillis(200);
        }
        expectNotAllServed(cluster, movesFromUnreachable);
        cluster.healNetwork();
        cluster.group(unreachableGid).restartAll();
        cluster.awaitSettled(Text.of("shard-tests.all-connected"));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.moves-with-data"));
    }

    /** Crashes a group if {@code crashed}; otherwise disconnects it from all other groups. */
    private static void makeUnreachable(ShardCluster cluster, long unreachableGid, boolean crashed) {
        if (crashed) {
            cluster.group(unreachableGid).crashAll();
            return;
        }
        cluster.gids().stream()
                .filter(gid -> gid != unreachableGid)
                .forEach(gid -> cluster.disconnectGroups(unreachableGid, gid));
    }

    /** Creates a configuration in which group {@code unreachableGid} loses buckets. */
    private static void moveBucketsFrom(ShardCluster cluster, ShardTrial trial, long unreachableGid, int joinedGroups) {
        List<Long> leaving = new ArrayList<>(List.of(unreachableGid));
        if (trial.random().nextBoolean()) {
            leaving.add(unreachableGid % 3 + 1);
        }
        switch (joinedGroups == 3
                ? trial.random().nextInt(3)
                : 1 + trial.random().nextInt(2)) {
            case 0 -> cluster.join(4);
            case 1 -> cluster.leave(leaving.stream().mapToLong(Long::longValue).toArray());
            default -> cluster.move(cluster.bucketsOf(unreachableGid).get(0), unreachableGid % 3 + 1);
        }
    }
}

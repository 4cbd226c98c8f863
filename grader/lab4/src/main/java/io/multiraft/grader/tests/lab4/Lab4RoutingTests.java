// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.shard.HandoverMessages.COMMAND_METHOD;
import static io.multiraft.grader.check.shard.HandoverMessages.CONFIG_METHOD;
import static io.multiraft.grader.check.shard.ShardLimits.EXTRA_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.RESULT_AFTER_OUTAGE;
import static io.multiraft.grader.check.shard.ShardLimits.RETRIES;
import static io.multiraft.grader.check.shard.ShardLimits.RETRY_QUERIES;
import static io.multiraft.grader.check.shard.ShardLimits.RETRY_TIME;
import static io.multiraft.grader.tests.lab4.Lab4Steps.appendAndExpectAllWrites;
import static io.multiraft.grader.tests.lab4.Lab4Steps.clientThatWroteAllBuckets;
import static io.multiraft.grader.tests.lab4.Lab4Steps.expectExecuted;
import static io.multiraft.grader.tests.lab4.Lab4Steps.expectWrongGroup;
import static io.multiraft.grader.tests.lab4.Lab4Steps.submitAppend;
import static io.multiraft.kv.KvCommands.command;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.lab4.harness.ShardHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ShardCluster;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.ShardRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Tests buckets and the routing of commands. In each test, the configuration is created by a single Join. */
final class Lab4RoutingTests {

    /** Three groups that have joined; in some runs, their gids are large. */
    private static ShardCluster threeJoinedGroups(ShardTrial trial) {
        List<Long> gids = trial.random().nextBoolean() ? List.of(1L, 2L, 3L) : List.of(200L, 201L, 5_000_000_000L);
        ShardCluster cluster = trial.cluster(gids, 10, ShardOptions.DEFAULT);
        cluster.join(Longs.toArray(gids));
        return cluster;
    }

    @Graded(step = "4A", points = 1, rules = "4A.8", runs = 4)
    void eachCommandIsExecutedByTheGroupThatOwnsItsBucket(ShardTrial trial) {
        ShardCluster cluster = threeJoinedGroups(trial);
        StoreClient client = cluster.client();
        for (int bucket = 0; bucket < 10; bucket++) {
            String key = cluster.keyOf(bucket);
            String value = cluster.uniqueValue(key);
            client.put(key, value);
            client.expectValue(key, value, LINEARIZABILITY, Text.of("shard-tests.just-written"));
            Optional<Long> group = cluster.groupThatWrote(key, value);
            long owner = cluster.ownerOf(bucket);
            Text executor = group.map(gid -> Text.of("shard.group", gid)).orElse(Text.of("shard-tests.no-store"));
            cluster.require(
                    group.equals(Optional.of(owner)),
                    SINGLE_OWNER,
                    Text.of("shard-tests.wrong-executor", bucket, owner, executor)
                            .breaking(group.isPresent() ? "4A.5" : "4A.8"));
        }
        cluster.writeToAllBuckets(client);
        cluster.appendToAllBuckets(client);
        client.delete(cluster.keyOf(3, 1));
        cluster.expectAllWrites(cluster.client(), Text.of("shard-tests.config-unchanged"));
    }

    @Graded(step = "4A", points = 1, rules = "4A.3 4A.5", runs = 3)
    void aServerRejectsCommandsOnBucketsThatItsGroupDoesNotOwn(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        GraderClient<ShardRequest> client = cluster.graderClient(77);
        ShardRequest beforeJoin = client.request(1, command(Operation.PUT, cluster.keyOf(4), "early;"));
        expectWrongGroup(cluster, client, cluster.awaitLeader(1), beforeJoin);
        cluster.join(1, 2);
        cluster.awaitSettled();

        long sequence = 1;
        for (long gid = 1; gid <= 2; gid++) {
            long owner = 3 - gid;
            String key = cluster.keyOf(cluster.bucketsOf(owner).get(0));
            Address other = cluster.awaitLeader(gid);
            String value = "right" + gid + ";";
            ShardRequest put = client.request(++sequence, command(Operation.PUT, key, value));
            // the version that a client sends says nothing about ownership
            for (long version : List.of(1L << 40, 0L)) {
                expectWrongGroup(
                        cluster,
                        client,
                        other,
                        put.toBuilder().setConfigVersion(version).build());
            }
            expectExecuted(cluster, client, cluster.awaitLeader(owner), put, "4A.5", "4A.3");
            expectWrongGroup(cluster, client, other, client.request(++sequence, command(Operation.GET, key, "")));
            expectWrongGroup(cluster, client, other, client.request(++sequence, command(Operation.DELETE, key, "")));
            ShardRequest get = client.request(++sequence, command(Operation.GET, key, ""));
            String found = expectExecuted(cluster, client, cluster.awaitLeader(owner), get, "4A.5")
                    .getValue()
                    .toStringUtf8();
            cluster.require(found.equals(value), SINGLE_OWNER, Text.of("shard-tests.value-changed", key, owner, found));
        }
    }

    @Graded(step = "4A", points = 2, rules = "4A.1", runs = 2)
    void keysOfDifferentBucketsNeverCollide(ShardTrial trial) {
        int nBuckets = 9_000;
        ShardCluster cluster = trial.cluster(List.of(1L), nBuckets, ShardOptions.DEFAULT);
        cluster.join(1);
        StoreClient client = cluster.retryingClient();
        for (Map.Entry<String, String> pair :
                collidingKeyPairs(trial.random(), nBuckets, 12).entrySet()) {
            cluster.write(client, pair.getKey(), 0);
            cluster.write(client, pair.getValue(), 0);
            client.expectValue("/" + pair.getKey(), null, LINEARIZABILITY, Text.of("shard-tests.never-written"));
        }
        for (String key : List.of("", "/", "0", "\0", "\uffff", "1/", "k/1", "bucket/")) {
            cluster.write(client, key, 0);
        }
        cluster.expectAllWrites(client, Text.of("shard-tests.independent-keys"));
    }

    /**
     * Pairs of keys in different buckets that collide if a server stores each key with its decimal bucket number as a
     * prefix, and no separator: for example, key "k" in bucket 123 and key "3k" in bucket 12.
     */
    private static Map<String, String> collidingKeyPairs(SimRandom random, int nBuckets, int count) {
        Map<String, String> pairs = new TreeMap<>();
        while (pairs.size() < count) {
            String key = Integer.toString(random.nextInt(1_000_000), 36);
            String prefix = Integer.toString(bucketOf(key, nBuckets));
            for (int digits = 1; digits < prefix.length(); digits++) {
                String longer = prefix.substring(digits) + key;
                if (bucketOf(longer, nBuckets) == Integer.parseInt(prefix.substring(0, digits))) {
                    pairs.put(key, longer);
                }
            }
        }
        return pairs;
    }

    private static int bucketOf(String key, int nBuckets) {
        return Key2BucketID.of(ByteString.copyFromUtf8(key), nBuckets);
    }

    @Graded(step = "4A", points = 2, rules = "4A.12 4A.13 4A.shard-client", runs = 3)
    void aClientFindsTheLeaderOfEachGroupAndItsSuccessor(ShardTrial trial) {
        ShardCluster cluster = threeJoinedGroups(trial);
        StoreClient client = clientThatWroteAllBuckets(cluster);
        expectLeadersRemembered(cluster, client);
        cluster.configServers().crashAll();
        cluster.gids()
                .forEach(gid -> cluster.group(gid).crash(cluster.group(gid).awaitLeader()));
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.no-config-needed"));
        cluster.configServers().restartAll();
        cluster.run(KvClientOptions.DEFAULT.deadline()); // the queries from the time of the outage end
        cluster.appendToAllBuckets(client);
        expectLeadersRemembered(cluster, client);
        trial.checkClientInEachPartition();
    }

    private static void expectLeadersRemembered(ShardCluster cluster, StoreClient client) {
        long before = cluster.countRequests(message -> message.from().equals(client.address()));
        int commands = 0;
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 3; i++) { // successive commands go to different groups
                for (long gid : cluster.gids()) {
                    cluster.append(client, cluster.keyOf(cluster.bucketsOf(gid).get(i)));
                    commands++;
                }
            }
        }
        long requests = cluster.countRequests(message -> message.from().equals(client.address())) - before;
        long maxRequests = commands + EXTRA_REQUESTS.value();
        cluster.require(
                EXTRA_REQUESTS.admits("lab4.cost.requests", requests, maxRequests),
                RPC_BUDGET,
                Text.of("shard-tests.leaders-forgotten", commands, maxRequests, requests));
    }

    @Graded(step = "4A", points = 1, rules = "4A.15 4A.16", runs = 3)
    void aCommandWaitsForAGroupThatOwnsItsBucket(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(1);
        Duration deadline = Duration.ofSeconds(3);
        StoreClient client = cluster.client(KvClientOptions.DEFAULT.withDeadline(deadline));
        cluster.runMillis(1_000);
        int bucket = trial.random().nextInt(10);
        Duration begin = cluster.now();
        PendingResult<KvResult> unassigned = client.submit(command(Operation.PUT, cluster.keyOf(bucket), "without;"));
        cluster.await(deadline.plus(TestedClient.OF_LAB_4.deadlineTolerance().duration()), unassigned::isDone);
        Duration time = cluster.now().minus(begin);
        Text result = unassigned.text();
        cluster.require(
                unassigned.result().orElse(null) instanceof KvResult.GaveUp gaveUp
                        && gaveUp.reason().contains(ShardHarness.noGroupReason(bucket))
                        && time.compareTo(deadline) >= 0,
                LIVENESS,
                Text.of("shard-tests.no-reason-at-deadline", bucket, time.toMillis(), result)
                        .breaking(unassigned.isDone() ? "4A.16" : "4A.15"));
        PendingResult<KvResult> waiting = client.submit(command(Operation.PUT, cluster.keyOf(bucket), "waiting;"));
        cluster.runMillis(500);
        cluster.join(1);
        cluster.await(RESULT_AFTER_OUTAGE.duration(), waiting::isDone);
        if (!StoreClient.isExecuted(waiting)) {
            Text problem = Text.of("shard-tests.still-waits-after-join", waiting.text());
            cluster.awaitSettled(); // a group that does not serve its buckets is no fault of the client
            throw new Violation(LIVENESS, problem);
        }
    }

    @Graded(step = "4A", points = 1, rules = "4A.14 4A.one-query", runs = 2)
    void aRoutingClientRetriesWithBackoff(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.disconnectFromConfigServers(2); // so group 2 has no configuration and rejects all commands
        cluster.join(1, 2);
        StoreClient client = cluster.client();
        cluster.write(client, cluster.keyOf(cluster.bucketsOf(1).get(0)), 0);
        expectBackoff(cluster, client, cluster.bucketsOf(2).get(0), Text.of("shard-tests.group-rejects"));
        // The client's command and the queries of group 2 reach their deadline of 10 s. The group must query again.
        cluster.runMillis(11_000);
        cluster.reconnectToConfigServers(2);
        cluster.writeToAllBuckets(client);
        cluster.group(1).crashAll();
        expectBackoff(cluster, client, cluster.bucketsOf(1).get(0), Text.of("shard-tests.group-down"));
        cluster.group(1).restartAll();
    }

    private static void expectBackoff(ShardCluster cluster, StoreClient client, int bucket, Text groupDescription) {
        long requestsBefore = cluster.countRequests(requestsOf(client, COMMAND_METHOD));
        long queriesBefore = cluster.countRequests(requestsOf(client, CONFIG_METHOD));
        client.submit(command(Operation.PUT, cluster.keyOf(bucket), "retry" + bucket + ";"));
        cluster.run(RETRY_TIME.duration());
        long sent = cluster.countRequests(requestsOf(client, COMMAND_METHOD)) - requestsBefore;
        long queries = cluster.countRequests(requestsOf(client, CONFIG_METHOD)) - queriesBefore;
        cluster.require(
                sent >= 2
                        && RETRIES.admits("lab4.cost.retries", sent)
                        && RETRY_QUERIES.admits("lab4.cost.retry-queries", queries),
                RPC_BUDGET,
                Text.of(
                                "shard-tests.wrong-retry-rate",
                                RETRIES.value(),
                                bucket,
                                groupDescription,
                                sent,
                                queries,
                                RETRY_TIME.amount(),
                                RETRY_QUERIES.value())
                        .breaking(sent < 2 ? "4A.shard-client" : "4A.14"));
    }

    private static Predicate<Message> requestsOf(StoreClient client, String method) {
        return message ->
                message.from().equals(client.address()) && message.method().equals(method);
    }

    @Graded(step = "4A", points = 1, rules = "4A.10", runs = 3)
    void aClientUsesOneIdAndOneSequenceForAllGroups(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.join(1, 2);
        StoreClient client = cluster.client();
        StoreClient other = cluster.client();
        cluster.writeToAllBuckets(client);
        int bucket = cluster.bucketsOf(2).get(0);
        cluster.dropRepliesFrom(2, client);
        String key = cluster.keyOf(bucket);
        PendingResult<KvResult> append = submitAppend(cluster, client, key);
        cluster.runMillis(3_000);
        cluster.healNetwork();
        cluster.await(Duration.ofSeconds(8), append::isDone);
        cluster.require(StoreClient.isExecuted(append), LIVENESS, Text.of("shard-tests.retry-fails", append.text()));
        cluster.appendToAllBuckets(other);
        cluster.appendToAllBuckets(client);
        cluster.expectAllWrites(other, Text.of("shard-tests.retry-changes-nothing"));
        checkSequenceNumbers(cluster, client);
        Set<Long> sharedIds = new HashSet<>(clientIds(cluster, client));
        sharedIds.retainAll(clientIds(cluster, other));
        cluster.require(sharedIds.isEmpty(), EXACTLY_ONCE, Text.of("shard-tests.shared-id", sharedIds));
        checkRestartedClient(cluster, client);
    }

    /** The sessions of a client remain when it restarts. So it must choose a new id, or continue its numbers. */
    private static void checkRestartedClient(ShardCluster cluster, StoreClient client) {
        ShardRequest before = lastRequest(cluster, client);
        cluster.restart(client);
        PendingResult<KvResult> append = submitAppend(cluster, client, cluster.keyOf(0));
        cluster.await(Duration.ofSeconds(3), () -> !lastRequest(cluster, client).equals(before));
        ShardRequest after = lastRequest(cluster, client);
        cluster.require(
                after.equals(before)
                        || after.getClientId() != before.getClientId()
                        || after.getSequence() > before.getSequence(),
                EXACTLY_ONCE,
                Text.of(
                        "shard-tests.id-reused-after-restart",
                        client.address(),
                        after.getClientId(),
                        after.getSequence(),
                        before.getSequence()));
        cluster.await(Duration.ofSeconds(11), append::isDone);
        cluster.expectAllWrites(client, Text.of("shard-tests.config-unchanged"));
    }

    private static ShardRequest lastRequest(ShardCluster cluster, StoreClient client) {
        return Iterables.getLast(cluster.requestsMatching(requestsOf(client, COMMAND_METHOD)))
                .parse(ShardRequest.parser());
    }

    private static List<Long> clientIds(ShardCluster cluster, StoreClient client) {
        return cluster.requestsMatching(requestsOf(client, COMMAND_METHOD)).stream()
                .map(message -> message.parse(ShardRequest.parser()).getClientId())
                .distinct()
                .toList();
    }

    /**
     * Checks that the sequence numbers of a client are positive, increase with each command, and stay the same in
     * retries.
     */
    private static void checkSequenceNumbers(ShardCluster cluster, StoreClient client) {
        List<Long> ids = clientIds(cluster, client);
        cluster.require(ids.size() == 1, EXACTLY_ONCE, Text.of("shard-tests.several-ids", client.address(), ids));
        Map<Long, ShardRequest> bySequence = new TreeMap<>();
        long last = 0;
        for (Message message : cluster.requestsMatching(requestsOf(client, COMMAND_METHOD))) {
            ShardRequest request = message.parse(ShardRequest.parser());
            ShardRequest earlier = bySequence.putIfAbsent(request.getSequence(), request);
            long sequence = request.getSequence();
            Text number = last == 0
                    ? Text.of("shard-tests.first-number", sequence)
                    : Text.of("shard-tests.later-number", sequence, last);
            cluster.require(
                    earlier == null || earlier.getCommand().equals(request.getCommand()),
                    EXACTLY_ONCE,
                    Text.of("shard-tests.number-reused", client.address(), sequence));
            cluster.require(
                    sequence >= last && sequence >= 1,
                    EXACTLY_ONCE,
                    Text.of("shard-tests.number-too-low", client.address(), number)
                            .breaking(earlier == null ? "4A.10" : "4A.11"));
            last = sequence;
        }
        long commands = bySequence.values().stream()
                .map(request -> request.getCommand())
                .distinct()
                .count();
        cluster.require(
                commands == bySequence.size(),
                EXACTLY_ONCE,
                Text.of("shard-tests.several-numbers", commands, bySequence.size()));
    }

    @Graded(step = "4A", points = 1, runs = 3)
    void aGroupThatIsDownDoesNotAffectTheOthers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(3);
        cluster.join(1, 2, 3);
        cluster.writeToAllBuckets(cluster.client());
        long downGid = 1L + trial.random().nextInt(3);
        cluster.group(downGid).crashAll();
        StoreClient blockedClient = cluster.client();
        PendingResult<KvResult> blocked = blockedClient.submit(
                command(Operation.GET, cluster.keyOf(cluster.bucketsOf(downGid).get(0)), ""));
        StoreClient client = cluster.client();
        for (int bucket = 0; bucket < 10; bucket++) {
            if (cluster.ownerOf(bucket) != downGid) {
                cluster.append(client, cluster.keyOf(bucket));
            }
        }
        cluster.require(
                !StoreClient.isExecuted(blocked),
                SINGLE_OWNER,
                Text.of("shard-tests.executed-while-down", downGid, blocked.text()));
        cluster.group(downGid).restartAll();
        cluster.await(Duration.ofSeconds(11), blocked::isDone);
        cluster.expectAllWrites(client, Text.of("shard-tests.groups-running-again"));
    }

    @Graded(step = "4A", points = 1, rules = "4A.9", runs = 3)
    void aRestartedGroupServesWithoutTheConfigServers(ShardTrial trial) {
        ShardCluster cluster = trial.cluster(2);
        cluster.join(1, 2);
        StoreClient client = cluster.retryingClient();
        cluster.writeToAllBuckets(client);
        cluster.runMillis(500);
        cluster.configServers().crashAll();
        cluster.group(1).crashAll();
        cluster.group(2).crashAll();
        cluster.runMillis(1_000);
        cluster.group(1).restartAll();
        cluster.group(2).restartAll();
        appendAndExpectAllWrites(cluster, client, Text.of("shard-tests.config-stored"));
    }
}

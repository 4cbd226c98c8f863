// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.kv.KvCommands.command;

import com.google.protobuf.ByteString;
import io.multiraft.grader.campaign.GraderClient;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tests for commands that go through the log, with clients that send each command once. */
final class Lab2OperationTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(200);

    /** A server must reply to any request within this time, which is a little longer than its request timeout. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    /** A character that has two bytes as UTF-8. All limits are in bytes. */
    private static final String TWO_BYTES = "\u00fc";

    // ---- effects of commands --------------------------------------------------------------------------------------

    @Graded(step = "2A", points = 2, runs = 3)
    void getPutAppendAndDeleteDoWhatTheySay(KvTrial trial) {
        for (int size : new int[] {1, 3, 5}) {
            KvCluster cluster = trial.cluster(size);
            cluster.run(Duration.ofSeconds(1));
            StoreClient client = cluster.nonRetryingClient();
            client.expectValue("k", null, Property.LINEARIZABILITY, "nothing has been written yet");
            client.put("k", "1");
            client.expectValue("k", "1", Property.LINEARIZABILITY, "1 was put");
            client.put("k", "2");
            client.append("k", "3");
            client.append("k", "3");
            client.expectValue("k", "233", Property.LINEARIZABILITY, "2 was put, and 3 was appended twice");
            client.append("new", "a");
            client.expectValue("new", "a", Property.LINEARIZABILITY, "an append must create a key that does not exist");
            cluster.expect(
                    client.delete("k"),
                    Property.LINEARIZABILITY,
                    "A delete of an existing key must succeed, but it returned an error");
            cluster.expect(
                    !client.delete("k"),
                    Property.LINEARIZABILITY,
                    "A second delete of the same key must result in NO_SUCH_KEY, but it succeeded");
            client.expectValue("k", null, Property.LINEARIZABILITY, "it was deleted");
            client.put("k", "");
            client.expectValue("k", "", Property.LINEARIZABILITY, "an empty value was put");
            cluster.expectLinearizable();
        }
    }

    @Graded(step = "2A", points = 2, rules = "2A.9", runs = 3)
    void anyByteStringIsAValidKeyAndDifferentKeysDoNotCollide(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        cluster.awaitLeader();
        StoreClient client = cluster.nonRetryingClient();
        // AaAa and BBBB have the same Java hash code, and the last key has a negative one
        List<String> keys = List.of(
                "",
                "a",
                "aa",
                "a/b",
                "a/",
                "/",
                "AaAa",
                "BBBB",
                "\u0000",
                "a\u0000",
                "\u00ff\u00ff",
                "鍵",
                "polygenelubricants");
        keys.forEach(key -> client.put(key, "value of " + key));
        for (String key : keys) {
            client.expectValue(key, "value of " + key, Property.LINEARIZABILITY, "each key must have its own value");
        }
        client.delete("a");
        client.delete("");
        for (String key : keys) {
            String value = key.equals("a") || key.isEmpty() ? null : "value of " + key;
            client.expectValue(key, value, Property.LINEARIZABILITY, "only the keys \"\" and \"a\" were deleted");
        }
        checkBinaryKeys(cluster);
    }

    private static void checkBinaryKeys(KvCluster cluster) {
        GraderClient<KvRequest> graderClient = cluster.graderClient(3);
        List<KvCommand> puts = List.of(
                put(new byte[] {(byte) 0xff, 0, (byte) 0x80}, new byte[] {(byte) 0xc0, (byte) 0x80, 0}),
                put(new byte[] {(byte) 0xff, 0, (byte) 0x81}, new byte[] {(byte) 0xc0, (byte) 0x81}),
                put(new byte[] {(byte) 0x80}, new byte[] {(byte) 0xff}),
                put(new byte[] {(byte) 0x81}, new byte[] {(byte) 0xfe}));
        int leader = cluster.awaitLeader();
        long sequence = 0;
        for (KvCommand put : puts) {
            call(cluster, graderClient, leader, ++sequence, put);
        }
        for (KvCommand put : puts) {
            KvCommand get =
                    put.toBuilder().setOperation(Operation.GET).clearValue().build();
            KvReply found = call(cluster, graderClient, leader, ++sequence, get);
            cluster.expect(
                    found.getValue().equals(put.getValue()),
                    Property.LINEARIZABILITY,
                    "Keys and values may be any bytes, also invalid UTF-8, but after a put of such bytes, a read"
                            + " returned "
                            + (found.getError() == ErrorCode.OK
                                    ? "another value"
                                    : found.getError().toString()));
        }
    }

    private static KvCommand put(byte[] key, byte[] value) {
        return KvCommand.newBuilder()
                .setOperation(Operation.PUT)
                .setKey(ByteString.copyFrom(key))
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    @Graded(step = "2A", points = 2, rules = "2A.4 2A.10", runs = 3)
    void keysAndValuesThatAreTooLargeAreRejectedOnExecution(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(5);
        int maxKeyBytes = KvLimits.DEFAULT.maxKeyBytes();
        int maxValueBytes = KvLimits.DEFAULT.maxValueBytes();
        String longestKey = "k".repeat(maxKeyBytes);
        expectTooLarge(
                cluster,
                call(cluster, graderClient, leader, 1, command(Operation.PUT, longestKey + "k", "v")),
                maxKeyBytes);
        expectTooLarge(
                cluster,
                call(
                        cluster,
                        graderClient,
                        leader,
                        2,
                        command(Operation.GET, TWO_BYTES.repeat(maxKeyBytes / 2) + "k", "")),
                maxKeyBytes);
        expectStored(cluster, call(cluster, graderClient, leader, 3, command(Operation.PUT, longestKey, "v")));
        expectTooLarge(
                cluster,
                call(
                        cluster,
                        graderClient,
                        leader,
                        4,
                        command(Operation.PUT, "x", TWO_BYTES.repeat(maxValueBytes / 2) + "v")),
                maxValueBytes);
        expectStored(
                cluster,
                call(cluster, graderClient, leader, 5, command(Operation.PUT, "x", "v".repeat(maxValueBytes - 1))));
        expectTooLarge(
                cluster, call(cluster, graderClient, leader, 6, command(Operation.APPEND, "x", "vv")), maxValueBytes);
        expectStored(cluster, call(cluster, graderClient, leader, 7, command(Operation.APPEND, "x", "w")));
        expectStored(cluster, call(cluster, graderClient, leader, 8, command(Operation.APPEND, "x", "")));
        KvReply found = call(cluster, graderClient, leader, 9, command(Operation.GET, "x", ""));
        cluster.expect(
                found.getValue().size() == maxValueBytes && found.getValue().byteAt(maxValueBytes - 1) == 'w',
                Property.LINEARIZABILITY,
                "After a rejected append of \"vv\" and a successful append of \"w\", the value must have "
                        + maxValueBytes + " bytes and end with \"w\", but a read returned " + found.getError()
                        + " and " + found.getValue().size() + " bytes"
                        + (found.getValue().size() == maxValueBytes ? " with a different last byte" : ""));
        KvReply huge = call(cluster, graderClient, leader, 10, command(Operation.PUT, "x", "v".repeat(800 << 10)));
        cluster.expect(
                huge.getError() == ErrorCode.TOO_LARGE,
                Property.SIZE_BUDGET,
                "A command that is too large for the log must be rejected with TOO_LARGE, but the reply was "
                        + huge.getError());
        // All servers must reject the same commands. The oracles compare their states from time to time.
        for (int i = 0; i < 4; i++) {
            call(cluster, graderClient, leader, 11 + i, command(Operation.PUT, "k", "short"));
        }
        cluster.awaitAllCaughtUp();
    }

    private static void expectTooLarge(KvCluster cluster, KvReply reply, int limit) {
        cluster.expect(
                reply.getError() == ErrorCode.TOO_LARGE && reply.getLimitBytes() == limit,
                Property.SIZE_BUDGET,
                "A command whose key, value or resulting value is longer than " + limit
                        + " bytes must be rejected with TOO_LARGE and this limit, but the reply was " + reply.getError()
                        + " with the limit " + reply.getLimitBytes());
    }

    private static void expectStored(KvCluster cluster, KvReply reply) {
        cluster.expect(
                reply.getError() == ErrorCode.OK,
                Property.SIZE_BUDGET,
                "A key or value that is not longer than the limit must be accepted, but the reply was "
                        + reply.getError());
    }

    private static KvReply call(
            KvCluster cluster, GraderClient<KvRequest> graderClient, int server, long sequence, KvCommand command) {
        Optional<KvReply> reply =
                cluster.call(graderClient, server, graderClient.request(sequence, command), REPLY_TIMEOUT);
        cluster.expect(
                reply.isPresent(),
                Property.LIVENESS,
                "n" + server + " must reply to each request within " + REPLY_TIMEOUT.toMillis() + " ms, but it did not"
                        + " reply");
        return reply.get();
    }

    // ---- replies --------------------------------------------------------------------------------------------------

    @Graded(step = "2A", points = 2, rules = "2A.3", runs = 5)
    void followersImmediatelyReferClientsToTheLeaderAndExecuteNothing(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        cluster.nonRetryingClient().put("k", "1");
        long committed = cluster.commitIndex();
        GraderClient<KvRequest> graderClient = cluster.graderClient(7);
        for (int follower : cluster.others(leader)) {
            for (Operation operation : List.of(Operation.PUT, Operation.APPEND, Operation.GET, Operation.DELETE)) {
                Optional<KvReply> reply = cluster.call(
                        graderClient, follower, graderClient.request(1, command(operation, "k", "2")), SHORT_TIME);
                String message = "The follower n" + follower + " must immediately reject the " + operation
                        + " with NOT_LEADER and the leader hint n" + leader + ", but "
                        + reply.map(received -> "the reply was " + received.getError() + " with the hint \""
                                        + received.getLeaderHint() + '"')
                                .orElse("there was no reply within " + SHORT_TIME.toMillis() + " ms");
                cluster.expect(reply.isPresent(), Property.LIVENESS, message);
                cluster.expect(reply.get().getError() == ErrorCode.NOT_LEADER, Property.LINEARIZABILITY, message);
                cluster.expect(reply.get().getLeaderHint().equals("n" + leader), Property.RPC_BUDGET, message);
            }
        }
        cluster.expect(
                cluster.commitIndex() == committed,
                Property.LINEARIZABILITY,
                "No entry may be committed while clients send only commands that followers reject, but the commit"
                        + " index went from "
                        + committed
                        + " to " + cluster.commitIndex());
    }

    @Graded(step = "2A", points = 2, rules = "2A.6", runs = 5)
    void aCommandIsAcknowledgedAfterOneRoundTripToAMajority(KvTrial trial) {
        for (int size : new int[] {1, 3}) {
            KvCluster cluster = trial.cluster(size);
            cluster.run(Duration.ofSeconds(1));
            StoreClient client = cluster.nonRetryingClient();
            client.put("k", "0");
            Duration begin = cluster.now();
            long requestsBefore = cluster.requestsSent();
            for (int i = 0; i < 100; i++) {
                client.put("k", "value " + i);
            }
            long millis = cluster.now().minus(begin).toMillis() / 100;
            cluster.expect(
                    millis <= 20,
                    Property.RPC_BUDGET,
                    "A put in a group of " + size + " takes one round trip to the leader"
                            + (size == 1 ? "" : " and one to its followers")
                            + ". It may take at most 20 ms, but it took "
                            + millis + " ms on average. Does it wait for a timer?");
            long requestsPerPut = (cluster.requestsSent() - requestsBefore) / 100;
            long maxRequestsPerPut = 1 + 3L * (size - 1); // 3 to each follower, and one more as a margin
            cluster.expect(
                    requestsPerPut <= maxRequestsPerPut,
                    Property.RPC_BUDGET,
                    "In a group of " + size + ", the servers may send each other at most " + maxRequestsPerPut
                            + " requests per put, but they sent " + requestsPerPut + " on average");
        }
    }

    @Graded(step = "2A", points = 2, runs = 10)
    void aLeaderWithoutAMajorityAcknowledgesNoWritesAndReturnsNoStaleReads(KvTrial trial) {
        KvCluster cluster = trial.cluster(5);
        StoreClient client = cluster.nonRetryingClient();
        int oldLeader = cluster.awaitLeader();
        client.put("k", "old");
        cluster.isolate(oldLeader);
        GraderClient<KvRequest> graderClient = cluster.graderClient(11);
        Optional<KvReply> put = cluster.call(
                graderClient, oldLeader, graderClient.request(1, command(Operation.PUT, "k", "lost")), REPLY_TIMEOUT);
        cluster.expect(
                put.isPresent(),
                Property.LIVENESS,
                "n" + oldLeader
                        + " cannot commit a put, so it must reply with an error after its request timeout, but it did"
                        + " not reply");
        cluster.expect(
                put.get().getError() != ErrorCode.OK,
                Property.LINEARIZABILITY,
                "n" + oldLeader
                        + " must not acknowledge a put, because it can reach none of the other 4 servers, but it"
                        + " replied OK");
        cluster.awaitLeader();
        client.put("k", "new");
        Optional<KvReply> get = cluster.call(
                graderClient, oldLeader, graderClient.request(2, command(Operation.GET, "k", "")), REPLY_TIMEOUT);
        cluster.expect(
                get.isPresent() && get.get().getError() != ErrorCode.OK,
                get.isPresent() ? Property.LINEARIZABILITY : Property.LIVENESS,
                "n" + oldLeader + " does not know that it has been deposed. It must reply to a read with an error, but "
                        + get.map(reply -> "the reply was " + reply.getError() + " \""
                                        + reply.getValue().toStringUtf8() + '"')
                                .orElse("it did not reply"));
        cluster.healNetwork();
        cluster.awaitAllCaughtUp();
        client.expectValue("k", "new", Property.LINEARIZABILITY, "the put of \"new\" was the last acknowledged write");
        cluster.expectLinearizable();
    }

    @Graded(step = "2A", points = 2, rules = "2A.2 2A.5", runs = 20)
    void aDeposedLeaderRepliesToPendingRequestsSoonAndWithAnError(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.nonRetryingClient();
        int oldLeader = cluster.awaitLeader();
        client.put("k", "0");
        cluster.isolate(oldLeader);
        GraderClient<KvRequest> graderClient = cluster.graderClient(13);
        List<KvReply> replies = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            graderClient.send(
                    cluster.address(oldLeader),
                    graderClient.request(i, command(Operation.APPEND, "k", "lost" + i)),
                    replies::add);
        }
        cluster.awaitLeader();
        for (int i = 1; i <= 4; i++) {
            client.append("k", "kept" + i);
        }
        cluster.rejoin(oldLeader);
        boolean replied = cluster.await(Duration.ofSeconds(3), () -> replies.size() == 3);
        cluster.expect(
                replied,
                Property.LIVENESS,
                "The deposed leader n" + oldLeader + " must reply to its 3 pending requests within 3 s after it can"
                        + " reach the others again, but it replied"
                        + " to "
                        + replies.size());
        cluster.expect(
                replies.stream().noneMatch(reply -> reply.getError() == ErrorCode.OK),
                Property.LINEARIZABILITY,
                "n" + oldLeader
                        + " must not acknowledge any of its pending commands, because a new leader has committed other"
                        + " commands at their indices, but it replied OK. A pending request belongs to an index and a"
                        + " term");
        client.expectValue(
                "k",
                "0kept1kept2kept3kept4",
                Property.LINEARIZABILITY,
                "the commands on the deposed leader were never committed");
    }

    @Graded(step = "2A", points = 2, rules = "2A.7", runs = 10)
    void everyServerExecutesEveryCommandNoMatterWhichOneProposedIt(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.nonRetryingClient();
        StringBuilder expected = new StringBuilder();
        for (int round = 0; round < 6; round++) {
            int leader = cluster.awaitLeader();
            client.append("k", round + ";");
            expected.append(round).append(';');
            client.expectValue(
                    "k", expected.toString(), Property.LINEARIZABILITY, "n" + leader + " must execute the whole log");
            cluster.awaitAllCaughtUp();
            cluster.isolate(leader);
            cluster.awaitLeader();
            cluster.rejoin(leader);
            cluster.awaitAllCaughtUp();
        }
    }

    @Graded(step = "2A", points = 2, rules = "2A.8", runs = 5)
    void concurrentCommandsOfManyClientsAreLinearizable(KvTrial trial) {
        KvCluster cluster = trial.cluster(5);
        cluster.awaitLeader();
        List<StoreClient> clients = new ArrayList<>();
        IntStream.range(0, 10).forEach(i -> clients.add(cluster.nonRetryingClient()));
        for (int round = 0; round < 10; round++) {
            List<PendingResult<KvResult>> pending = new ArrayList<>();
            for (int i = 0; i < clients.size(); i++) {
                Operation operation = (i + round) % 3 == 0 ? Operation.GET : Operation.APPEND;
                pending.add(clients.get(i).submit(command(operation, "k" + round % 2, i + "." + round + ";")));
            }
            cluster.await(REPLY_TIMEOUT, () -> pending.stream().allMatch(PendingResult::isDone));
            cluster.expect(
                    pending.stream().allMatch(StoreClient::isExecuted),
                    Property.LIVENESS,
                    "10 concurrent clients must all get a result, because there are no faults, but some got an error"
                            + " or no reply within 3 s");
        }
        cluster.expectLinearizable();
    }

    @Graded(step = "2A", points = 1, rules = "2A.11", runs = 3)
    void anInvalidCommandDoesNotStopTheServers(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(17);
        call(
                cluster,
                graderClient,
                leader,
                1,
                KvCommand.newBuilder().setOperationValue(99).build());
        call(cluster, graderClient, leader, 2, KvCommand.getDefaultInstance());
        StoreClient client = cluster.nonRetryingClient();
        client.put("k", "1");
        client.expectValue(
                "k", "1", Property.LIVENESS, "the servers must continue after a command with an unknown operation");
        cluster.awaitAllCaughtUp();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.harness.RaftHarness.address;
import static io.multiraft.grader.tests.lab2.Requests.REPLY_TIMEOUT;
import static io.multiraft.grader.tests.lab2.Requests.awaitAll;
import static io.multiraft.grader.tests.lab2.Requests.call;
import static io.multiraft.grader.tests.lab2.Requests.describe;
import static io.multiraft.grader.tests.lab2.Requests.prepare;
import static io.multiraft.kv.KvCommands.command;
import static io.multiraft.kv.rpc.Operation.APPEND;
import static io.multiraft.kv.rpc.Operation.DELETE;
import static io.multiraft.kv.rpc.Operation.GET;
import static io.multiraft.kv.rpc.Operation.PUT;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.StoreClient;
import io.multiraft.grader.text.Text;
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
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Tests for commands that go through the log, with clients that send each command once. */
final class Lab2OperationTests {
    private static final Duration SHORT_TIME = Duration.ofMillis(200);

    private static final Limit KEY_SIZE = new Limit("2A.10", 4, Limit.Unit.KIB);
    private static final Limit VALUE_SIZE = new Limit("2A.10", 512, Limit.Unit.KIB);
    private static final Limit COMMAND_TIME = new Limit("2A.6", 20, Limit.Unit.MILLIS);

    /** Three requests to each of two followers, and one more as a margin. */
    private static final Limit REQUESTS_PER_COMMAND = new Limit("2A.6", 7);

    /** A character that has two bytes as UTF-8. All limits are in bytes. */
    private static final String TWO_BYTES = "\u00fc";

    // ---- effects of commands --------------------------------------------------------------------------------------

    @Graded(step = "2A", points = 2, runs = 3)
    void getPutAppendAndDeleteDoWhatTheySay(KvTrial trial) {
        for (int size : new int[] {1, 3, 5}) {
            KvCluster cluster = trial.cluster(size);
            cluster.run(Duration.ofSeconds(1));
            StoreClient client = cluster.nonRetryingClient();
            client.expectValue("k", null, LINEARIZABILITY, Text.of("kv-tests.nothing-written"));
            client.put("k", "1");
            client.expectValue("k", "1", LINEARIZABILITY, Text.of("kv-tests.one-was-put"));
            client.put("k", "2");
            client.append("k", "3");
            client.append("k", "3");
            client.expectValue("k", "233", LINEARIZABILITY, Text.of("kv-tests.appended-twice"));
            client.append("new", "a");
            client.expectValue("new", "a", LINEARIZABILITY, Text.of("kv-tests.append-creates-key"));
            cluster.require(client.delete("k"), LINEARIZABILITY, Text.of("kv-tests.delete-fails"));
            cluster.require(!client.delete("k"), LINEARIZABILITY, Text.of("kv-tests.second-delete-succeeds"));
            client.expectValue("k", null, LINEARIZABILITY, Text.of("kv-tests.was-deleted"));
            client.put("k", "");
            client.expectValue("k", "", LINEARIZABILITY, Text.of("kv-tests.empty-value-was-put"));
            cluster.expectLinearizable();
        }
    }

    @Graded(step = "2A", points = 1, rules = "2A.9", runs = 3)
    void anyByteStringIsAValidKeyAndDifferentKeysDoNotCollide(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        cluster.awaitLeader();
        StoreClient client = cluster.nonRetryingClient();
        // AaAa and BBBB have the same Java hash code, and the last key has a negative one
        List<String> keys = new ArrayList<>(List.of("", "a", "aa", "a/b", "a/", "/", "AaAa", "BBBB"));
        keys.addAll(List.of("\u0000", "a\u0000", "\u00ff\u00ff", "鍵", "polygenelubricants"));
        UnaryOperator<String> valueOf = key -> "value of " + key;
        keys.forEach(key -> client.put(key, valueOf.apply(key)));
        for (String key : keys) {
            client.expectValue(key, valueOf.apply(key), LINEARIZABILITY, Text.of("kv-tests.keys-are-distinct"));
        }
        client.delete("a");
        client.delete("");
        for (String key : keys) {
            String value = key.equals("a") || key.isEmpty() ? null : valueOf.apply(key);
            client.expectValue(key, value, LINEARIZABILITY, Text.of("kv-tests.two-keys-deleted"));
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
            prepare(cluster, graderClient, leader, graderClient.request(++sequence, put));
        }
        for (KvCommand put : puts) {
            KvCommand get = command(GET, put.getKey(), ByteString.EMPTY);
            KvReply found = call(cluster, graderClient, leader, ++sequence, get);
            cluster.require(
                    found.getValue().equals(put.getValue()),
                    LINEARIZABILITY,
                    Text.of(
                            "kv-tests.binary-value-differs",
                            found.getError() == ErrorCode.OK ? Text.of("kv-tests.another-value") : found.getError()));
        }
    }

    private static KvCommand put(byte[] key, byte[] value) {
        return command(PUT, ByteString.copyFrom(key), ByteString.copyFrom(value));
    }

    @Graded(step = "2A", points = 1, rules = "2A.4 2A.10", runs = 3)
    void keysAndValuesThatAreTooLargeAreRejectedOnExecution(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(5);
        int maxKeyBytes = (int) KEY_SIZE.value();
        int maxValueBytes = (int) VALUE_SIZE.value();
        String longestKey = "k".repeat(maxKeyBytes);
        int[] sequence = {0};
        Function<KvCommand, KvReply> send = command -> call(cluster, graderClient, leader, ++sequence[0], command);
        expectTooLarge(cluster, send.apply(command(PUT, longestKey + "k", "v")), maxKeyBytes);
        expectTooLarge(cluster, send.apply(command(GET, TWO_BYTES.repeat(maxKeyBytes / 2) + "k", "")), maxKeyBytes);
        expectStored(cluster, send.apply(command(PUT, longestKey, "v")));
        String tooLong = TWO_BYTES.repeat(maxValueBytes / 2) + "v";
        expectTooLarge(cluster, send.apply(command(PUT, "x", tooLong)), maxValueBytes);
        expectStored(cluster, send.apply(command(PUT, "x", "v".repeat(maxValueBytes - 1))));
        expectTooLarge(cluster, send.apply(command(APPEND, "x", "vv")), maxValueBytes);
        expectStored(cluster, send.apply(command(APPEND, "x", "w")));
        expectStored(cluster, send.apply(command(APPEND, "x", "")));
        KvReply found = send.apply(command(GET, "x", ""));
        int size = found.getValue().size();
        Text bytes =
                size == maxValueBytes ? Text.of("kv-tests.other-last-byte", size) : Text.of("kv-tests.bytes", size);
        cluster.require(
                size == maxValueBytes && found.getValue().byteAt(maxValueBytes - 1) == 'w',
                LINEARIZABILITY,
                Text.of("kv-tests.wrong-value-at-limit", maxValueBytes, found.getError(), bytes));
        KvReply huge = send.apply(command(PUT, "x", "v".repeat(800 << 10)));
        cluster.require(
                huge.getError() == ErrorCode.TOO_LARGE,
                SIZE_BUDGET,
                Text.of("kv-tests.huge-command-not-rejected", huge.getError()));
        // All servers must reject the same commands. The oracles compare their states from time to time.
        for (int i = 0; i < 4; i++) {
            call(cluster, graderClient, leader, ++sequence[0], command(PUT, "k", "short"));
        }
        cluster.awaitAllCaughtUp();
    }

    private static void expectTooLarge(KvCluster cluster, KvReply reply, int limit) {
        cluster.require(
                reply.getError() == ErrorCode.TOO_LARGE && reply.getLimitBytes() == limit,
                SIZE_BUDGET,
                Text.of("kv-tests.limit-not-enforced", limit, reply.getError(), reply.getLimitBytes()));
    }

    private static void expectStored(KvCluster cluster, KvReply reply) {
        cluster.require(
                reply.getError() == ErrorCode.OK,
                SIZE_BUDGET,
                Text.of("kv-tests.valid-size-rejected", reply.getError()));
    }

    // ---- replies --------------------------------------------------------------------------------------------------

    @Graded(step = "2A", points = 1, rules = "2A.3", runs = 5)
    void followersImmediatelyReferClientsToTheLeaderAndExecuteNothing(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        cluster.nonRetryingClient().put("k", "1");
        cluster.runMillis(500); // further entries of the leader must not be blamed on the followers
        long committed = cluster.commitIndex();
        GraderClient<KvRequest> graderClient = cluster.graderClient(7);
        for (int follower : cluster.others(leader)) {
            for (Operation operation : List.of(PUT, APPEND, GET, DELETE)) {
                Optional<KvReply> reply = cluster.call(
                        graderClient, follower, graderClient.request(1, command(operation, "k", "2")), SHORT_TIME);
                Text observed = reply.map(
                                got -> Text.of("kv-tests.reply-with-hint", got.getError(), got.getLeaderHint()))
                        .orElse(Text.of("kv-tests.no-reply-within", SHORT_TIME.toMillis()));
                Text message = Text.of(
                        "kv-tests.follower-does-not-redirect", address(follower), operation, address(leader), observed);
                cluster.require(reply.isPresent(), LIVENESS, message);
                cluster.require(reply.get().getError() == ErrorCode.NOT_LEADER, LINEARIZABILITY, message);
                cluster.require(reply.get().getLeaderHint().equals("n" + leader), RPC_BUDGET, message);
            }
        }
        cluster.require(
                cluster.commitIndex() == committed,
                LINEARIZABILITY,
                Text.of("kv-tests.rejected-command-committed", committed, cluster.commitIndex()));
    }

    @Graded(step = "2A", points = 2, rules = "2A.6", runs = 5)
    void aCommandIsAcknowledgedAfterOneRoundTripToAMajority(KvTrial trial) {
        for (int size : new int[] {1, 3}) {
            KvCluster cluster = trial.cluster(size);
            cluster.run(Duration.ofSeconds(1));
            StoreClient client = cluster.nonRetryingClient();
            expectQuickCommands(cluster, client);
            if (size > 1) {
                cluster.silenceEachFollower(() -> client.put("k", "0"));
                expectQuickCommands(cluster, client);
                cluster.replaceLeader();
                expectQuickCommands(cluster, client);
            }
        }
    }

    private static void expectQuickCommands(KvCluster cluster, StoreClient client) {
        int size = cluster.size();
        client.put("k", "0");
        Duration begin = cluster.now();
        long requestsBefore = cluster.requestsSent();
        for (int i = 0; i < 100; i++) {
            client.put("k", "value " + i);
        }
        long millis = cluster.now().minus(begin).toMillis() / 100;
        cluster.require(
                COMMAND_TIME.admits("lab2.cost.command-time", millis * 1_000),
                RPC_BUDGET,
                size == 1
                        ? Text.of("kv-tests.slow-put-alone", millis, COMMAND_TIME.amount())
                        : Text.of("kv-tests.slow-put", size, millis, COMMAND_TIME.amount()));
        long requestsPerPut = (cluster.requestsSent() - requestsBefore) / 100;
        cluster.require(
                REQUESTS_PER_COMMAND.admits("lab2.cost.command-requests", requestsPerPut),
                RPC_BUDGET,
                Text.of("kv-tests.too-many-requests-for-puts", size, REQUESTS_PER_COMMAND.value(), requestsPerPut));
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
                graderClient, oldLeader, graderClient.request(1, command(PUT, "k", "lost")), REPLY_TIMEOUT);
        cluster.require(put.isPresent(), LIVENESS, Text.of("kv-tests.no-timeout", address(oldLeader)));
        cluster.require(
                put.get().getError() != ErrorCode.OK,
                LINEARIZABILITY,
                Text.of("kv-tests.acknowledged-without-majority", address(oldLeader)));
        cluster.awaitLeader();
        client.put("k", "new");
        Optional<KvReply> get =
                cluster.call(graderClient, oldLeader, graderClient.request(2, command(GET, "k", "")), REPLY_TIMEOUT);
        Text observed = get.map(reply -> Text.of("kv-tests.reply-was", describe(reply)))
                .orElse(Text.of("kv-tests.did-not-reply"));
        cluster.require(
                get.isPresent() && get.get().getError() != ErrorCode.OK,
                get.isPresent() ? LINEARIZABILITY : LIVENESS,
                Text.of("kv-tests.deposed-leader-reads", address(oldLeader), observed)
                        .breaking(get.isPresent() ? "2A.5" : "2A.1"));
        cluster.healNetwork();
        cluster.awaitAllCaughtUp();
        client.expectValue("k", "new", LINEARIZABILITY, Text.of("kv-tests.last-acknowledged-write"));
        cluster.expectLinearizable();
    }

    @Graded(step = "2A", points = 2, rules = "2A.2 2A.5", runs = 20)
    void aDeposedLeaderRepliesToPendingRequestsSoonAndWithAnError(KvTrial trial) {
        trial.runEvents(ServiceStage.OUTCOMES, /* runs= */ 20);

        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.nonRetryingClient();
        int oldLeader = cluster.awaitLeader();
        client.put("k", "0");
        cluster.isolate(oldLeader);
        List<KvReply> replies = Requests.sendThreeAppends(cluster, cluster.graderClient(13), oldLeader);
        cluster.awaitLeader();
        for (int i = 1; i <= 4; i++) {
            client.append("k", "kept" + i);
        }
        cluster.rejoin(oldLeader);
        boolean replied = cluster.await(Duration.ofSeconds(3), () -> replies.size() == 3);
        cluster.require(
                replied, LIVENESS, Text.of("kv-tests.deposed-leader-is-silent", address(oldLeader), replies.size()));
        cluster.require(
                replies.stream().noneMatch(reply -> reply.getError() == ErrorCode.OK),
                LINEARIZABILITY,
                Text.of("kv-tests.deposed-leader-acknowledges", address(oldLeader)));
        client.expectValue("k", "0kept1kept2kept3kept4", LINEARIZABILITY, Text.of("kv-tests.commands-never-committed"));
    }

    @Graded(step = "2A", points = 1, rules = "2A.7", runs = 10)
    void everyServerExecutesEveryCommandNoMatterWhichOneProposedIt(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        StoreClient client = cluster.nonRetryingClient();
        StringBuilder expected = new StringBuilder();
        for (int round = 0; round < 6; round++) {
            int leader = cluster.awaitLeader();
            client.append("k", round + ";");
            expected.append(round).append(';');
            client.expectValue(
                    "k", expected.toString(), LINEARIZABILITY, Text.of("kv-tests.executes-whole-log", address(leader)));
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
                Operation operation = (i + round) % 3 == 0 ? GET : APPEND;
                pending.add(clients.get(i).submit(command(operation, "k" + round % 2, i + "." + round + ";")));
            }
            awaitAll(cluster, pending, REPLY_TIMEOUT, Text.of("kv-tests.concurrent-clients-fail"));
        }
        cluster.expectLinearizable();
    }

    @Graded(step = "2A", points = 1, rules = "2A.11", runs = 3)
    void anInvalidCommandDoesNotStopTheServers(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(17);
        KvCommand unknown = KvCommand.newBuilder().setOperationValue(99).build();
        call(cluster, graderClient, leader, 1, unknown);
        call(cluster, graderClient, leader, 2, KvCommand.getDefaultInstance());
        StoreClient client = cluster.nonRetryingClient();
        client.put("k", "1");
        client.expectValue("k", "1", LIVENESS, Text.of("kv-tests.continues-after-invalid-command"));
        cluster.awaitAllCaughtUp();
    }
}

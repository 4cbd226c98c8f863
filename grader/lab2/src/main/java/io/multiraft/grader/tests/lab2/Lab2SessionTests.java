// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.harness.RaftHarness.address;
import static io.multiraft.grader.tests.lab2.Requests.REPLY_TIMEOUT;
import static io.multiraft.grader.tests.lab2.Requests.call;
import static io.multiraft.grader.tests.lab2.Requests.describe;
import static io.multiraft.grader.tests.lab2.Requests.hasValue;
import static io.multiraft.grader.tests.lab2.Requests.prepare;
import static io.multiraft.kv.KvCommands.command;
import static io.multiraft.kv.rpc.Operation.APPEND;
import static io.multiraft.kv.rpc.Operation.DELETE;
import static io.multiraft.kv.rpc.Operation.GET;
import static io.multiraft.kv.rpc.Operation.PUT;

import com.google.common.base.Strings;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.ServerUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests for exactly-once execution on the servers: duplicate and late commands, and clients with similar ids. */
final class Lab2SessionTests {
    private static final int SHOWN_CHARACTERS = 30;

    /** After {@link #MANY_COMMANDS} of one client, of which one key remains. */
    private static final Limit STATE_BYTES = new Limit("2B.5", 2_000);

    private static final Limit MANY_COMMANDS = new Limit("2B.5", 1_000);

    private static void expectOk(KvCluster cluster, KvReply reply, Text request) {
        cluster.require(
                reply.getError() == ErrorCode.OK,
                EXACTLY_ONCE,
                Text.of("kv-tests.reply-not-ok", request, reply.getError()));
    }

    /** Reads {@code key} with a new client, and checks the value. */
    private static void expectValue(KvCluster cluster, int server, String key, String expected, Text why) {
        GraderClient<KvRequest> reader = cluster.graderClient(cluster.random().nextLong());
        KvReply reply = call(cluster, reader, server, 1, command(GET, key, ""));
        boolean isRight = hasValue(reply, expected);
        String value = reply.getValue().toStringUtf8();
        int equal = Strings.commonPrefix(expected, value).length();
        String actual = reply.getError() + " \"" + around(equal, value) + '"';
        cluster.require(
                isRight, EXACTLY_ONCE, Text.of("kv-tests.wrong-value", key, around(equal, expected), why, actual));
    }

    /** The part of a value around the position of its first difference, or all of it if it is short. */
    private static String around(int position, String value) {
        int from = position < SHOWN_CHARACTERS ? 0 : position - SHOWN_CHARACTERS / 2;
        int to = Math.min(value.length(), position + SHOWN_CHARACTERS);
        return (from > 0 ? "…" : "") + value.substring(from, to) + (to < value.length() ? "…" : "");
    }

    /**
     * Sends the command of {@code append} with the next sequence number, and checks that it takes effect again. A
     * server that has no sessions, and recognises duplicates by their content, would pass the other checks.
     */
    private static void expectEqualCommandTakesEffect(
            KvCluster cluster, GraderClient<KvRequest> client, KvRequest append, String valueBefore) {
        KvCommand command = append.getCommand();
        int leader = cluster.awaitLeader();
        KvReply reply = call(cluster, client, leader, append.getSequence() + 1, command);
        expectOk(cluster, reply, Text.of("kv-tests.new-append"));
        String value = valueBefore + command.getValue().toStringUtf8();
        expectValue(cluster, leader, command.getKey().toStringUtf8(), value, Text.of("kv-tests.equal-append-is-new"));
    }

    @Graded(step = "2B", points = 2, rules = "2B.1 2B.3", runs = 5)
    void aDuplicateCommandGetsTheSameReplyAndIsNotExecutedAgain(KvTrial trial) {
        trial.runEvents(ServiceStage.DUPLICATES, /* runs= */ 5);

        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> client = cluster.graderClient(21);
        KvRequest append = client.request(1, command(APPEND, "k", "a"));
        for (int i = 0; i < 3; i++) {
            expectOk(cluster, call(cluster, client, leader, append), Text.of("kv-tests.append-or-duplicate"));
        }
        expectValue(cluster, leader, "k", "a", Text.of("kv-tests.sent-three-times"));

        KvRequest delete = client.request(2, command(DELETE, "k", ""));
        expectOk(cluster, call(cluster, client, leader, delete), Text.of("kv-tests.a-delete"));
        expectOk(cluster, call(cluster, client, leader, delete), Text.of("kv-tests.duplicate-delete"));

        KvRequest put = client.request(3, command(PUT, "k", "v1"));
        prepare(cluster, client, leader, put);
        GraderClient<KvRequest> other = cluster.graderClient(22);
        prepare(cluster, other, leader, other.request(1, command(PUT, "k", "v2")));
        call(cluster, client, leader, put);
        expectValue(cluster, leader, "k", "v2", Text.of("kv-tests.duplicate-put"));

        // a duplicate of a command that has failed gets the same error again
        KvRequest earlyDelete = client.request(4, command(DELETE, "late", ""));
        KvRequest create = other.request(2, command(PUT, "late", "v3"));
        expectErrorTwice(
                cluster,
                client,
                leader,
                earlyDelete,
                ErrorCode.NO_SUCH_KEY,
                () -> prepare(cluster, other, leader, create));
        expectValue(cluster, leader, "late", "v3", Text.of("kv-tests.failed-delete-repeated"));
        String moreThanHalf = "v".repeat(KvLimits.DEFAULT.maxValueBytes() / 2 + 1);
        prepare(cluster, other, leader, other.request(3, command(PUT, "big", moreThanHalf)));
        KvRequest tooMuch = client.request(5, command(APPEND, "big", moreThanHalf));
        KvRequest shorten = other.request(4, command(PUT, "big", "short"));
        expectErrorTwice(
                cluster, client, leader, tooMuch, ErrorCode.TOO_LARGE, () -> prepare(cluster, other, leader, shorten));
        expectValue(cluster, leader, "big", "short", Text.of("kv-tests.failed-append-repeated"));
    }

    /** Sends a request that fails with {@code error}, lets {@code change} remove the cause, and sends a copy. */
    private static void expectErrorTwice(
            KvCluster cluster,
            GraderClient<KvRequest> client,
            int leader,
            KvRequest request,
            ErrorCode error,
            Runnable change) {
        ErrorCode first = call(cluster, client, leader, request).getError();
        Text facts = Text.of("kv-tests.error-not-repeated", describe(request), error, first);
        cluster.require(
                first == error, EXACTLY_ONCE, facts.breaking(error == ErrorCode.TOO_LARGE ? "2A.10" : "2A.operations"));
        change.run();
        ErrorCode second = call(cluster, client, leader, request).getError();
        Text copy = Text.of("kv-spec.copy-of", describe(request));
        cluster.require(
                second == error,
                EXACTLY_ONCE,
                Text.of("kv-tests.error-not-repeated", copy, error, second).breaking("2B.3"));
    }

    @Graded(step = "2B", points = 2, rules = "2B.2", runs = 10)
    void aCommandThatIsInTheLogTwiceTakesEffectOnce(KvTrial trial) {
        trial.runEvents(ServiceStage.DUPLICATES, /* runs= */ 10);
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> client = cluster.graderClient(23);
        List<KvReply> replies = new ArrayList<>();
        KvRequest append = client.request(1, command(APPEND, "k", "a"));
        for (int i = 0; i < 4; i++) {
            client.send(cluster.address(leader), append, replies::add);
        }
        cluster.await(REPLY_TIMEOUT, () -> replies.size() == 4);
        expectValue(cluster, leader, "k", "a", Text.of("kv-tests.copies-before-commit"));
        List<ErrorCode> errors = replies.stream().map(KvReply::getError).toList();
        boolean areOk = !errors.isEmpty() && errors.stream().allMatch(ErrorCode.OK::equals);
        cluster.require(areOk, EXACTLY_ONCE, Text.of("kv-tests.copy-not-ok", errors));
        expectEqualCommandTakesEffect(cluster, client, append, "a");
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "2B", points = 3, runs = 20)
    void aRetryOnANewLeaderTakesEffectOnce(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        GraderClient<KvRequest> client = cluster.graderClient(25);
        StringBuilder expected = new StringBuilder();
        for (int round = 1; round <= 4; round++) {
            int leader = cluster.awaitLeader();
            KvRequest append = client.request(2L * round - 1, command(APPEND, "k", round + ";"));
            expected.append(round).append(';');
            // when the leader is isolated, the append may be committed, be in some logs only, or not have arrived yet
            client.send(cluster.address(leader), append, reply -> {});
            cluster.runMillis(cluster.random().nextInt(6));
            cluster.isolate(leader);
            int next = cluster.awaitLeader();
            expectOk(
                    cluster,
                    call(cluster, client, next, append),
                    Text.of("kv-tests.retry-on-new-leader", address(next)));
            cluster.rejoin(leader);
            cluster.awaitAllCaughtUp();
            expectValue(
                    cluster, cluster.awaitLeader(), "k", expected.toString(), Text.of("kv-tests.once-across-leaders"));
            expectEqualCommandTakesEffect(cluster, client, append, expected.toString());
            expected.append(round).append(';');
        }
    }

    @Graded(step = "2B", points = 2, rules = "2B.1", runs = 5)
    void aCommandWithALowerSequenceNumberThanTheLastOneIsNotExecuted(KvTrial trial) {
        trial.runEvents(ServiceStage.DUPLICATES, /* runs= */ 5);
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> client = cluster.graderClient(27);
        prepare(cluster, client, leader, client.request(5, command(PUT, "k", "five")));
        KvReply late = call(cluster, client, leader, 4, command(PUT, "k", "four"));
        cluster.require(late.getError() != ErrorCode.OK, EXACTLY_ONCE, Text.of("kv-tests.older-command-acknowledged"));
        expectValue(cluster, leader, "k", "five", Text.of("kv-tests.older-command-executed"));
        expectOk(
                cluster,
                call(cluster, client, leader, 9, command(APPEND, "k", "!")),
                Text.of("kv-tests.command-after-gap"));
        expectValue(cluster, leader, "k", "five!", Text.of("kv-tests.may-skip-numbers"));
    }

    @Graded(step = "2B", points = 2, rules = "2B.6", runs = 3)
    void clientsWithSimilarIdsHaveSeparateSessions(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        long[] ids = {1, 1L << 32 | 1, -1, Long.MIN_VALUE, Long.MIN_VALUE + 1, 129, 1L << 40, 0, 10, 101, 100_000_001L};
        long[] sequences = {1, 127, 128, (1L << 31) + 1, (1L << 32) + 1, (1L << 40) + 1};
        StringBuilder expected = new StringBuilder();
        for (long sequence : sequences) {
            for (long id : ids) {
                GraderClient<KvRequest> client = cluster.graderClient(id);
                String token = id + "." + sequence + ";";
                KvRequest append = client.request(sequence, command(APPEND, "k", token));
                KvReply first = call(cluster, client, leader, append);
                expectOk(cluster, first, Text.of("kv-tests.command-with-long-numbers", sequence, id));
                KvReply second = call(cluster, client, leader, append);
                expectOk(cluster, second, Text.of("kv-tests.duplicate-with-long-numbers", sequence, id));
                expected.append(token);
            }
        }
        expectValue(cluster, leader, "k", expected.toString(), Text.of("kv-tests.once-with-long-numbers"));
        GraderClient<KvRequest> client = cluster.graderClient(2);
        KvRequest append = client.request(1, command(APPEND, "other", "a"));
        prepare(cluster, client, leader, append);
        expectEqualCommandTakesEffect(cluster, client, append, "a");
    }

    @Graded(step = "2B", points = 2, rules = "2B.4")
    void aVeryLateDuplicateHasNoEffect(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> client = cluster.graderClient(31);
        KvRequest append = client.request(1, command(APPEND, "k", "a"));
        prepare(cluster, client, leader, append);
        List<KvReply> replies = new ArrayList<>();
        int otherClients = 2_500;
        for (int i = 0; i < otherClients; i++) {
            GraderClient<KvRequest> other = cluster.graderClient(1_000 + i);
            KvCommand command = command(PUT, "other" + i % 10, "x");
            other.send(cluster.address(cluster.leaderOrElse(leader)), other.request(1, command), replies::add);
            if (i % 50 == 0) {
                cluster.runMillis(10);
            }
        }
        cluster.await(Duration.ofSeconds(20), () -> replies.size() == otherClients);
        cluster.run(Duration.ofMinutes(6));
        KvReply late = call(cluster, client, cluster.awaitLeader(), append);
        expectOk(cluster, late, Text.of("kv-tests.very-late-duplicate", otherClients));
        expectValue(cluster, cluster.awaitLeader(), "k", "a", Text.of("kv-tests.very-late-append"));
        expectEqualCommandTakesEffect(cluster, client, append, "a");
        checkSessionOutlastsALongLog(trial.serverOnScriptedRaft());
    }

    /** A scripted Raft makes it affordable to pass the round numbers at which a session might expire. */
    private static void checkSessionOutlastsALongLog(ServerUnderTest n1) {
        KvCommand append = command(APPEND, "k", "a");
        Requests.complete(n1, n1.doCommand(1, append));
        int otherClients = 10_100;
        int clientsPerBatch = 100;
        int entriesPerClient = 10;
        for (int number = 1; number <= otherClients; number++) {
            n1.doFirstCommandOf(1L + number, command(PUT, "other", "x"));
            if (number % clientsPerBatch == 0) {
                n1.awaitReaction();
                n1.applyNoOps(clientsPerBatch * (entriesPerClient - 1));
            }
        }
        n1.runMillis(500); // a service may collect commands before it proposes them
        n1.applyNoOps(1);
        Text why = Text.of("kv-tests.duplicate-after-long-log", otherClients, otherClients * entriesPerClient);
        KvReply late = Requests.complete(n1, n1.doCommand(1, append));
        n1.require(
                late.getError() == ErrorCode.OK,
                EXACTLY_ONCE,
                Text.of("kv-tests.wrong-reply", ErrorCode.OK, why, describe(late)));
        expectOnce(n1, Requests.complete(n1, n1.doCommand(2, command(GET, "k", ""))), why);
    }

    /** Checks the reply to a Get of a key to which "a" was appended once. */
    private static void expectOnce(ServerUnderTest n1, KvReply reply, Text why) {
        n1.require(hasValue(reply, "a"), EXACTLY_ONCE, Text.of("kv-tests.wrong-reply", "a", why, describe(reply)));
    }

    @Graded(step = "2B", points = 1, rules = "2B.7 2B.8 2B.9 2B.10 2B.11", runs = 2)
    void sessionsHaveScopesAndCanBeCopiedAndDropped(KvTrial trial) {
        trial.runEvents(ServiceStage.SCOPES, /* runs= */ 2);
        trial.runLongReplies();
    }

    @Graded(step = "2B", points = 1, rules = "2B.5")
    void theWorkForACommandDoesNotGrowWithTheState(KvTrial trial) {
        ServerUnderTest n1 = trial.serverOnScriptedRaft();
        WorkBudget budget = new WorkBudget(n1);
        budget.check(Text.of("kv-tests.a-duplicate"), budget::sendFirstCommand);
        for (KvReply reply : budget.check(
                Text.of("kv-tests.a-short-command", GET),
                client -> n1.doCommand(command(GET, WorkBudget.keyOf(client), "")))) {
            expectOnce(n1, reply, Text.of("kv-tests.appended-with-duplicate"));
        }
        for (Operation operation : List.of(PUT, APPEND, DELETE)) {
            budget.check(
                    Text.of("kv-tests.a-short-command", operation),
                    client -> n1.doCommand(command(operation, WorkBudget.keyOf(client), "")));
        }
    }

    @Graded(step = "2B", points = 2, rules = "2B.5", runs = 2)
    void aClientsSessionDoesNotGrowWithItsCommands(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> client = cluster.graderClient(33);
        int count = (int) MANY_COMMANDS.value();
        for (int i = 1; i <= count; i++) {
            // a key that is deleted again must leave nothing behind
            KvCommand command = switch (i % 4) {
                case 1 -> command(PUT, "temporary " + i, "x");
                case 2 -> command(DELETE, "temporary " + (i - 1), "");
                default -> command(PUT, "k", "value " + i);
            };
            call(cluster, client, leader, i, command);
        }
        KvRequest append = client.request(count + 1L, command(APPEND, "k", "!"));
        call(cluster, client, leader, append);
        call(cluster, client, leader, append);
        expectValue(cluster, leader, "k", "value " + count + "!", Text.of("kv-tests.duplicate-after-many-commands"));
        expectEqualCommandTakesEffect(cluster, client, append, "value " + count + "!");
        cluster.awaitAllCaughtUp();
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.dataBytes(node);
            cluster.require(
                    STATE_BYTES.admits("lab2.cost.one-key", bytes),
                    SIZE_BUDGET,
                    Text.of("kv-tests.session-too-large", address(node), bytes, STATE_BYTES.value(), count));
        }
    }
}

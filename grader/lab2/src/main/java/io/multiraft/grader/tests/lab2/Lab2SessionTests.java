// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.campaign.GraderClient;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvCluster;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ServerUnderTest;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests for exactly-once execution on the servers: duplicate and late commands, and clients with similar ids. */
final class Lab2SessionTests {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    private static KvReply call(
            KvCluster cluster, GraderClient<KvRequest> graderClient, int server, KvRequest request) {
        Optional<KvReply> reply = cluster.call(graderClient, server, request, REPLY_TIMEOUT);
        cluster.expect(
                reply.isPresent(),
                Property.LIVENESS,
                "n" + server + " must reply to each request within " + REPLY_TIMEOUT.toMillis() + " ms, but it did not"
                        + " reply");
        return reply.get();
    }

    private static void expectOk(KvCluster cluster, KvReply reply, String request) {
        cluster.expect(
                reply.getError() == ErrorCode.OK,
                Property.EXACTLY_ONCE,
                "The reply to " + request + " must be OK, but it was " + reply.getError());
    }

    /** Reads {@code key} with a new client, and checks the value. */
    private static void expectValue(KvCluster cluster, int server, String key, String expected, String why) {
        GraderClient<KvRequest> reader = cluster.graderClient(cluster.random().nextLong());
        KvReply reply = call(cluster, reader, server, reader.request(1, command(Operation.GET, key, "")));
        cluster.expect(
                reply.getError() == ErrorCode.OK
                        && reply.getValue().toStringUtf8().equals(expected),
                Property.EXACTLY_ONCE,
                "Key " + key + " must have the value \"" + expected + "\", because " + why + ", but the reply to a"
                        + " read was "
                        + reply.getError() + " \"" + reply.getValue().toStringUtf8() + '"');
    }

    /**
     * Sends the command of {@code append} with the next sequence number, and checks that it takes effect again. A
     * server that has no sessions, and recognises duplicates by their content, would pass the other checks.
     */
    private static void expectEqualCommandTakesEffect(
            KvCluster cluster, GraderClient<KvRequest> graderClient, KvRequest append, String valueBefore) {
        KvCommand command = append.getCommand();
        int leader = cluster.awaitLeader();
        KvReply reply = call(cluster, graderClient, leader, graderClient.request(append.getSequence() + 1, command));
        expectOk(cluster, reply, "an append with a new sequence number");
        expectValue(
                cluster,
                leader,
                command.getKey().toStringUtf8(),
                valueBefore + command.getValue().toStringUtf8(),
                "the last append has a new sequence number, so it is not a duplicate of the equal append before it");
    }

    @Graded(step = "2B", points = 2, rules = "2B.1 2B.3", runs = 5)
    void aDuplicateCommandGetsTheSameReplyAndIsNotExecutedAgain(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(21);
        KvRequest append = graderClient.request(1, command(Operation.APPEND, "k", "a"));
        for (int i = 0; i < 3; i++) {
            expectOk(cluster, call(cluster, graderClient, leader, append), "an append, also if it is a duplicate,");
        }
        expectValue(cluster, leader, "k", "a", "the same append was sent three times");

        KvRequest delete = graderClient.request(2, command(Operation.DELETE, "k", ""));
        expectOk(cluster, call(cluster, graderClient, leader, delete), "a delete");
        expectOk(cluster, call(cluster, graderClient, leader, delete), "a duplicate of a delete that was executed");

        KvRequest put = graderClient.request(3, command(Operation.PUT, "k", "mine"));
        call(cluster, graderClient, leader, put);
        GraderClient<KvRequest> other = cluster.graderClient(22);
        call(cluster, other, leader, other.request(1, command(Operation.PUT, "k", "theirs")));
        call(cluster, graderClient, leader, put);
        expectValue(cluster, leader, "k", "theirs", "the later put of \"mine\" was a duplicate of the first one");

        // a duplicate of a command that has failed gets the same error again
        KvRequest earlyDelete = graderClient.request(4, command(Operation.DELETE, "late", ""));
        expectErrorAlsoForDuplicate(cluster, call(cluster, graderClient, leader, earlyDelete), ErrorCode.NO_SUCH_KEY);
        call(cluster, other, leader, other.request(2, command(Operation.PUT, "late", "here")));
        expectErrorAlsoForDuplicate(cluster, call(cluster, graderClient, leader, earlyDelete), ErrorCode.NO_SUCH_KEY);
        expectValue(
                cluster,
                leader,
                "late",
                "here",
                "the delete was executed with the result NO_SUCH_KEY before the put, and must not be executed again");
        String moreThanHalf = "v".repeat(KvLimits.DEFAULT.maxValueBytes() / 2 + 1);
        call(cluster, other, leader, other.request(3, command(Operation.PUT, "big", moreThanHalf)));
        KvRequest tooMuch = graderClient.request(5, command(Operation.APPEND, "big", moreThanHalf));
        expectErrorAlsoForDuplicate(cluster, call(cluster, graderClient, leader, tooMuch), ErrorCode.TOO_LARGE);
        call(cluster, other, leader, other.request(4, command(Operation.PUT, "big", "short")));
        expectErrorAlsoForDuplicate(cluster, call(cluster, graderClient, leader, tooMuch), ErrorCode.TOO_LARGE);
        expectValue(
                cluster,
                leader,
                "big",
                "short",
                "the append was executed with the result TOO_LARGE before the put, and must not be executed again");
    }

    private static void expectErrorAlsoForDuplicate(KvCluster cluster, KvReply reply, ErrorCode error) {
        cluster.expect(
                reply.getError() == error,
                Property.EXACTLY_ONCE,
                "A command must have the result " + error
                        + ", and a duplicate of it must get the same reply, but the reply was " + reply.getError());
    }

    @Graded(step = "2B", points = 2, rules = "2B.2", runs = 10)
    void aCommandThatIsInTheLogTwiceTakesEffectOnce(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(23);
        List<KvReply> replies = new ArrayList<>();
        KvRequest append = graderClient.request(1, command(Operation.APPEND, "k", "a"));
        for (int i = 0; i < 4; i++) {
            graderClient.send(cluster.address(leader), append, replies::add);
        }
        cluster.await(REPLY_TIMEOUT, () -> replies.size() == 4);
        expectValue(cluster, leader, "k", "a", "one append was sent four times, before its first copy was committed");
        cluster.expect(
                !replies.isEmpty() && replies.stream().allMatch(reply -> reply.getError() == ErrorCode.OK),
                Property.EXACTLY_ONCE,
                "The reply to each copy of an executed command must be OK, but the replies were "
                        + replies.stream().map(KvReply::getError).toList());
        expectEqualCommandTakesEffect(cluster, graderClient, append, "a");
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "2B", points = 3, runs = 20)
    void aRetryOnANewLeaderTakesEffectOnce(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        GraderClient<KvRequest> graderClient = cluster.graderClient(25);
        StringBuilder expected = new StringBuilder();
        for (int round = 1; round <= 4; round++) {
            int leader = cluster.awaitLeader();
            KvRequest append = graderClient.request(2L * round - 1, command(Operation.APPEND, "k", round + ";"));
            expected.append(round).append(';');
            // when the leader is isolated, the append may be committed, be in some logs only, or not have arrived yet
            graderClient.send(cluster.address(leader), append, reply -> {});
            cluster.runMillis(cluster.random().nextInt(6));
            cluster.isolate(leader);
            int next = cluster.awaitLeader();
            expectOk(cluster, call(cluster, graderClient, next, append), "the retry on the new leader n" + next);
            cluster.rejoin(leader);
            cluster.awaitAllCaughtUp();
            expectValue(
                    cluster,
                    cluster.awaitLeader(),
                    "k",
                    expected.toString(),
                    "each append must take effect exactly once");
            expectEqualCommandTakesEffect(cluster, graderClient, append, expected.toString());
            expected.append(round).append(';');
        }
    }

    @Graded(step = "2B", points = 2, rules = "2B.1", runs = 5)
    void aCommandWithALowerSequenceNumberThanTheLastOneIsNotExecuted(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(27);
        call(cluster, graderClient, leader, graderClient.request(5, command(Operation.PUT, "k", "five")));
        KvReply late =
                call(cluster, graderClient, leader, graderClient.request(4, command(Operation.PUT, "k", "four")));
        cluster.expect(
                late.getError() != ErrorCode.OK,
                Property.EXACTLY_ONCE,
                "Command 4 of a client must not be executed or acknowledged after its command 5, but the reply was OK");
        expectValue(cluster, leader, "k", "five", "command 4 arrived after command 5");
        expectOk(
                cluster,
                call(cluster, graderClient, leader, graderClient.request(9, command(Operation.APPEND, "k", "!"))),
                "command 9, which follows command 5,");
        expectValue(cluster, leader, "k", "five!", "a client may skip sequence numbers");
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
                GraderClient<KvRequest> graderClient = cluster.graderClient(id);
                String token = id + "." + sequence + ";";
                KvRequest append = graderClient.request(sequence, command(Operation.APPEND, "k", token));
                expectOk(
                        cluster,
                        call(cluster, graderClient, leader, append),
                        "command " + sequence + " of client " + id);
                expectOk(
                        cluster,
                        call(cluster, graderClient, leader, append),
                        "a duplicate of command " + sequence + " of client " + id);
                expected.append(token);
            }
        }
        expectValue(cluster, leader, "k", expected.toString(), "each append was sent twice and must take effect once");
        GraderClient<KvRequest> graderClient = cluster.graderClient(2);
        KvRequest append = graderClient.request(1, command(Operation.APPEND, "other", "a"));
        call(cluster, graderClient, leader, append);
        expectEqualCommandTakesEffect(cluster, graderClient, append, "a");
    }

    @Graded(step = "2B", points = 3, rules = "2B.4", runs = 2)
    void aVeryLateDuplicateHasNoEffect(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(31);
        KvRequest append = graderClient.request(1, command(Operation.APPEND, "k", "a"));
        call(cluster, graderClient, leader, append);
        List<KvReply> replies = new ArrayList<>();
        int otherClients = 2_500;
        for (int i = 0; i < otherClients; i++) {
            GraderClient<KvRequest> other = cluster.graderClient(1_000 + i);
            KvCommand command = command(Operation.PUT, "other" + i % 10, "x");
            other.send(cluster.address(cluster.leaderOrElse(leader)), other.request(1, command), replies::add);
            if (i % 50 == 0) {
                cluster.runMillis(10);
            }
        }
        cluster.await(Duration.ofSeconds(20), () -> replies.size() == otherClients);
        cluster.run(Duration.ofMinutes(6));
        KvReply late = call(cluster, graderClient, cluster.awaitLeader(), append);
        expectOk(
                cluster,
                late,
                "a duplicate of a client's last command, 6 minutes and " + otherClients
                        + " commands of other clients later,");
        expectValue(cluster, cluster.awaitLeader(), "k", "a", "the second append was a very late duplicate");
        expectEqualCommandTakesEffect(cluster, graderClient, append, "a");
    }

    @Graded(step = "2B", points = 1, rules = "2B.7 2B.8 2B.9 2B.10 2B.11", runs = 2)
    void sessionsHaveScopesAndCanBeCopiedAndDropped(KvTrial trial) {
        ServerUnderTest n1 = trial.serverOnScriptedRaft(new ScopedSessionStore());
        for (int i = 1; i <= 2; i++) {
            expectReply(
                    n1,
                    n1.propose(command(Operation.APPEND, "0/own", "x")),
                    "x".repeat(i),
                    "a command that the server itself proposes has no client, and must be executed each time it is"
                            + " committed");
        }
        String once =
                "a command of a client must be executed once in each scope, and a duplicate must get the recorded reply";
        expectReply(n1, n1.doCommand(1, command(Operation.APPEND, "1/k", "a")), "a", once);
        expectReply(n1, n1.doCommand(1, command(Operation.APPEND, "1/k", "a")), "a", once);
        expectReply(
                n1,
                n1.doCommand(1, command(Operation.APPEND, "2/k", "b")),
                "b",
                "a client must have a session in each scope");
        expectReply(n1, n1.doCommand(1, command(Operation.APPEND, "1/k", "a")), "a", once);

        String notRecorded =
                "a command whose result is not recorded in the session must be executed again when it is retried";
        expectReply(
                n1,
                n1.propose(command(Operation.PUT, "1/closed", "yes")),
                "yes",
                "the server's own put must be executed");
        expectReply(n1, n1.doCommand(2, command(Operation.APPEND, "1/k", "c")), ScopedSessionStore.CLOSED, notRecorded);
        expectReply(n1, n1.doCommand(2, command(Operation.APPEND, "1/k", "c")), ScopedSessionStore.CLOSED, notRecorded);
        expectReply(
                n1,
                n1.propose(command(Operation.DELETE, "1/closed", "")),
                "",
                "the server's own delete must be executed");
        expectReply(n1, n1.doCommand(2, command(Operation.APPEND, "1/k", "c")), "ac", notRecorded);

        String merged =
                "a session that is merged from another scope must be used, unless the client has a newer one here";
        expectReply(n1, n1.propose(ScopedSessionStore.copySessions(1, 3)), "", "the application can copy sessions");
        expectReply(n1, n1.doCommand(2, command(Operation.APPEND, "3/k", "c")), "ac", merged);
        expectReply(n1, n1.doCommand(5, command(Operation.APPEND, "3/k", "d")), "d", merged);
        expectReply(n1, n1.propose(ScopedSessionStore.copySessions(1, 3)), "", "the application can copy sessions");
        expectReply(n1, n1.doCommand(5, command(Operation.APPEND, "3/k", "d")), "d", merged);

        String dropped = "dropSessions must remove the sessions of one scope only";
        expectReply(n1, n1.propose(ScopedSessionStore.dropSessions(1)), "", "the application can drop sessions");
        expectReply(n1, n1.doCommand(1, command(Operation.APPEND, "1/k", "e")), "ace", dropped);
        expectReply(n1, n1.doCommand(5, command(Operation.APPEND, "3/k", "d")), "d", dropped);
        expectReply(n1, n1.doCommand(1, command(Operation.APPEND, "2/k", "b")), "b", dropped);
    }

    /** Applies the next entry, and checks the reply to its command. */
    private static void expectReply(ServerUnderTest n1, PendingResult<KvReply> pending, String expected, String why) {
        n1.run(Duration.ofMillis(5));
        n1.applyNext(1);
        n1.expect(
                pending.result().isPresent(),
                Property.LIVENESS,
                "The server must reply to a command as soon as it is applied, but it did not reply");
        String actual = pending.result().get().getValue().toStringUtf8();
        n1.expect(
                pending.result().get().getError() == ErrorCode.OK && actual.equals(expected),
                Property.EXACTLY_ONCE,
                "The reply must be \"" + expected + "\", because " + why + ", but it was "
                        + pending.result().get().getError() + " \"" + actual + '"');
    }

    @Graded(step = "2B", points = 2, rules = "2B.5", runs = 2)
    void aClientsSessionDoesNotGrowWithItsCommands(KvTrial trial) {
        KvCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        GraderClient<KvRequest> graderClient = cluster.graderClient(33);
        for (int i = 1; i <= 1_000; i++) {
            call(cluster, graderClient, leader, graderClient.request(i, command(Operation.PUT, "k", "value " + i)));
        }
        KvRequest append = graderClient.request(1_001, command(Operation.APPEND, "k", "!"));
        call(cluster, graderClient, leader, append);
        call(cluster, graderClient, leader, append);
        expectValue(cluster, leader, "k", "value 1000!", "the second append was a duplicate");
        expectEqualCommandTakesEffect(cluster, graderClient, append, "value 1000!");
        cluster.awaitAllCaughtUp();
        for (int node = 1; node <= 3; node++) {
            long bytes = cluster.dataBytes(node);
            cluster.expect(
                    bytes <= 2_000,
                    Property.SIZE_BUDGET,
                    "One key and one session may take at most 2000 bytes in the data keyspace, but"
                            + " n" + node + " stores "
                            + bytes + " bytes after 1000 commands of the same client");
        }
    }
}

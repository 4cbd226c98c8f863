// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.tests.ClientUnderTest;
import io.multiraft.grader.tests.ClientUnderTest.ReceivedRequest;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Tests of the client. There are no real servers: the test decides what their replies are. */
final class Lab2ClientTests {
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT;
    private static final KvCommand APPEND = command(Operation.APPEND, "k", "a");
    private static final KvCommand GET = command(Operation.GET, "k", "");
    private static final Duration SHORT_TIME = Duration.ofMillis(20);

    /** Not an address, but a placeholder: each of the two servers names the other one as the leader. */
    private static final String EACH_OTHER = "each other";

    /** Checks that the client reports a result as soon as it has received the reply that {@code replyName} names. */
    private static void expectResult(ClientUnderTest client, PendingResult<KvResult> pending, String replyName) {
        client.await(SHORT_TIME, pending::isDone);
        client.expect(
                pending.isDone(),
                Property.LIVENESS,
                "The client must report a result as soon as it has received " + replyName
                        + ", but it reported none within " + SHORT_TIME.toMillis() + " ms");
    }

    @Graded(step = "2B", points = 1, rules = "2B.13", runs = 3)
    void aRetryHasTheSameSequenceNumberAndEachNewCommandAHigherOne(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        long lastSequence = 0;
        for (int round = 0; round < 3; round++) {
            PendingResult<KvResult> pending = client.submit(APPEND);
            ReceivedRequest firstAttempt = client.awaitRequest();
            KvRequest request = firstAttempt.request();
            client.expect(
                    request.getCommand().equals(APPEND),
                    Property.EXACTLY_ONCE,
                    "The client must send the command that was submitted, " + describe(APPEND) + ", but it sent "
                            + describe(request.getCommand()));
            client.expect(
                    request.getSequence() > lastSequence,
                    Property.EXACTLY_ONCE,
                    lastSequence == 0
                            ? "The first sequence number must be greater than 0, but it was " + request.getSequence()
                            : "Each command must have a higher sequence number than the one before, but "
                                    + request.getSequence() + " came after " + lastSequence);
            client.receiveReply(
                    firstAttempt,
                    KvReply.newBuilder().setError(ErrorCode.TIMEOUT).build());
            ReceivedRequest retry = expectRetry(client, pending, request, "after the error TIMEOUT");
            client.receiveNotLeader(retry, "");
            retry = expectRetry(client, pending, request, "after the error NOT_LEADER");
            retry = expectRetry(client, pending, request, "after an attempt without a reply");
            client.receiveOk(retry, "");
            expectResult(client, pending, "the reply");
            lastSequence = request.getSequence();
        }
    }

    /** Checks that the client retries a command that may or may not have been executed; returns the retry. */
    private static ReceivedRequest expectRetry(
            ClientUnderTest client, PendingResult<KvResult> pending, KvRequest firstRequest, String when) {
        client.run(Duration.ofMillis(5));
        client.expect(
                !pending.isDone(),
                pending.result().orElse(null) instanceof KvResult.GaveUp ? Property.LIVENESS : Property.LINEARIZABILITY,
                "The client must retry " + when
                        + ", because the command may or may not have been executed, but it reported "
                        + pending);
        ReceivedRequest retry = client.awaitRequest();
        client.expect(
                retry.request().equals(firstRequest),
                Property.EXACTLY_ONCE,
                "A retry " + when + " must have the same client id, sequence number and command as the first attempt,"
                        + " so that the command is executed only once. The first attempt had " + describe(firstRequest)
                        + ", but the retry had " + describe(retry.request()));
        return retry;
    }

    private static String describe(KvRequest request) {
        return "client id " + request.getClientId() + ", sequence number " + request.getSequence() + " and command "
                + describe(request.getCommand());
    }

    private static String describe(KvCommand command) {
        return command.getOperation() + " \"" + command.getKey().toStringUtf8() + "\" \""
                + command.getValue().toStringUtf8() + '"';
    }

    @Graded(step = "2B", points = 1, rules = "2B.12", runs = 2)
    void clientsThatStartAtTheSameTimeHaveDifferentIds(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        Set<Long> ids = new HashSet<>();
        Set<Integer> upperHalves = new HashSet<>();
        int clients = 40;
        for (int number = 2; number < 2 + clients; number++) { // c1 has been started with the servers
            client.submitFromNewClient(number, APPEND);
            KvRequest request = client.awaitRequest().request();
            ids.add(request.getClientId());
            upperHalves.add((int) (request.getClientId() >>> 32));
        }
        client.expect(
                ids.size() == clients,
                Property.EXACTLY_ONCE,
                clients + " clients must have " + clients + " different ids, but their first " + clients
                        + " requests contained only " + ids.size());
        client.expect(
                upperHalves.size() > clients / 2,
                Property.EXACTLY_ONCE,
                "Client ids must be random numbers of 64 bits, so that two clients practically never have the same"
                        + " one, but the upper 32 bits of "
                        + clients + " ids had only " + Quantity.of(upperHalves.size(), "distinct value"));
    }

    @Graded(step = "2B", points = 1, rules = "2B.15", runs = 2)
    void aClientTriesOtherServersIfOneDoesNotReply(KvTrial trial) {
        checkAllServersAreTried(trial.clientWithScriptedServers(5, OPTIONS), false);
        checkAllServersAreTried(trial.clientWithScriptedServers(5, OPTIONS), true);
    }

    /**
     * No server replies, except if {@code withHint}: then the first server that the client asks names another one as
     * the leader.
     */
    private static void checkAllServersAreTried(ClientUnderTest client, boolean withHint) {
        client.submit(APPEND);
        Set<Integer> asked = new HashSet<>();
        if (withHint) {
            ReceivedRequest first = client.awaitRequest();
            asked.add(first.server());
            client.receiveNotLeader(first, "n" + (first.server() % 5 + 1));
        }
        // 5 attempts, and some time for the backoff and for servers that are tried twice
        Duration limit = OPTIONS.attemptTimeout().multipliedBy(7);
        Duration end = client.now().plus(limit);
        while (asked.size() < 5 && client.now().compareTo(end) < 0) {
            client.await(
                    Duration.ofMillis(50),
                    () -> client.pollRequest()
                            .map(each -> asked.add(each.server()))
                            .isPresent());
        }
        client.expect(
                asked.size() == 5,
                Property.LIVENESS,
                "The client must send its command to each of the 5 servers within " + limit.toMillis() + " ms, because "
                        + (withHint ? "the server named as leader does not reply" : "no server replies")
                        + ", but it tried only the servers " + asked);
    }

    @Graded(step = "2B", points = 1, rules = "2B.16", runs = 3)
    void aClientFollowsLeaderHintsImmediatelyAndRemembersTheLeader(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(5, OPTIONS);
        PendingResult<KvResult> pending = client.submit(APPEND);
        ReceivedRequest firstAttempt = client.awaitRequest();
        // not the next server, because the client might try that one without a hint
        int leader = (firstAttempt.server() + 1) % 5 + 1;
        client.receiveNotLeader(firstAttempt, "n" + leader);
        Duration hintTime = client.now();
        ReceivedRequest retry = client.awaitRequest();
        client.expect(
                retry.server() == leader && client.now().minus(hintTime).compareTo(SHORT_TIME) < 0,
                Property.RPC_BUDGET,
                "The client must retry on n" + leader + " immediately, because n" + firstAttempt.server()
                        + " has named this server as the leader, but the client sent its next request to n"
                        + retry.server()
                        + ", after "
                        + client.now().minus(hintTime).toMillis() + " ms");
        client.receiveOk(retry, "");
        expectResult(client, pending, "the reply from the leader");
        client.submit(APPEND);
        ReceivedRequest next = client.awaitRequest();
        client.expect(
                next.server() == leader,
                Property.RPC_BUDGET,
                "The client must send its next command to n" + leader
                        + " first, because this server has executed the previous command, but the client sent the"
                        + " command to n"
                        + next.server());
    }

    @Graded(step = "2B", points = 1, rules = "2B.17", runs = 2)
    void aClientBacksOffWhileThereIsNoLeader(KvTrial trial) {
        // four cases for the leader hints of n1 and n2: none, each other, always n2, or an unknown server
        for (String hint : new String[] {"", EACH_OTHER, "n2", "unknown-server"}) {
            ClientUnderTest client = trial.clientWithScriptedServers(2, OPTIONS);
            client.submit(APPEND);
            Duration end = Duration.ofSeconds(4);
            while (client.now().compareTo(end) < 0) {
                client.await(Duration.ofMillis(1), () -> {
                    Optional<ReceivedRequest> request = client.pollRequest();
                    request.ifPresent(each ->
                            client.receiveNotLeader(each, hint.equals(EACH_OTHER) ? "n" + (3 - each.server()) : hint));
                    return request.isPresent();
                });
            }
            // a leader hint may be followed immediately, so there can be two requests per backoff interval;
            // 10 more requests are tolerated
            long maxRequests = 2 * end.toMillis() / OPTIONS.backoff().toMillis() + 10;
            client.expect(
                    client.requestCount() <= maxRequests,
                    Property.RPC_BUDGET,
                    "All servers reply NOT_LEADER and name " + (hint.isEmpty() ? "no server" : hint)
                            + " as the leader. The client may send at most two requests per "
                            + OPTIONS.backoff().toMillis()
                            + " ms on average. (This leaves room for leader hints, which it may follow immediately.) In"
                            + " 4 s, it may send at most " + maxRequests + " requests, but it sent "
                            + client.requestCount());
            client.expect(
                    client.requestCount() >= 5,
                    Property.LIVENESS,
                    "The client must keep retrying while there is no leader, but it sent only "
                            + Quantity.of(client.requestCount(), "request") + " in 4 s");
        }
    }

    @Graded(step = "2B", points = 1, rules = "2B.18", runs = 3)
    void aLateReplyToAnEarlierCommandIsIgnored(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        PendingResult<KvResult> first = client.submit(GET);
        ReceivedRequest firstAttempt = client.awaitRequest();
        // the first attempt gets no reply in time, so the client tries again
        ReceivedRequest secondAttempt = client.awaitRequest();
        client.receiveOk(secondAttempt, "first");
        expectResult(client, first, "the reply to its second attempt");
        PendingResult<KvResult> second = client.submit(GET);
        ReceivedRequest request = client.awaitRequest();
        client.receiveOk(firstAttempt, "first, late");
        client.run(SHORT_TIME);
        client.expect(
                !second.isDone(),
                Property.LINEARIZABILITY,
                "The client must ignore the late reply from n" + firstAttempt.server()
                        + " to the previous command, but it reported " + second
                        + " for the current command, to which no server has replied");
        client.receiveOk(request, "second");
        expectResult(client, second, "the reply to its command");
        client.expect(
                second.result().get() instanceof KvResult.Found found
                        && found.value().toStringUtf8().equals("second"),
                Property.LINEARIZABILITY,
                "The result of the second read must be \"second\", but it was "
                        + second.result().get());
    }

    @Graded(step = "2B", points = 1, rules = "2B.14", runs = 2)
    void aClientSendsOneCommandAtATimeInOrder(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        List<PendingResult<KvResult>> pending = IntStream.range(0, 3)
                .mapToObj(i -> client.submit(command(Operation.APPEND, "k", "token" + i)))
                .toList();
        for (int i = 0; i < pending.size(); i++) {
            ReceivedRequest request = client.awaitRequest();
            String value = request.request().getCommand().getValue().toStringUtf8();
            client.expect(
                    value.equals("token" + i),
                    Property.EXACTLY_ONCE,
                    "The client must send its commands in the order in which they were submitted, but instead of"
                            + " token" + i
                            + " it sent " + value);
            client.run(SHORT_TIME);
            Optional<ReceivedRequest> more = client.pollRequest();
            client.expect(
                    more.isEmpty(),
                    Property.EXACTLY_ONCE,
                    "The client must not send another request before it has the reply to the append of token" + i
                            + ", because a server remembers only the last command of each client, but the client"
                            + " sent another request");
            client.receiveOk(request, "");
            expectResult(client, pending.get(i), "the reply to its command");
        }
    }

    @Graded(step = "2B", points = 1, rules = "2B.19", runs = 2)
    void aClientGivesUpAtItsDeadlineAndReportsFinalErrors(KvTrial trial) {
        KvClientOptions options = OPTIONS.withDeadline(Duration.ofSeconds(3));
        ClientUnderTest client = trial.clientWithScriptedServers(3, options);
        PendingResult<KvResult> pending = client.submit(APPEND);
        Duration begin = client.now();
        long sequence = client.awaitRequest().request().getSequence();
        client.await(Duration.ofSeconds(5), pending::isDone);
        long millis = client.now().minus(begin).toMillis();
        client.expect(
                pending.result().orElse(null) instanceof KvResult.GaveUp gaveUp
                        && !gaveUp.reason().isBlank()
                        && millis >= 2_500
                        && millis <= 3_500,
                Property.LIVENESS,
                "No server replies. So the client must give up at its deadline of 3 s and report a reason, but after "
                        + millis
                        + " ms it had reported "
                        + pending);
        while (client.pollRequest().isPresent()) { // discards the other attempts of the first command
            client.run(Duration.ofMillis(1));
        }
        PendingResult<KvResult> next = client.submit(APPEND);
        ReceivedRequest request = client.awaitRequest();
        client.expect(
                request.request().getSequence() > sequence,
                Property.EXACTLY_ONCE,
                "The next command must have a higher sequence number than " + sequence + ", because the previous"
                        + " command may still be executed, but it has "
                        + request.request().getSequence());
        client.receiveReply(
                request,
                KvReply.newBuilder()
                        .setError(ErrorCode.TOO_LARGE)
                        .setLimitBytes(5)
                        .build());
        expectResult(client, next, "the error TOO_LARGE");
        client.expect(
                next.result().get() instanceof KvResult.TooLarge tooLarge && tooLarge.limitBytes() == 5,
                Property.LIVENESS,
                "The client must report TOO_LARGE with the limit of 5 bytes as the result and must not retry, but it"
                        + " reported "
                        + next.result().get());
        PendingResult<KvResult> missing = client.submit(GET);
        client.receiveReply(
                client.awaitRequest(),
                KvReply.newBuilder().setError(ErrorCode.NO_SUCH_KEY).build());
        expectResult(client, missing, "the error NO_SUCH_KEY");
        client.expect(
                missing.result().get() instanceof KvResult.NoSuchKey,
                Property.LINEARIZABILITY,
                "The client must report NO_SUCH_KEY as the result and must not retry, but it reported "
                        + missing.result().get());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.harness.RaftHarness.address;
import static io.multiraft.grader.lab2.spec.ScriptedClients.describe;
import static io.multiraft.kv.KvCommands.command;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.tests.ClientUnderTest;
import io.multiraft.grader.tests.ClientUnderTest.ReceivedRequest;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Tests of the client. There are no real servers: the test decides what their replies are. */
final class Lab2ClientTests {
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT;
    private static final KvClientOptions PATIENT = OPTIONS.withDeadline(Duration.ofMinutes(5));
    private static final KvCommand APPEND = command(Operation.APPEND, "k", "a");
    private static final KvCommand GET = command(Operation.GET, "k", "");
    private static final Duration SHORT_TIME = Duration.ofMillis(20);

    /** Not an address, but a placeholder: each of the two servers names the other one as the leader. */
    private static final String EACH_OTHER = "each-other";

    /** Checks that the client reports a result as soon as it has received the reply that {@code replyName} names. */
    private static void expectResult(ClientUnderTest client, PendingResult<KvResult> pending, Text replyName) {
        client.await(SHORT_TIME, pending::isDone);
        client.require(
                pending.isDone(), LIVENESS, Text.of("kv-tests.result-not-reported", replyName, SHORT_TIME.toMillis()));
    }

    @Graded(step = "2B", points = 1, rules = "2B.13", runs = 3)
    void aRetryHasTheSameSequenceNumberAndEachNewCommandAHigherOne(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        long lastSequence = 0;
        for (int round = 0; round < 3; round++) {
            PendingResult<KvResult> pending = client.submit(APPEND);
            ReceivedRequest firstAttempt = client.awaitRequest();
            KvRequest request = firstAttempt.request();
            client.require(
                    request.getCommand().equals(APPEND),
                    EXACTLY_ONCE,
                    Text.of("kv-tests.other-command-sent", describe(APPEND), describe(request.getCommand())));
            client.require(
                    request.getSequence() > lastSequence,
                    EXACTLY_ONCE,
                    lastSequence == 0
                            ? Text.of("kv-tests.first-sequence-too-low", request.getSequence())
                            : Text.of("kv-tests.sequence-not-higher", request.getSequence(), lastSequence));
            client.receiveReply(firstAttempt, error(ErrorCode.TIMEOUT, 0));
            ReceivedRequest retry = expectRetry(client, pending, request, Text.of("kv-tests.after-timeout"));
            client.receiveNotLeader(retry, "");
            retry = expectRetry(client, pending, request, Text.of("kv-tests.after-not-leader"));
            retry = expectRetry(client, pending, request, Text.of("kv-tests.after-no-reply"));
            client.receiveOk(retry, "");
            expectResult(client, pending, Text.of("kv-tests.the-reply"));
            lastSequence = request.getSequence();
        }
    }

    /** Checks that the client retries a command that may or may not have been executed; returns the retry. */
    private static ReceivedRequest expectRetry(
            ClientUnderTest client, PendingResult<KvResult> pending, KvRequest firstRequest, Text when) {
        client.run(Duration.ofMillis(5));
        client.require(
                !pending.isDone(),
                pending.result().orElse(null) instanceof KvResult.GaveUp ? LIVENESS : LINEARIZABILITY,
                Text.of("kv-tests.no-retry", when, pending.text()));
        ReceivedRequest retry = client.awaitRequest();
        client.require(
                retry.request().equals(firstRequest),
                EXACTLY_ONCE,
                Text.of(
                        "kv-tests.retry-differs",
                        when,
                        fieldsThatDiffer(firstRequest, retry.request()),
                        fieldsThatDiffer(retry.request(), firstRequest)));
        return retry;
    }

    private static KvReply error(ErrorCode error, int limitBytes) {
        return KvReply.newBuilder().setError(error).setLimitBytes(limitBytes).build();
    }

    /** The fields of {@code request} in which {@code other} differs from it. */
    private static Text fieldsThatDiffer(KvRequest request, KvRequest other) {
        List<Text> fields = new ArrayList<>();
        if (request.getClientId() != other.getClientId()) {
            fields.add(Text.of("kv-tests.request-client", request.getClientId()));
        }
        if (request.getSequence() != other.getSequence()) {
            fields.add(Text.of("kv-tests.request-sequence", request.getSequence()));
        }
        if (!request.getCommand().equals(other.getCommand())) {
            fields.add(Text.of("kv-tests.request-command", describe(request.getCommand())));
        }
        return Text.list(fields);
    }

    @Graded(step = "2B", points = 1, rules = "2B.12", runs = 2)
    void clientsThatStartAtTheSameTimeHaveDifferentIds(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        Set<Long> ids = new HashSet<>();
        Set<Integer> upperHalves = new HashSet<>();
        int clients = 40;
        for (int number = 2; number < 2 + clients; number++) { // c1 has been started with the servers
            client.submitFromNewClient(number, APPEND);
            ReceivedRequest received = client.awaitRequest();
            client.receiveOk(received, ""); // or a retry could pass for the request of a later client
            KvRequest request = received.request();
            ids.add(request.getClientId());
            upperHalves.add((int) (request.getClientId() >>> 32));
        }
        String last = "c" + (1 + clients); // the page marks its request
        client.require(ids.size() == clients, EXACTLY_ONCE, Text.of("kv-tests.equal-ids", clients, ids.size(), last));
        client.require(
                upperHalves.size() > clients / 2,
                EXACTLY_ONCE,
                Text.of("kv-tests.short-ids", clients, upperHalves.size(), last));
        checkRestartsBeginNewSessions(trial.clientWithScriptedServers(3, OPTIONS));
    }

    /** A client that stores its id may keep it, if it also continues its sequence numbers. */
    private static void checkRestartsBeginNewSessions(ClientUnderTest client) {
        Map<Long, Long> lastSequences = new HashMap<>();
        for (int restarts = 0; restarts < 5; restarts++) {
            client.submit(APPEND);
            KvRequest request = client.awaitRequest().request();
            Long earlier = lastSequences.put(request.getClientId(), request.getSequence());
            client.require(
                    earlier == null || request.getSequence() > earlier,
                    EXACTLY_ONCE,
                    () -> Text.of(
                            "kv-spec.client-reuses-session",
                            describe(APPEND),
                            request.getClientId(),
                            request.getSequence(),
                            earlier));
            client.restart();
        }
    }

    @Graded(step = "2B", points = 1, rules = "2B.15", runs = 2)
    void aClientTriesOtherServersIfOneDoesNotReply(KvTrial trial) {
        checkAllServersAreTried(trial.clientWithScriptedServers(5, PATIENT), false);
        checkAllServersAreTried(trial.clientWithScriptedServers(5, PATIENT), true);
        trial.checkClientInEachPartition();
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
        // enough for a client that chooses the servers at random, and waits as long as it may
        Duration limit =
                OPTIONS.attemptTimeout().plus(ClientUnderTest.MAX_PAUSE).multipliedBy(100);
        Duration end = client.now().plus(limit);
        while (asked.size() < 5 && client.now().compareTo(end) < 0) {
            client.await(
                    Duration.ofMillis(50),
                    () -> client.pollRequest()
                            .map(each -> asked.add(each.server()))
                            .isPresent());
        }
        Text why = withHint ? Text.of("kv-tests.named-leader-is-silent") : Text.of("kv-tests.all-are-silent");
        Text tried = Text.verbatim(asked.stream().map(RaftHarness::address).toList());
        Text facts = Text.of("kv-tests.servers-not-tried", limit.toSeconds(), why, tried);
        client.require(asked.size() == 5, LIVENESS, facts);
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
        long millis = client.now().minus(hintTime).toMillis();
        Text facts = Text.of(
                "kv-tests.hint-not-followed",
                address(leader),
                address(firstAttempt.server()),
                address(retry.server()),
                millis);
        client.require(retry.server() == leader && millis < SHORT_TIME.toMillis(), RPC_BUDGET, facts);
        client.receiveOk(retry, "");
        expectResult(client, pending, Text.of("kv-tests.reply-from-leader"));
        client.submit(APPEND);
        ReceivedRequest next = client.awaitRequest();
        client.require(
                next.server() == leader,
                RPC_BUDGET,
                Text.of("kv-tests.leader-forgotten", address(leader), address(next.server())));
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
            long backoff = OPTIONS.backoff().toMillis();
            long limit = 2 * end.toMillis() / backoff + 10;
            long count = client.requestCount();
            Text server = hint.isEmpty() ? Text.of("kv-tests.no-server") : Text.verbatim(hint);
            Text named = hint.equals(EACH_OTHER) ? Text.of("kv-tests.each-other") : server;
            client.require(count <= limit, RPC_BUDGET, Text.of("kv-tests.no-backoff", named, backoff, limit, count));
            client.require(count >= 4, LIVENESS, Text.of("kv-tests.too-few-retries", count));
        }
        checkPausesHaveLimits(trial.clientWithScriptedServers(3, PATIENT), ErrorCode.NOT_LEADER);
        checkPausesHaveLimits(trial.clientWithScriptedServers(3, PATIENT), ErrorCode.TIMEOUT);
    }

    /** A pause that grows with each attempt must neither exceed its limit nor overflow. */
    private static void checkPausesHaveLimits(ClientUnderTest client, ErrorCode error) {
        client.submit(APPEND);
        ReceivedRequest request = client.awaitRequest();
        for (int attempts = 1; attempts <= 270 && client.now().toMinutes() < 2; attempts++) {
            Duration replied = client.now();
            client.receiveReply(request, error(error, 0));
            request = client.awaitRequest(PATIENT.deadline());
            long millis = client.now().minus(replied).toMillis();
            long min = OPTIONS.backoff().toMillis();
            long max = ClientUnderTest.MAX_PAUSE.toMillis();
            client.require(
                    millis >= min - 1
                            && millis <= max + OPTIONS.attemptTimeout().toMillis(),
                    millis < min ? RPC_BUDGET : LIVENESS,
                    Text.of("kv-tests.wrong-pause", error, min, max, attempts, millis));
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
        expectResult(client, first, Text.of("kv-tests.reply-to-second-attempt"));
        PendingResult<KvResult> second = client.submit(GET);
        ReceivedRequest request = client.awaitRequest();
        client.receiveOk(firstAttempt, "first, late");
        client.run(SHORT_TIME);
        client.require(
                !second.isDone(),
                LINEARIZABILITY,
                Text.of("kv-tests.late-reply-counted", address(firstAttempt.server()), second.text()));
        client.receiveOk(request, "second");
        expectResult(client, second, Text.of("kv-tests.reply-to-command"));
        KvResult result = second.result().get();
        boolean isRight = result.equals(new KvResult.Found(ByteString.copyFromUtf8("second")));
        client.require(isRight, LINEARIZABILITY, Text.of("kv-tests.wrong-second-read", second.text()));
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
            client.require(value.equals("token" + i), EXACTLY_ONCE, Text.of("kv-tests.commands-reordered", i, value));
            client.run(SHORT_TIME);
            Optional<ReceivedRequest> more = client.pollRequest();
            client.require(more.isEmpty(), EXACTLY_ONCE, Text.of("kv-tests.concurrent-requests", i));
            client.receiveOk(request, "");
            expectResult(client, pending.get(i), Text.of("kv-tests.reply-to-command"));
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
        client.require(
                pending.result().orElse(null) instanceof KvResult.GaveUp gaveUp
                        && !gaveUp.reason().isBlank()
                        && millis >= 2_500
                        && millis <= 3_500,
                LIVENESS,
                Text.of("kv-tests.deadline-missed", millis, pending.text()));
        while (client.pollRequest().isPresent()) { // discards the other attempts of the first command
            client.run(Duration.ofMillis(1));
        }
        PendingResult<KvResult> next = client.submit(APPEND);
        ReceivedRequest request = client.awaitRequest();
        client.require(
                request.request().getSequence() > sequence,
                EXACTLY_ONCE,
                Text.of("kv-tests.sequence-reused", sequence, request.request().getSequence()));
        client.receiveReply(request, error(ErrorCode.TOO_LARGE, 5));
        expectResult(client, next, Text.of("kv-tests.error-too-large"));
        client.require(
                next.result().get() instanceof KvResult.TooLarge tooLarge && tooLarge.limitBytes() == 5,
                LIVENESS,
                Text.of("kv-tests.too-large-not-reported", next.text()));
        PendingResult<KvResult> missing = client.submit(GET);
        client.receiveReply(client.awaitRequest(), error(ErrorCode.NO_SUCH_KEY, 0));
        expectResult(client, missing, Text.of("kv-tests.error-no-such-key"));
        client.require(
                missing.result().get() instanceof KvResult.NoSuchKey,
                LINEARIZABILITY,
                Text.of("kv-tests.no-such-key-not-reported", missing.text()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.lab2.spec.ClientCases.AWAIT_RESULT;
import static io.multiraft.grader.lab2.spec.ClientCases.EXECUTE;
import static io.multiraft.grader.lab2.spec.ClientCases.FIRST_ATTEMPT;
import static io.multiraft.grader.lab2.spec.ClientCases.OK;
import static io.multiraft.grader.lab2.spec.ClientCases.hintTo;
import static io.multiraft.grader.lab2.spec.ClientCases.lateReply;
import static io.multiraft.grader.lab2.spec.ClientCases.reply;
import static io.multiraft.grader.lab2.spec.ClientStage.COMPLETE;
import static io.multiraft.grader.lab2.spec.ClientStage.RESULTS;
import static io.multiraft.grader.lab2.spec.ClientStage.RETRIES;
import static io.multiraft.kv.KvCommands.command;

import io.multiraft.grader.lab2.spec.ClientStep;
import io.multiraft.grader.lab2.spec.ClientStep.AwaitAttempts;
import io.multiraft.grader.lab2.spec.ClientStep.Hint;
import io.multiraft.grader.lab2.spec.ClientStep.RepeatedError;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.tests.ClientUnderTest;
import io.multiraft.grader.tests.ClientUnderTest.ReceivedRequest;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tests of the client: fixed steps, in which the model of the client judges each request and each result. */
final class Lab2ClientTests {
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT;
    private static final KvClientOptions PATIENT = OPTIONS.withDeadline(Duration.ofMinutes(3));

    /** Longer than a client may take to react to a reply. */
    private static final ClientStep REACTION = new ClientStep.Wait(25);

    private static List<ClientStep> repeated(int times, ClientStep... steps) {
        return Collections.nCopies(times, List.of(steps)).stream()
                .flatMap(List::stream)
                .toList();
    }

    @Graded(step = "2B", points = 1, rules = "2B.13", runs = 3)
    void aRetryHasTheSameSequenceNumberAndEachNewCommandAHigherOne(KvTrial trial) {
        List<ClientStep> steps = repeated(
                3,
                new ClientStep.ExecuteAgain(),
                FIRST_ATTEMPT,
                reply(ErrorCode.TIMEOUT),
                new AwaitAttempts(2),
                reply(ErrorCode.NOT_LEADER),
                new AwaitAttempts(4), // the third attempt gets no reply
                OK,
                REACTION);
        trial.runClientSteps(COMPLETE, /* servers= */ 3, OPTIONS, steps);
    }

    @Graded(step = "2B", points = 1, rules = "2B.12", runs = 2)
    void clientsThatStartAtTheSameTimeHaveDifferentIds(KvTrial trial) {
        ClientUnderTest client = trial.clientWithScriptedServers(3, OPTIONS);
        Set<Long> ids = new HashSet<>();
        Set<Integer> upperHalves = new HashSet<>();
        int clients = 40;
        for (int number = 2; number < 2 + clients; number++) { // c1 has been started with the servers
            client.submitFromNewClient(number, command(Operation.APPEND, "k", "a"));
            ReceivedRequest received = client.awaitRequest();
            client.receiveOk(received, ""); // or a retry could pass for the request of a later client
            long id = received.request().getClientId();
            ids.add(id);
            upperHalves.add((int) (id >>> 32));
        }
        String last = "c" + (1 + clients); // the page marks its request
        client.require(ids.size() == clients, EXACTLY_ONCE, Text.of("kv-tests.equal-ids", clients, ids.size(), last));
        client.require(
                upperHalves.size() > clients / 2,
                EXACTLY_ONCE,
                Text.of("kv-tests.short-ids", clients, upperHalves.size(), last));

        List<ClientStep> restarts = repeated(5, EXECUTE, FIRST_ATTEMPT, new ClientStep.Restart());
        trial.runClientSteps(RESULTS, /* servers= */ 3, OPTIONS, restarts);
    }

    @Graded(step = "2B", points = 1, rules = "2B.15", runs = 2)
    void aClientTriesOtherServersIfOneDoesNotReply(KvTrial trial) {
        ClientStep silence = new AwaitAttempts(101); // each of five servers must have had its turn by then
        ClientStep hint = reply(ErrorCode.NOT_LEADER, Hint.NEXT);
        trial.runClientSteps(COMPLETE, /* servers= */ 5, PATIENT, List.of(EXECUTE, silence));
        trial.runClientSteps(COMPLETE, /* servers= */ 5, PATIENT, List.of(EXECUTE, FIRST_ATTEMPT, hint, silence));
        trial.checkClientInEachPartition();
    }

    @Graded(step = "2B", points = 1, rules = "2B.16", runs = 3)
    void aClientFollowsLeaderHintsImmediatelyAndRemembersTheLeader(KvTrial trial) {
        // wherever the client begins, one of the hints names another server than the next one in the list
        ClientStep pause = new ClientStep.Wait(50);
        List<ClientStep> steps = Cases.concat(
                List.of(EXECUTE, FIRST_ATTEMPT, hintTo(2), pause, OK, REACTION),
                List.of(EXECUTE, FIRST_ATTEMPT, hintTo(5), pause, OK, REACTION));
        trial.runClientSteps(RETRIES, /* servers= */ 5, OPTIONS, steps);
    }

    @Graded(step = "2B", points = 1, rules = "2B.17", runs = 2)
    void aClientBacksOffWhileThereIsNoLeader(KvTrial trial) {
        KvClientOptions options = OPTIONS.withDeadline(Duration.ofSeconds(4));
        for (Hint hint : List.of(Hint.NOBODY, Hint.NEXT, Hint.MEMBER, Hint.STRANGER)) {
            ClientStep errors = new RepeatedError(reply(ErrorCode.NOT_LEADER, hint));
            trial.runClientSteps(COMPLETE, /* servers= */ 2, options, List.of(EXECUTE, errors));
        }
        // a pause that grows with each attempt must neither exceed its limit nor overflow
        for (ErrorCode error : List.of(ErrorCode.NOT_LEADER, ErrorCode.TIMEOUT)) {
            ClientStep errors = new RepeatedError(reply(error));
            trial.runClientSteps(COMPLETE, /* servers= */ 3, PATIENT, List.of(EXECUTE, errors));
        }
    }

    @Graded(step = "2B", points = 1, rules = "2B.18", runs = 3)
    void aLateReplyToAnEarlierCommandIsIgnored(KvTrial trial) {
        for (ClientStep next : List.of(EXECUTE, new ClientStep.ExecuteAgain())) {
            List<ClientStep> steps = Cases.concat(
                    List.of(EXECUTE, new AwaitAttempts(2), OK, REACTION),
                    List.of(next, FIRST_ATTEMPT, lateReply(ErrorCode.OK, Hint.NOBODY), REACTION, OK));
            trial.runClientSteps(COMPLETE, /* servers= */ 3, OPTIONS, steps);
        }
    }

    @Graded(step = "2B", points = 1, rules = "2B.14", runs = 2)
    void aClientSendsOneCommandAtATimeInOrder(KvTrial trial) {
        List<ClientStep> commands = List.of(new ClientStep.Execute(/* followUps= */ 1), EXECUTE, EXECUTE);
        List<ClientStep> steps = Cases.concat(commands, repeated(4, FIRST_ATTEMPT, REACTION, OK));
        trial.runClientSteps(RESULTS, /* servers= */ 3, OPTIONS, steps);
    }

    @Graded(step = "2B", points = 1, rules = "2B.19", runs = 2)
    void aClientGivesUpAtItsDeadlineAndReportsFinalErrors(KvTrial trial) {
        List<ClientStep> steps = Cases.concat(
                List.of(EXECUTE, AWAIT_RESULT),
                List.of(EXECUTE, FIRST_ATTEMPT, reply(ErrorCode.TOO_LARGE), REACTION),
                List.of(EXECUTE, FIRST_ATTEMPT, reply(ErrorCode.NO_SUCH_KEY), REACTION));
        trial.runClientSteps(COMPLETE, /* servers= */ 3, OPTIONS.withDeadline(Duration.ofSeconds(3)), steps);
    }
}

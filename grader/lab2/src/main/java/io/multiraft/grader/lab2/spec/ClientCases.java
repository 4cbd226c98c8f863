// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.lab2.spec.ClientStep.AwaitAttempts;
import io.multiraft.grader.lab2.spec.ClientStep.Execute;
import io.multiraft.grader.lab2.spec.ClientStep.Hint;
import io.multiraft.grader.lab2.spec.ClientStep.ReplaceServers;
import io.multiraft.grader.lab2.spec.ClientStep.Reply;
import io.multiraft.grader.lab2.spec.ClientStep.ToggleConfigServers;
import io.multiraft.grader.lab2.spec.ClientStep.Traffic;
import io.multiraft.grader.lab2.spec.ClientStep.Wait;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.ErrorCode;
import java.util.List;
import java.util.Optional;

/** The {@link Cases} of a {@link ClientModelTest}: a command gets no result while something else happens all the time. */
public final class ClientCases {
    public static final int RUNS = 128;

    private static final Optional<Pick> OLDEST_REQUEST = Optional.of(Pick.FIRST);
    private static final Optional<Pick> LATEST_REQUEST = Optional.empty();
    private static final Pick FIRST_SERVER = Pick.FIRST;
    private static final Pick SECOND_SERVER = new Pick(1);
    private static final Pick BUCKET = Pick.FIRST;

    /** The choice after the three groups. */
    private static final Pick NO_GROUP = new Pick(3);

    public static final ClientStep EXECUTE = new Execute(/* followUps= */ 0);
    public static final ClientStep FIRST_ATTEMPT = new AwaitAttempts(1);
    public static final ClientStep AWAIT_RESULT = new Traffic(List.of());
    public static final ClientStep OK = reply(ErrorCode.OK);
    static final ClientStep UNASSIGN = new ClientStep.MoveBucket(BUCKET, NO_GROUP);
    private static final ClientStep WRONG_GROUP = reply(ErrorCode.WRONG_GROUP);
    private static final ClientStep HINTS_BACK_AND_FORTH =
            new Reply(LATEST_REQUEST, ErrorCode.NOT_LEADER, Hint.MEMBER, SECOND_SERVER, /* redirectsBack= */ true);

    static final List<List<ClientStep>> OF_ONE_GROUP = List.of(
            aCommandEndsDespite(EXECUTE),
            theDeadlineBeginsWhenACommandLeavesTheQueue(),
            aCommandEndsDespite(reply(ErrorCode.TIMEOUT)),
            aCommandEndsDespite(reply(ErrorCode.NOT_LEADER)),
            aCommandEndsDespite(HINTS_BACK_AND_FORTH),
            anErrorArrivesAfterTheTimeout(ErrorCode.NOT_LEADER),
            aCommandEndsDespiteLateReplies(ErrorCode.OK),
            aCommandEndsDespiteLateReplies(ErrorCode.NOT_LEADER),
            // with three servers, the fourth attempt usually goes to the same server as the first
            aLateErrorArrivesDuringAttempt(4, ErrorCode.TIMEOUT),
            aLateResultArrivesDuringAnEqualCommand(2),
            aLateResultArrivesDuringAnEqualCommand(4));

    public static final List<List<ClientStep>> OF_SHARDS = Cases.concat(
            OF_ONE_GROUP,
            List.of(
                    aCommandEndsDespite(WRONG_GROUP),
                    Cases.concat(List.of(new ClientStep.OutdatedQueries()), aCommandEndsDespite(WRONG_GROUP)),
                    Cases.concat(List.of(new ClientStep.OutdatedQueries()), aCommandEndsDespite()),
                    theReasonForGivingUpIsTheMissingGroupAndNotTheLastError(),
                    aCommandEndsDespite(new ReplaceServers()),
                    aCommandEndsDespite(new ReplaceServers(), WRONG_GROUP),
                    aCommandEndsDespite(new ToggleConfigServers(), WRONG_GROUP),
                    aCommandEndsDespiteLateReplies(ErrorCode.WRONG_GROUP)));

    private ClientCases() {}

    private static List<ClientStep> theDeadlineBeginsWhenACommandLeavesTheQueue() {
        return List.of(EXECUTE, EXECUTE, new Wait(2_000), OK, AWAIT_RESULT);
    }

    private static List<ClientStep> theReasonForGivingUpIsTheMissingGroupAndNotTheLastError() {
        return List.of(EXECUTE, new Wait(10), UNASSIGN, WRONG_GROUP, AWAIT_RESULT);
    }

    private static List<ClientStep> aCommandEndsDespite(ClientStep... traffic) {
        return List.of(EXECUTE, new Wait(10), FIRST_ATTEMPT, new Traffic(List.of(traffic)));
    }

    /** The replies belong to the attempts of the previous command, and then to earlier ones of the current command. */
    private static List<ClientStep> aCommandEndsDespiteLateReplies(ErrorCode error) {
        ClientStep late = lateReply(error, Hint.MEMBER);
        return Cases.concat(List.of(EXECUTE, new Wait(2_500), OK), aCommandEndsDespite(late, new Wait(150)));
    }

    /** An error for the first attempt arrives just after the second one has begun. It must not start a third one. */
    static List<ClientStep> anErrorArrivesAfterTheTimeout(ErrorCode error) {
        return aLateErrorArrivesDuringAttempt(2, error);
    }

    private static List<ClientStep> aLateErrorArrivesDuringAttempt(int attempt, ErrorCode error) {
        ClientStep late = lateReply(error, Hint.NOBODY);
        // the first command lets a client of lab 4 get its configuration
        return List.of(
                EXECUTE, new Wait(10), FIRST_ATTEMPT, OK, EXECUTE, new AwaitAttempts(attempt), late, new Wait(100));
    }

    /** A command ends with this attempt. The result of its first attempt arrives during an equal command. */
    private static List<ClientStep> aLateResultArrivesDuringAnEqualCommand(int attempt) {
        ClientStep late = lateReply(ErrorCode.OK, Hint.NOBODY);
        return List.of(
                EXECUTE,
                new Wait(10),
                new AwaitAttempts(attempt),
                OK,
                new ClientStep.ExecuteAgain(),
                FIRST_ATTEMPT,
                late);
    }

    /** The reply to the latest request, without a leader hint. */
    public static Reply reply(ErrorCode error) {
        return reply(error, Hint.NOBODY);
    }

    /** The reply to the latest request. {@link Hint#MEMBER} names the second server. */
    public static Reply reply(ErrorCode error, Hint hint) {
        return new Reply(LATEST_REQUEST, error, hint, SECOND_SERVER, /* redirectsBack= */ false);
    }

    /** The reply to the latest request names {@code n<server>} as the leader. */
    public static Reply hintTo(int server) {
        return new Reply(
                LATEST_REQUEST, ErrorCode.NOT_LEADER, Hint.MEMBER, new Pick(server - 1), /* redirectsBack= */ false);
    }

    /** The reply to the oldest request that has none yet. */
    public static Reply lateReply(ErrorCode error, Hint hint) {
        return new Reply(OLDEST_REQUEST, error, hint, FIRST_SERVER, /* redirectsBack= */ false);
    }
}

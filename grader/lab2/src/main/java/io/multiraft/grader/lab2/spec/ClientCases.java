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

    private static final ClientStep EXECUTE = new Execute(0);
    static final ClientStep FIRST_ATTEMPT = new AwaitAttempts(1);
    private static final ClientStep OK = reply(ErrorCode.OK, Hint.NOBODY);
    private static final ClientStep WRONG_GROUP = reply(ErrorCode.WRONG_GROUP, Hint.NOBODY);

    /** The choice after the three groups is "no group". */
    private static final ClientStep UNASSIGN = new ClientStep.MoveBucket(Pick.FIRST, new Pick(3));

    static final List<List<ClientStep>> OF_ONE_GROUP = List.of(
            under(EXECUTE),
            // the deadline of the second command begins when it leaves the queue
            List.of(EXECUTE, EXECUTE, new Wait(2_000), OK, new Traffic(List.of())),
            under(reply(ErrorCode.TIMEOUT, Hint.NOBODY)),
            under(reply(ErrorCode.NOT_LEADER, Hint.NOBODY)),
            under(reply(ErrorCode.NOT_LEADER, Hint.MEMBER)),
            errorAfterTimeout(ErrorCode.NOT_LEADER),
            underLateReplies(ErrorCode.OK),
            underLateReplies(ErrorCode.NOT_LEADER),
            // with three servers, the fourth attempt usually goes to the same server as the first
            errorDuringAttempt(4, ErrorCode.TIMEOUT),
            resultDuringEqualCommand(2),
            resultDuringEqualCommand(4));

    public static final List<List<ClientStep>> OF_SHARDS = Cases.concat(
            OF_ONE_GROUP,
            List.of(
                    under(WRONG_GROUP),
                    Cases.concat(List.of(new ClientStep.OutdatedQueries()), under(WRONG_GROUP)),
                    Cases.concat(List.of(new ClientStep.OutdatedQueries()), under()),
                    // the reason for giving up names the missing group, and not the last error
                    List.of(EXECUTE, new Wait(10), UNASSIGN, WRONG_GROUP, new Traffic(List.of())),
                    under(new ReplaceServers()),
                    under(new ReplaceServers(), WRONG_GROUP),
                    under(new ToggleConfigServers(), WRONG_GROUP),
                    underLateReplies(ErrorCode.WRONG_GROUP)));

    private ClientCases() {}

    private static List<ClientStep> under(ClientStep... traffic) {
        return List.of(EXECUTE, new Wait(10), FIRST_ATTEMPT, new Traffic(List.of(traffic)));
    }

    /** The replies belong to the attempts of the previous command, and then to earlier ones of the current command. */
    private static List<ClientStep> underLateReplies(ErrorCode error) {
        ClientStep late = new Reply(Optional.of(Pick.FIRST), error, Hint.MEMBER, Pick.FIRST, false);
        return Cases.concat(List.of(EXECUTE, new Wait(2_500), OK), under(late, new Wait(150)));
    }

    /** An error for the first attempt arrives just after the second one has begun. It must not start a third one. */
    static List<ClientStep> errorAfterTimeout(ErrorCode error) {
        return errorDuringAttempt(2, error);
    }

    private static List<ClientStep> errorDuringAttempt(int attempt, ErrorCode error) {
        ClientStep late = new Reply(Optional.of(Pick.FIRST), error, Hint.NOBODY, Pick.FIRST, false);
        // the first command lets a client of lab 4 get its configuration
        return List.of(
                EXECUTE, new Wait(10), FIRST_ATTEMPT, OK, EXECUTE, new AwaitAttempts(attempt), late, new Wait(100));
    }

    /** A command ends with this attempt. The result of its first attempt arrives during an equal command. */
    private static List<ClientStep> resultDuringEqualCommand(int attempt) {
        ClientStep late = new Reply(Optional.of(Pick.FIRST), ErrorCode.OK, Hint.NOBODY, Pick.FIRST, false);
        return List.of(
                EXECUTE,
                new Wait(10),
                new AwaitAttempts(attempt),
                OK,
                new ClientStep.ExecuteAgain(),
                FIRST_ATTEMPT,
                late);
    }

    private static ClientStep reply(ErrorCode error, Hint hint) {
        return new Reply(Optional.empty(), error, hint, new Pick(1), /* redirectsBack= */ true);
    }
}

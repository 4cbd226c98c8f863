// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.ShardCases.ALL_LEAVE;
import static io.multiraft.grader.lab4.spec.ShardCases.APPEND;
import static io.multiraft.grader.lab4.spec.ShardCases.DELETE;
import static io.multiraft.grader.lab4.spec.ShardCases.GROUP_3;
import static io.multiraft.grader.lab4.spec.ShardCases.SERVER;
import static io.multiraft.grader.lab4.spec.ShardCases.START;
import static io.multiraft.grader.lab4.spec.ShardCases.beginMove;
import static io.multiraft.grader.lab4.spec.ShardCases.completeMove;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.DELIVER_LATE_REPLY;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.GAIN_ALL;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.LATE_REPLY;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.ONE_CHUNK;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.TOGGLE_LAG;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.USUAL;
import static io.multiraft.grader.lab4.spec.ShardStageInputs.neighbourAppends;
import static io.multiraft.grader.lab4.spec.ShardStep.steps;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ADOPT;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.REPEAT_DELETE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.REPEAT_PUSHES;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SETTLE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.USE_BUCKETS;

import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.AskAgain;
import io.multiraft.grader.lab4.spec.ShardStep.ElectLaggingServer;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Cases in which a message of a handover arrives again, in each state that its bucket can have by then. Clients have
 * written to the bucket in between, so a group that acts on the message again loses or reveals data.
 *
 * <p>A leader may drop such a message because of its own state. So most cases also give it to a new leader that lags,
 * and only the check at the execution of its command can help.
 */
final class RepeatedMessageCases {
    /** The neighbours send all chunks, and delete no copy. So they can send the same chunks again. */
    private static final ShardStep ALL_CHUNKS = sendChunks(/* rounds= */ 6, /* maxItems= */ 100);

    private RepeatedMessageCases() {}

    /** Bucket 1 comes from group 2. Its version, its first chunk or its last chunk arrives again. */
    static List<ShardCase> ofChunks() {
        ShardStep start = steps(START, neighbourAppends(2));
        ShardStep gain = beginMove(1, 1);
        ShardStep writes = steps(write(Operation.PUT, 0), write(Operation.APPEND, 1), write(Operation.DELETE, 2));
        ShardStep passOn = steps(beginMove(1, 3), new ShardStep.Pull(GROUP_3, SERVER, /* chunks= */ 6), ALL_CHUNKS);
        List<ShardStep> beginnings = List.of(
                steps(TOGGLE_LAG, gain),
                steps(gain, TOGGLE_LAG),
                steps(gain, sendChunks(/* rounds= */ 1, /* maxItems= */ 1), TOGGLE_LAG));
        List<ShardCase> cases = new ArrayList<>();
        for (ShardStep later : List.of(steps(), beginMove(1, 3), steps(passOn, gain))) {
            ShardStep history = steps(ALL_CHUNKS, writes, later);
            for (ShardStep beginning : beginnings) {
                ShardStep repetition = new ElectLaggingServer(/* mayPull= */ true);
                cases.add(ShardCase.of(USUAL, start, beginning, history, repetition, SETTLE, USE_BUCKETS));
            }
            ShardStep delay = steps(gain, LATE_REPLY, Wait.FOR_RETRY);
            cases.add(
                    ShardCase.of(USUAL, start, delay, history, DELIVER_LATE_REPLY, REPEAT_PUSHES, SETTLE, USE_BUCKETS));
        }
        return cases;
    }

    /** Bucket 0 has been with group 2. The requests for its first copy arrive again, with and without a cursor. */
    static List<ShardCase> ofPulls() {
        ShardStep roundTrip = steps(START, APPEND, completeMove(0, 2), completeMove(0, 1), APPEND);
        ShardStep pulls = steps(new AskAgain(0), new AskAgain(1));
        return List.of(ShardCase.of(
                USUAL.with(ShardDimensions.CHUNK_BYTES, 1), roundTrip, pulls, beginMove(0, 2), pulls, SETTLE));
    }

    /** Bucket 0 has been with group 2. The Delete for its first copy arrives again. */
    static List<ShardCase> ofDeletes() {
        ShardStep start = steps(START, APPEND, completeMove(0, 2));
        ShardStep served = steps(completeMove(0, 1), APPEND);
        List<ShardCase> cases = new ArrayList<>();
        for (ShardStep later : List.of(
                steps(beginMove(0, 1), ONE_CHUNK),
                served,
                steps(served, beginMove(0, 2)),
                steps(served, ALL_LEAVE, ADOPT))) {
            ShardStep lagging = steps(TOGGLE_LAG, DELETE, later, new ElectLaggingServer(/* mayPull= */ false));
            for (ShardStep repetition : List.of(steps(DELETE, later, REPEAT_DELETE), lagging)) {
                cases.add(ShardCase.of(USUAL, start, repetition, GAIN_ALL, USE_BUCKETS));
            }
        }
        return cases;
    }

    private static ShardStep sendChunks(int rounds, int maxItems) {
        return new ShardStep.ReplyToAll(Optional.empty(), rounds, new Answer(maxItems, /* refusesDelete= */ true));
    }

    /** A write to one of the three keys of bucket 1. Group 2 has written the second and the third. */
    private static ShardStep write(Operation operation, int key) {
        boolean hasValue = operation != Operation.DELETE;
        return new ShardStep.Command(Pick.FIRST, operation, new Pick(1), new Pick(key), hasValue, Optional.empty(), 3);
    }
}

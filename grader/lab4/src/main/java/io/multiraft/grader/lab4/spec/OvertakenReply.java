// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;
import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import com.google.common.collect.Streams;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A reply is delayed, and the reply to the repeated request overtakes it. It arrives while the group waits for the
 * reply to a request about another bucket, with the same version and cursor. A design that sends no request with this
 * {@code method} is not affected.
 */
record OvertakenReply(String method) implements ShardStep.Script {
    /** Longer than a timeout and a pause. The whole script is shorter than the default deadline of a call. */
    private static final long TIME_FOR_RETRY = 2 * SECOND;

    private static final Answer WHOLE_BUCKET = Answer.chunksOf(Integer.MAX_VALUE);

    @Override
    public void executeIn(ShardModelTest test) {
        ScriptedNeighbours neighbours = test.neighbours;
        NeighbourGroup neighbour = neighbours.first();
        neighbours.advance(neighbour, Integer.MAX_VALUE);
        Optional<Message> first = awaitRequest(test, any -> true);
        if (first.isEmpty()) {
            return;
        }
        Handover handover = handoverOf(first.get());
        neighbours.reply(neighbour, first.get(), WHOLE_BUCKET, /* isLate= */ true);
        awaitRequest(test, handover::equals)
                .ifPresent(retry -> neighbours.reply(neighbour, retry, WHOLE_BUCKET, /* isLate= */ false));
        test.run(10 * MILLI);
        awaitRequest(test, other -> !other.equals(handover))
                .ifPresent(lost ->
                        test.record(Text.of("shard-spec.request-lost", ScriptedNeighbours.describe(lost), lost.to())));
        neighbours.deliverLateReply(Pick.FIRST);
        test.run(10 * MILLI);
    }

    /** Takes the next request for such a handover. All other requests to the neighbour are lost. */
    private Optional<Message> awaitRequest(ShardModelTest test, Predicate<Handover> isWanted) {
        NeighbourGroup neighbour = test.neighbours.first();
        Predicate<Message> matches =
                request -> request.methodName().equals(method) && isWanted.test(handoverOf(request));
        test.await(TIME_FOR_RETRY, () -> neighbour.requests().stream().anyMatch(matches));
        Optional<Message> found = Streams.findLast(neighbour.requests().stream().filter(matches));
        neighbour.requests().clear();
        return found;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.Map;

/**
 * Ends a run in which a server floods a scripted peer with one request. Such a flood often doubles with each round of
 * replies. It would reach the limit of all runs only after a long wait, and that limit does not tell the cause.
 */
final class FloodCheck implements Observer {
    private static final Limit COPIES = new Limit("1A.14", 500);
    private static final Limit PERIOD = new Limit("1A.14", 100, Limit.Unit.MILLIS);

    /** Equal requests in a row. */
    private record Series(Message first, int count) {

        boolean continuesWith(Message request) {
            return request.sentMicros() - first.sentMicros() < PERIOD.value()
                    && request.payload().equals(first.payload());
        }
    }

    private final ScriptStory story;
    private final Map<Address, Series> seriesByReceiver = new HashMap<>();

    FloodCheck(ScriptStory story) {
        this.story = story;
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply()) {
            return;
        }
        Series series = seriesByReceiver.compute(
                message.to(),
                (_, known) -> known != null && known.continuesWith(message)
                        ? new Series(known.first, known.count + 1)
                        : new Series(message, 1));
        if (series.count > COPIES.value()) {
            throw flood(series, message);
        }
    }

    private Violation flood(Series series, Message last) {
        long millis = Math.ceilDiv(last.sentMicros() - series.first.sentMicros() + 1, 1_000);
        Text facts = Text.of(
                "raft-tests.flood", last.from(), last.to(), series.count, millis, ScriptStory.describeRequest(last));
        boolean followsProposal = story.markProposalAsEvidence();
        return new Violation(
                Property.RPC_BUDGET, followsProposal ? facts.breaking("1B.16", "1A.14") : facts.breaking("1A.14"));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Streams;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.MissingAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.text.Text;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The node for which a run waits when it is stuck, or which sends too many requests.
 *
 * @param rpc the exchange that makes no progress, as {@link #rpcOf} names it; empty if it is not known
 * @param sentence what the run shows about it; may be empty
 * @param isMissing false if the node acts too often
 */
record ExpectedAction(int lane, String rpc, Action action, Text sentence, boolean isMissing) {
    ExpectedAction(int lane, Text sentence) {
        this(lane, "", Action.UNKNOWN, sentence, /* isMissing= */ true);
    }

    static String rpcOf(Timeline.SentMessage message) {
        return message.topic == Label.Topic.QUERY ? MissingAction.QUERY : message.method;
    }

    /** Whether an event belongs to the exchange. */
    boolean includes(RecordedRun run, int index) {
        return rpc.isEmpty()
                || run.triggerOf(index)
                        .filter(message -> rpcOf(message).equals(rpc))
                        .isPresent();
    }

    /** The sentence in the reader's language; null if there is none. */
    String shownSentence() {
        return sentence.isEmpty() ? null : sentence.shown();
    }

    /** Empty if the finding is about something that has happened, and not about something that is missing. */
    static Optional<ExpectedAction> in(RecordedRun run, Finding finding, Optional<MissingAction> missing) {
        if (run.violatingEvent()
                .filter(index -> run.isServer(run.event(index).lane))
                .isPresent()) {
            return Optional.empty();
        }
        Optional<ExpectedAction> ofGroup = missing.flatMap(action -> run.leaderOf(action.group())
                .map(leader ->
                        new ExpectedAction(leader, action.rpc(), action.action(), Text.EMPTY, /* isMissing= */ true)));
        boolean isStuck = finding.property() == Property.LIVENESS || finding.property() == Property.AVAILABILITY;
        return isStuck ? ofGroup.or(() -> ofCluster(run)).or(() -> ofSingleNode(run, finding)) : ofGroup;
    }

    /** For servers that run Raft with each other, and have no faults any more. */
    private static Optional<ExpectedAction> ofCluster(RecordedRun run) {
        List<Integer> servers = run.lanes()
                .filter(lane ->
                        run.isServer(lane) && run.finalState(lane, "log").isPresent())
                .boxed()
                .toList();
        if (run.isSharded()
                || servers.size() < 2
                || run.timeline().bands().stream().anyMatch(band -> band.to() == null)) {
            return Optional.empty();
        }
        Optional<Integer> leader = run.leaderOf("");
        if (leader.isEmpty()) {
            int candidate =
                    Collections.max(servers, Comparator.comparingLong(lane -> run.finalNumber(lane, "currentTerm")));
            return Optional.of(new ExpectedAction(
                    candidate, Text.of("page.why.elect", run.lane(candidate).name())));
        }
        long committed = run.finalNumber(leader.get(), "commitIndex");
        return servers.stream()
                .filter(lane -> run.finalNumber(lane, "lastApplied") < committed)
                .findFirst()
                .map(lane -> new ExpectedAction(
                        lane, Text.of("page.why.apply", run.lane(lane).name(), committed)));
    }

    private static Optional<ExpectedAction> ofSingleNode(RecordedRun run, Finding finding) {
        return run.laneNamedIn(finding)
                .filter(lane -> run.lab() == 0 || run.latestOf(lane).anyMatch(run::hasOwnCode))
                .or(() -> Streams.findLast(run.timeline().operations().stream()
                        .filter(each -> each.to() == null)
                        .map(Timeline.Operation::lane)
                        .filter(run::isClient)))
                .or(() -> run.leaderOf(run.isSharded() ? "g1" : ""))
                .or(() -> run.lanes()
                        .filter(run::isClient)
                        .boxed()
                        .findFirst()
                        .filter(client -> run.lanes().noneMatch(run::isServer)))
                .map(lane -> new ExpectedAction(lane, Text.EMPTY));
    }
}

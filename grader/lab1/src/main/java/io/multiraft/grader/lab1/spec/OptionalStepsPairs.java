// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.OptionalStepsCases.lead;
import static io.multiraft.grader.lab1.spec.Peer.N1;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.N6;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.lab1.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.lab1.spec.Script.Link.SILENT;
import static io.multiraft.grader.lab1.spec.Script.Reply.GRANT;
import static io.multiraft.raft.MemberChange.Kind.ADD_LEARNER;
import static io.multiraft.raft.MemberChange.Kind.PROMOTE;
import static io.multiraft.raft.MemberChange.Kind.REMOVE;

import com.google.common.collect.Lists;
import io.multiraft.grader.lab1.spec.OptionalStepsCases.Part;
import io.multiraft.grader.spec.Cases;
import java.util.ArrayList;
import java.util.List;

/** Those {@link OptionalStepsCases} in which a message or call meets a state that random scripts seldom reach. */
final class OptionalStepsPairs {

    private OptionalStepsPairs() {}

    /** Replies to entries and chunks arrive after check-quorum has deposed their sender. */
    static List<Script> ofPreVote() {
        Part stepDown = script -> lead(script)
                .connect(HEARTBEATS_ONLY, N3)
                .repeat(3, Script::propose)
                .waitHeartbeats(2)
                .connect(SILENT, N2, N3)
                .propose()
                .waitHeartbeats(OptionalStepsCases.THREE_TIMEOUTS);
        Part replies =
                script -> script.add(new ScriptStep.RepliesToFormerLeader()).waitHeartbeats(2);
        return combine(
                List.of(List.of(stepDown), List.of(script -> script, OptionalStepsPairs::campaign), List.of(replies)));
    }

    /** The reply to TimeoutNow arrives after its sender has handed over. */
    static List<Script> ofTransfers() {
        Part handOver = script -> lead(script).transfer(N2).waitHeartbeats(2).receive(peer(N2).heartbeat());
        Part reply = script ->
                script.add(new ScriptStep.LateTimeoutNowReply(N2)).elect().propose();
        return combine(
                List.of(List.of(handOver), List.of(script -> script, OptionalStepsPairs::campaign), List.of(reply)));
    }

    static List<Script> ofMembership() {
        return Cases.concat(withTwoListsInOneRequest(), withChangedMembers());
    }

    /** n1 gets two lists of members at once, in each role. The second one is then committed or replaced. */
    private static List<Script> withTwoListsInOneRequest() {
        List<Part> roles = List.of(
                script -> script,
                OptionalStepsPairs::campaign,
                script -> lead(script).transfer(N2));
        List<Part> sequels = List.of(
                OptionalStepsPairs::replaceLastEntry,
                script -> replaceLastEntry(script.restart()),
                script -> script.receive(peer(N3).change(ADD_LEARNER, N6).lackingLast(1)),
                script -> script.receive(peer(N3).commands(2).lackingLast(1).asSnapshot()),
                script -> script.receive(peer(N2).heartbeat()),
                script -> script.elect().waitHeartbeats(2));
        return combine(List.of(roles, List.of(OptionalStepsPairs::receiveTwoLists), sequels, List.of(Script::restart)));
    }

    /** n1 has campaigned. Then it learns of a change, is removed, or is a learner again, and gets each kind of input. */
    private static List<Script> withChangedMembers() {
        Part removal = script -> script.receive(peer(N2).change(REMOVE, N1).committed());
        List<Part> states = List.of(
                script -> script.receive(peer(N2).change(ADD_LEARNER, N5)),
                removal,
                script -> removal.apply(script)
                        .receive(peer(N2).change(ADD_LEARNER, N1).committed()));
        List<Part> inputs = List.of(
                script -> script.answer(GRANT, N3, N3),
                script -> script.answer(Script.Reply.REJECT, N3, N3),
                script -> script.receive(peer(N3).inNextTerm().voteRequestForTransfer()),
                script -> script.waitHeartbeats(OptionalStepsCases.ONE_TIMEOUT)
                        .receive(peer(N3).inNextTerm().preVote())
                        .receive(peer(N3).inNextTerm().voteRequest()),
                script -> script.propose().read().transfer(N2).receiveTimeoutNow(),
                script -> script.change(ADD_LEARNER, N6).change(PROMOTE, N1).change(REMOVE, N3),
                script -> replaceLastEntry(script).receive(peer(N3).heartbeat()),
                script -> script.receive(peer(N3).commands(2).lackingLast(1).asSnapshot()),
                script -> replaceLastEntry(script.receive(peer(N2).change(PROMOTE, N1))),
                script -> script.receive(peer(N2).change(PROMOTE, N1).asSnapshot()),
                script -> replaceLastEntry(receiveTwoLists(script)));
        Part ending =
                script -> script.waitHeartbeats(OptionalStepsCases.ONE_TIMEOUT).restart();
        return combine(List.of(List.of(OptionalStepsPairs::campaign), states, inputs, List.of(ending)));
    }

    private static Script campaign(Script script) {
        return script.awaitPreVote().answer(GRANT, N2);
    }

    /** A new leader lacks the last entry of n1, unless that is committed. */
    private static Script replaceLastEntry(Script script) {
        return script.receive(peer(N3).commands(1).lackingLast(1));
    }

    private static Script receiveTwoLists(Script script) {
        Peer.LeaderRequest promotion = peer(N2).change(PROMOTE, N4);
        return script.add(new ScriptStep.LeadAfterMissedChange(Script.changeOf(ADD_LEARNER, N4), promotion));
    }

    /** A script for each way to take one part from each of {@code choices}, with and without compaction. */
    private static List<Script> combine(List<List<Part>> choices) {
        List<Script> scripts = new ArrayList<>();
        for (int entriesPerCompaction : List.of(0, 1)) {
            for (List<Part> parts : Lists.cartesianProduct(choices)) {
                Script script = OptionalStepsCases.threeVoters().compactingEvery(entriesPerCompaction);
                for (Part part : parts) {
                    script = part.apply(script);
                }
                scripts.add(script);
            }
        }
        return scripts;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.Peer.peer;

import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.node.Address;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.RaftFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * What the scripted peers {@code n2} to {@code n6} and the service do with the server {@code n1}, in a test of the
 * optional steps. A script states no expectations: {@link PreVoteRules}, {@link TransferRules}, {@link
 * MembershipRules} and {@link ReadRules} judge everything that n1 does. {@link ScriptStep} describes the steps.
 */
public final class Script {
    /** The highest number of a server. */
    static final int SERVERS = 6;

    /** What a peer asks for. */
    public enum Ballot {
        PRE_VOTE,
        VOTE,
        /** A vote in an election that TimeoutNow has started. */
        VOTE_FOR_TRANSFER
    }

    /** How a peer answers a request for its vote or pre-vote. */
    public enum Reply {
        GRANT,
        REJECT,
        REJECT_WITH_HIGHER_TERM
    }

    /** How a peer treats the requests of the leader. */
    public enum Link {
        NORMAL,
        /** It answers heartbeats, but entries and snapshots do not reach it. */
        HEARTBEATS_ONLY,
        SILENT
    }

    final List<Address> voters;
    final List<ScriptStep> steps = new ArrayList<>();
    int heartbeatMillis = 50;
    int entriesPerCompaction;

    private Script(List<Address> voters) {
        this.voters = voters;
    }

    /** An empty script for a group that begins with these voters. If n1 is not among them, it waits to be added. */
    public static Script withVoters(int... servers) {
        return new Script(IntStream.of(servers).mapToObj(RaftHarness::address).toList());
    }

    /** The script as the input of a model-based test of {@code step}. */
    public RandomSteps<?> toSteps(String step, RaftFactory factory, long seed) {
        return new RandomSteps<>(List.copyOf(steps), () -> new OptionalStepsModelTest(this, step, factory, seed));
    }

    Script add(ScriptStep step) {
        steps.add(step);
        return this;
    }

    /** The service compacts n1's log whenever it has applied this many entries. */
    public Script compactingEvery(int entries) {
        entriesPerCompaction = entries;
        return this;
    }

    /** Adds the steps of {@code part} several times. */
    public Script repeat(int times, Consumer<Script> part) {
        IntStream.range(0, times).forEach(i -> part.accept(this));
        return this;
    }

    /** This many heartbeat intervals pass. An election timeout is 4 to 8 of them. */
    public Script waitHeartbeats(int heartbeats) {
        return add(new ScriptStep.Wait(heartbeats));
    }

    /** n1 receives a request of a leader. */
    public Script receive(Peer.LeaderRequest request) {
        return add(request);
    }

    /** n1 receives a request for its vote or pre-vote. */
    public Script receive(Peer.CandidateRequest request) {
        return add(request);
    }

    /** Time passes until n1 sends PreVote. */
    public Script awaitPreVote() {
        return add(new ScriptStep.AwaitPreVote());
    }

    /** These peers answer the latest PreVote or RequestVote of n1. */
    public Script answer(Reply reply, int... peers) {
        IntStream.of(peers).forEach(peer -> add(new ScriptStep.Answer(peer, reply, false)));
        return this;
    }

    /** A peer grants the oldest PreVote or RequestVote that it has not answered. */
    public Script grantOldest(int peer) {
        return add(new ScriptStep.Answer(peer, Reply.GRANT, true));
    }

    /** n1 wins an election. */
    public Script elect() {
        return add(new ScriptStep.Elect());
    }

    /** From now on, these peers treat the requests of the leader n1 in this way. */
    public Script connect(Link link, int... peers) {
        return add(new ScriptStep.Connect(link, IntStream.of(peers).boxed().toList()));
    }

    /** A peer answers the oldest request of the leader n1 that it has not answered. */
    public Script lateReply(int peer) {
        return add(new ScriptStep.LateReply(peer));
    }

    /** The service proposes a command. */
    public Script propose() {
        return add(new ScriptStep.Propose());
    }

    /** The service asks for a read index, if step 2D is written. */
    public Script read() {
        return add(new ScriptStep.Read());
    }

    /** The service asks n1 to transfer its leadership. */
    public Script transfer(int target) {
        return add(new ScriptStep.Transfer(target));
    }

    /** The leader that n1 follows sends TimeoutNow. */
    public Script receiveTimeoutNow() {
        return add(new ScriptStep.TimeoutNow(false));
    }

    /** A leader of an older term sends a heartbeat. */
    public Script receiveStaleHeartbeat() {
        return add(new ScriptStep.StaleHeartbeat());
    }

    /** A leader of an older term sends TimeoutNow. */
    public Script receiveStaleTimeoutNow() {
        return add(new ScriptStep.TimeoutNow(true));
    }

    /** The service asks n1 to change the members. */
    public Script change(MemberChange.Kind kind, int server) {
        return add(new ScriptStep.Change(changeOf(kind, server)));
    }

    /** n1 crashes and restarts. */
    public Script restart() {
        return add(new ScriptStep.Restart());
    }

    /** The change that concerns {@code n<server>}. */
    public static MemberChange changeOf(MemberChange.Kind kind, int server) {
        return new MemberChange(kind, RaftHarness.address(server));
    }
}

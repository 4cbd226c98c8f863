// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One execution of a {@link Script}. After each event, the rules of the optional steps judge the server n1. */
public final class OptionalStepsModelTest extends SingleServerTest<ScriptStep> implements Observer {

    /** Enough for a request and its reply, and for a sync of the disk. */
    static final long MOMENT = 6_000;

    /** {@code TRAFFIC_PAUSE + MOMENT < heartbeat interval}, so that a timer which traffic restarts never fires. */
    private static final long TRAFFIC_PAUSE = 34_000;

    private final Script script;
    private final String step;
    private final RaftConfig config;
    private final RaftMonitor monitor;
    private final OptionalStepsHarness harness;
    public final ScriptedServer n1;
    private final PreVoteRules preVote;
    public final TransferRules transfer;
    private final MembershipRules membership;
    private final ReadRules reads;
    private final ScriptedReplies replies;
    private final ScriptedRequests requests;

    /** The highest index that n1 has ever known to be committed. */
    private long committedIndex;

    private int commandCount;

    OptionalStepsModelTest(Script script, String step, RaftFactory factory, long seed) {
        super(seed);
        this.script = script;
        this.step = step;
        RaftOptions options = RaftOptions.DEFAULT.withHeartbeatInterval(Duration.ofMillis(script.heartbeatMillis));
        config = new RaftConfig(script.voters, options.withPreVote());
        monitor = new RaftMonitor(simulation, hasChanges() ? Script.SERVERS : script.voters.size(), false);
        n1 = new ScriptedServer(simulation, config);
        harness = hasChanges()
                ? new OptionalStepsHarness(simulation, factory, n1, monitor.membersListener())
                : new OptionalStepsHarness(simulation, factory, n1);
        preVote = new PreVoteRules(n1);
        transfer = new TransferRules(n1);
        membership = new MembershipRules(n1);
        reads = new ReadRules(n1);
        replies = new ScriptedReplies(this, preVote);
        requests = new ScriptedRequests(this, replies, preVote);
    }

    private boolean hasChanges() {
        return step.equals("1G");
    }

    @Override
    public void execute(List<ScriptStep> steps) {
        List.of(n1, membership, reads, this, preVote, transfer, monitor).forEach(simulation::addObserver);
        addPeers(Script.SERVERS);
        simulation.addNode(SELF, harness.nodeFactory(config, script.entriesPerCompaction));
        attach();
        harness.requireWritten(step, SELF);
        record(Text.of("raft-optional.group-begins", Text.list(script.voters)));
        steps.forEach(this::executeAndCheck);
    }

    private void executeAndCheck(ScriptStep next) {
        try {
            execute(next);
            run(MOMENT);
        } catch (NodeFailure e) {
            throw e.handledMessage().filter(this::isReplyOfRemovedServer).isPresent()
                    ? Demand.by("1G.5").unmetBy(e)
                    : e;
        }
        preVote.checkTerm(transfer::hasRequested);
        if (hasChanges()) {
            membership.checkMembers(next instanceof ScriptStep.Restart, requests.hasLastSentSnapshot());
        }
    }

    private boolean isReplyOfRemovedServer(Message message) {
        return hasChanges() && message.isReply() && !n1.members().all().contains(message.from());
    }

    private void execute(ScriptStep next) {
        announce(next, n1);
        switch (next) {
            case ScriptStep.Wait wait -> {
                long micros = wait.heartbeats() * n1.heartbeat;
                checkProgress(micros, () -> recordWait(micros / 1_000, () -> run(micros)));
            }
            case ScriptStep.Repeat repeat -> repeat(repeat.traffic(), repeat.heartbeats() * n1.heartbeat);
            case ScriptStep.StaleHeartbeat _ -> requests.staleHeartbeat();
            case ScriptStep.StaleReplies _ -> replies.replyToEarlierTerm();
            case ScriptStep.RepliesToFormerLeader _ -> replies.replyToFormerLeader();
            case ScriptStep.LateTimeoutNowReply late -> replies.replyToTimeoutNow(RaftHarness.address(late.peer()));
            case Peer.LeaderRequest lead -> requests.lead(Optional.empty(), lead);
            case ScriptStep.LeadAfterMissedChange lead -> requests.lead(Optional.of(lead.missed()), lead.request());
            case Peer.CandidateRequest ask -> requests.ask(ask);
            case ScriptStep.AwaitPreVote _ -> {
                record(Text.of("raft-optional.awaits-pre-vote"));
                replies.awaitCampaign();
            }
            case ScriptStep.Answer answer ->
                replies.answer(RaftHarness.address(answer.peer()), answer.reply(), answer.oldest());
            case ScriptStep.Elect _ -> {
                if (!n1.isLeader() && membership.mustCampaign()) {
                    replies.elect();
                }
            }
            case ScriptStep.Connect connect -> replies.connect(connect);
            case ScriptStep.LateReply late -> replies.replyLate(RaftHarness.address(late.peer()));
            case ScriptStep.TimeoutNow timeoutNow -> requests.timeoutNow(timeoutNow.stale());
            case ScriptStep.Restart _ -> {
                record(Text.of("raft-optional.restarts"));
                crashAndRestart(/* survivingWritesPermille= */ 0);
                attach();
            }
            default -> serve(next);
        }
    }

    long committedIndex() {
        return committedIndex;
    }

    /** The peer with this number; before step 1G, another one if it is not a member. */
    Address sender(int number) {
        return RaftHarness.address(hasChanges() ? number : 2 + (number - 2) % (script.voters.size() - 1));
    }

    // ---- time -------------------------------------------------------------------------------------------------------

    private void attach() {
        List<Raft> booted = new ArrayList<>();
        harness.call(SELF, "status()", raft -> {
            n1.attach(raft);
            booted.add(raft);
        });
        simulation.runUntil(n1.now() + n1.minTimeout, () -> !booted.isEmpty());
    }

    void run(long micros) {
        run(micros, () -> false);
    }

    boolean run(long micros, BooleanSupplier isDone) {
        return simulation.runUntil(n1.now() + micros, () -> {
            RaftStatus status = n1.status();
            recordRole(status);
            n1.addNoOpsUpTo(status.lastIndex());
            committedIndex = Math.max(committedIndex, Math.max(status.commitIndex(), monitor.committedIndex()));
            replies.handleRequests();
            n1.stepDown.ifPresent(this::checkStepDown);
            membership.checkDeadlines();
            reads.checkResults();
            preVote.checkDeadlines(membership.mustCampaign());
            transfer.checkDeadlines(replies::answersAll);
            return isDone.getAsBoolean();
        });
    }

    private void repeat(ScriptStep traffic, long micros) {
        long end = n1.now() + micros;
        checkProgress(
                micros,
                () -> Cases.repeat(
                        this,
                        () -> executeAndCheck(traffic),
                        (TRAFFIC_PAUSE + MOMENT) / 1_000,
                        () -> run(TRAFFIC_PAUSE),
                        rounds -> n1.now() < end));
    }

    /** Checks what n1 achieves during {@code wait}, which takes at least {@code micros}. */
    private void checkProgress(long micros, Runnable wait) {
        Map<Address, Long> confirmed = Map.copyOf(n1.confirmed);
        long lastIndex = n1.log.lastIndex();
        wait.run();
        if (n1.members().index() > lastIndex) {
            return; // the new members have had less time
        }
        if (hasChanges()) {
            membership.checkAfterWait(micros, confirmed, lastIndex, replies::answersAll);
        }
        reads.checkAfterWait(micros, replies::answersAll);
    }

    // ---- rules that concern several steps ---------------------------------------------------------------------------

    private void checkStepDown(RaftStatus status) {
        n1.stepDown = Optional.empty();
        long removal = n1.members().index();
        if (preVote.mayStepDown() || transfer.hasHandedOver() || (!n1.isVoter() && removal <= status.commitIndex())) {
            return;
        }
        require(
                false,
                () -> n1.isVoter()
                        ? Text.of("raft-optional.steps-down-with-quorum", status.term(), n1.minTimeout / 1_000)
                        : Text.of("raft-optional.steps-down-before-commit", removal, status.commitIndex()));
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply() || !message.methodName().equals("RequestVote")) {
            return;
        }
        RequestVoteRequest request = message.parse(RequestVoteRequest.parser());
        long term = request.getTerm();
        boolean isRequested = transfer.hasRequested(term);
        require(
                isRequested || preVote.isSupported(term),
                () -> requests.isAfterStaleTimeoutNow()
                        ? Text.of("raft-optional.stale-timeout-now-obeyed", term)
                        : Text.of(
                                        "raft-optional.election-without-pre-votes",
                                        term,
                                        Text.list(n1.members().voters()))
                                .breaking(preVote.rulesOfEarlyElection(term)));
        boolean isMarked = request.getLeadershipTransfer();
        require(
                isMarked == isRequested,
                () -> Text.of("raft-optional.wrong-transfer-mark", term, isMarked, isRequested));
    }

    // ---- the service ------------------------------------------------------------------------------------------------

    private void serve(ScriptStep next) {
        switch (next) {
            case ScriptStep.Transfer request -> {
                Address target = RaftHarness.address(request.target());
                callServer(OptionalStepsHarness.nameOfTransfer(target), raft -> transfer.transfer(raft, target));
            }
            case ScriptStep.Change request -> {
                MemberChange change = request.change();
                callServer(
                        OptionalStepsHarness.nameOf(change),
                        raft -> membership.change(change, transfer, () -> change(raft, change)));
            }
            case ScriptStep.Propose _ -> callServer("propose(…)", raft -> transfer.propose(raft, newCommand()));
            default ->
                callServer("readIndex(…)", raft -> {
                    reads.read(raft);
                    return () -> {};
                });
        }
    }

    /** A server that joins has an empty disk, even if it has been a member before. */
    private ChangeResult change(Raft raft, MemberChange change) {
        ChangeResult result = harness.change(SELF, raft, change);
        if (result == ChangeResult.ACCEPTED
                && change.kind() == MemberChange.Kind.ADD_LEARNER
                && !change.server().equals(SELF)) {
            replies.wipe(change.server());
            n1.forget(change.server());
        }
        return result;
    }

    /** Runs {@code action} in an event of n1, and afterwards the check that it returns. */
    private void callServer(String name, Function<Raft, Runnable> action) {
        record(Text.of("raft-optional.service-calls", name));
        List<Runnable> checks = new ArrayList<>();
        harness.call(SELF, name, raft -> checks.add(action.apply(raft)));
        run(n1.minTimeout, () -> !checks.isEmpty());
        checks.forEach(Runnable::run);
    }

    ByteString newCommand() {
        return ByteString.copyFromUtf8("c" + ++commandCount);
    }
}

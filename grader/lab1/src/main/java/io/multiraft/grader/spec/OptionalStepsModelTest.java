// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.ScriptedServer.SELF;
import static io.multiraft.grader.spec.ScriptedServer.SLACK;
import static io.multiraft.grader.spec.ScriptedServer.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.OptionalStepsHarness;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.TimeoutNowReply;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One execution of a {@link Script}. After each event, the rules of the optional steps judge the server n1. */
final class OptionalStepsModelTest extends ModelBasedTest<ScriptStep> implements Observer {
    private static final NetworkModel IN_ORDER = new NetworkModel(500, 500, 0, 0, 0, 0);

    /** Enough for a request and its reply, and for a sync of the disk. */
    private static final long MOMENT = 6_000;

    private final Script script;
    private final String step;
    private final Simulation simulation;
    private final RaftConfig config;
    private final RaftMonitor monitor;
    private final OptionalStepsHarness harness;
    private final ScriptedServer n1;
    private final PreVoteRules preVote;
    private final TransferRules transfer;
    private final MembershipRules membership;
    private final ReadRules reads;
    private ScriptedPeers peers;

    /** The latest scripted leader, and how many entries of n1's log it has. */
    private Address leader = SELF;

    private long leaderTerm;
    private int leaderLastIndex;

    /** The highest index that n1 has ever known to be committed. */
    private long committedIndex;

    private int commandCount;
    private boolean isAfterStaleTimeoutNow;

    OptionalStepsModelTest(Script script, String step, RaftFactory factory, long seed) {
        this.script = script;
        this.step = step;
        simulation = new Simulation(seed, IN_ORDER, DiskModel.FAST);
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
    }

    private boolean hasChanges() {
        return step.equals("1G");
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<ScriptStep> steps) {
        List.of(n1, membership, reads, this, preVote, transfer, monitor).forEach(simulation::addObserver);
        peers = new ScriptedPeers(simulation);
        simulation.addNode(SELF, harness.nodeFactory(config, script.entriesPerCompaction));
        attach();
        harness.requireWritten(step, SELF);
        record(Text.of("raft-optional.group-begins", Text.list(script.voters)));
        for (ScriptStep next : steps) {
            execute(next);
            run(MOMENT);
            preVote.checkTerm(transfer::hasRequested);
            if (hasChanges()) {
                membership.checkMembers(next instanceof ScriptStep.Restart);
            }
        }
    }

    private void execute(ScriptStep next) {
        if (next instanceof ScriptStep.Wait wait) {
            waitFor(wait.heartbeats() * n1.heartbeat);
        } else if (next instanceof ScriptStep.Lead lead) {
            lead(lead);
        } else if (next instanceof ScriptStep.Ask ask) {
            ask(ask);
        } else if (next instanceof ScriptStep.AwaitPreVote) {
            record(Text.of("raft-optional.awaits-pre-vote"));
            awaitCampaign();
        } else if (next instanceof ScriptStep.Answer answer) {
            Address peer = RaftHarness.address(answer.peer());
            peers.takeVoteRequest(peer, answer.oldest()).ifPresent(request -> answer(request, answer.reply()));
        } else if (next instanceof ScriptStep.Elect) {
            elect();
        } else if (next instanceof ScriptStep.Connect connect) {
            connect(connect);
        } else if (next instanceof ScriptStep.LateReply late) {
            if (n1.isLeader() && peers.replyLate(RaftHarness.address(late.peer()))) {
                record(Text.of("raft-optional.replies-late", RaftHarness.address(late.peer())));
            }
        } else if (next instanceof ScriptStep.TimeoutNow timeoutNow) {
            timeoutNow(timeoutNow.stale());
        } else if (next instanceof ScriptStep.Restart) {
            record(Text.of("raft-optional.restarts"));
            simulation.powerOff(simulation.node(SELF), 0);
            simulation.powerOn(simulation.node(SELF));
            attach();
        } else {
            serve(next);
        }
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

    private void run(long micros) {
        run(micros, () -> false);
    }

    private boolean run(long micros, BooleanSupplier isDone) {
        return simulation.runUntil(n1.now() + micros, () -> {
            RaftStatus status = n1.status();
            n1.addNoOpsUpTo(status.lastIndex());
            committedIndex = Math.max(committedIndex, Math.max(status.commitIndex(), monitor.committedIndex()));
            peers.handleRequests();
            n1.stepDown.ifPresent(this::checkStepDown);
            membership.checkDeadlines();
            reads.checkResults();
            preVote.checkDeadlines(membership.mustCampaign());
            transfer.checkDeadlines(peers::replies);
            return isDone.getAsBoolean();
        });
    }

    private void waitFor(long micros) {
        Map<Address, Long> confirmed = Map.copyOf(n1.confirmed);
        long lastIndex = n1.log.size();
        recordWait(micros / 1_000, () -> run(micros));
        if (hasChanges()) {
            membership.checkAfterWait(micros, confirmed, lastIndex, peers::replies);
            reads.checkAfterWait(micros, peers::replies);
        }
    }

    private void awaitCampaign() {
        long before = preVote.campaignedAt();
        run(n1.maxTimeout + 2 * SLACK, () -> preVote.campaignedAt() > before || n1.isLeader());
        run(MOMENT);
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
        if (message.isReply()
                || !message.from().equals(SELF)
                || !message.methodName().equals("RequestVote")) {
            return;
        }
        RequestVoteRequest request = message.parse(RequestVoteRequest.parser());
        long term = request.getTerm();
        boolean isRequested = transfer.hasRequested(term);
        require(
                isRequested || preVote.isSupported(term),
                () -> isAfterStaleTimeoutNow
                        ? Text.of("raft-optional.stale-timeout-now-obeyed", term)
                        : Text.of(
                                "raft-optional.election-without-pre-votes",
                                term,
                                Text.list(n1.members().voters())));
        boolean isMarked = request.getLeadershipTransfer();
        require(
                isMarked == isRequested,
                () -> Text.of("raft-optional.wrong-transfer-mark", term, isMarked, isRequested));
    }

    // ---- the peers as voters and followers --------------------------------------------------------------------------

    private void answer(Incoming<RequestVoteRequest> incoming, Script.Reply reply) {
        Message request = incoming.message();
        boolean isPreVote = request.methodName().equals("PreVote");
        long asked = incoming.request().getTerm();
        long usualTerm = isPreVote ? asked - 1 : asked;
        long term = reply == Script.Reply.REJECT_WITH_HIGHER_TERM ? asked + 1 : usualTerm;
        boolean mustAdopt = isPreVote && term > usualTerm && preVote.isCurrent(request.to(), request.sentMicros());
        long ageMillis = (n1.now() - request.sentMicros()) / 1_000;
        record(
                reply == Script.Reply.GRANT
                        ? Text.of("raft-optional.grants", request.to(), request.methodName(), asked, ageMillis)
                        : Text.of("raft-optional.rejects", request.to(), request.methodName(), asked, term));
        preVote.recordTerm(term);
        peers.endpoint(request.to()).reply(incoming, Replies.requestVote(term, reply == Script.Reply.GRANT));
        run(MOMENT);
        run(2 * SLACK, () -> !preVote.isElectionDue());
        require(
                !mustAdopt || n1.status().term() >= term,
                () -> Text.of(
                        "raft-optional.term-not-learned",
                        request.to(),
                        term,
                        n1.status().term()));
    }

    private void elect() {
        if (n1.isLeader() || !membership.mustCampaign()) {
            return;
        }
        record(Text.of("raft-optional.peers-support"));
        silencePeers();
        long end = n1.now() + 10 * n1.maxTimeout;
        while (!n1.isLeader() && n1.now() < end) {
            awaitCampaign();
            // servers that are no voters answer first, so that a server which counts them wins too early
            List<Address> order = peers.addresses().stream()
                    .sorted(Comparator.comparing(n1.members().voters()::contains))
                    .toList();
            long term = n1.status().term();
            grantInTurn(order, () -> preVote.electionTerm() > term);
            grantInTurn(order, n1::isLeader);
        }
        require(
                n1.isLeader(),
                Property.LIVENESS,
                () -> Text.of(
                        "raft-optional.never-elected", Text.list(n1.members().voters())));
        peers.follow(n1.members(), n1.log.size());
        run(n1.heartbeat + MOMENT);
    }

    private void silencePeers() {
        peers.addresses().forEach(peer -> peers.connect(peer, Script.Link.SILENT));
        run(MOMENT);
    }

    private void grantInTurn(List<Address> voters, BooleanSupplier isEnough) {
        for (Address voter : voters) {
            if (!isEnough.getAsBoolean() && !n1.isLeader()) {
                peers.takeVoteRequest(voter, false).ifPresent(request -> answer(request, Script.Reply.GRANT));
            }
        }
    }

    private void connect(ScriptStep.Connect connect) {
        List<Address> servers =
                connect.peers().stream().map(RaftHarness::address).toList();
        if (n1.isLeader() && !servers.isEmpty()) {
            servers.forEach(peer -> peers.connect(peer, connect.link()));
            record(
                    switch (connect.link()) {
                        case NORMAL -> Text.of("raft-optional.link-normal", Text.list(servers));
                        case HEARTBEATS_ONLY -> Text.of("raft-optional.link-heartbeats", Text.list(servers));
                        case SILENT -> Text.of("raft-optional.link-silent", Text.list(servers));
                    });
        }
    }

    // ---- the peers as candidates and leaders ------------------------------------------------------------------------

    /** The peer with this number; before step 1G, another one if it is not a member. */
    private Address sender(int number) {
        return RaftHarness.address(hasChanges() ? number : 2 + (number - 2) % (script.voters.size() - 1));
    }

    private void ask(ScriptStep.Ask ask) {
        RaftStatus before = n1.status();
        long term = before.term() + ask.termAhead();
        long lastIndex = Math.max(0, n1.log.size() + ask.entriesAhead());
        long lastTerm = Math.max(Math.min(lastIndex, 1), n1.termAt(Math.min(lastIndex, n1.log.size())));
        if (term < Math.max(1, lastTerm) || n1.isSoleVoter()) {
            return;
        }
        Address peer = sender(ask.peer());
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(term)
                .setCandidate(peer.text())
                .setLastLogIndex(lastIndex)
                .setLastLogTerm(lastTerm)
                .setLeadershipTransfer(ask.ballot() == Script.Ballot.VOTE_FOR_TRANSFER)
                .build();
        MethodDescriptor<RequestVoteRequest, RequestVoteReply> rpc = ask.ballot() == Script.Ballot.PRE_VOTE
                ? RaftServiceGrpc.getPreVoteMethod()
                : RaftServiceGrpc.getRequestVoteMethod();
        preVote.recordTerm(ask.ballot() == Script.Ballot.PRE_VOTE ? 0 : term);
        long sentAt = n1.now();
        RequestVoteReply reply = call(peer, rpc, request, RequestVoteReply.parser(), FieldText.of(request));
        preVote.checkReply(ask.ballot(), request, reply, before, sentAt);
    }

    private void lead(ScriptStep.Lead lead) {
        silencePeers();
        if (n1.isSoleVoter()) {
            return;
        }
        if (lead.lacking() > 0 || leaderTerm != n1.status().term() || leaderTerm == 0) {
            leader = sender(lead.peer());
            leaderTerm = n1.status().term() + 1;
            leaderLastIndex = (int) Math.min(n1.log.size(), Math.max(committedIndex, n1.log.size() - lead.lacking()));
        }
        int prevIndex = leaderLastIndex;
        Members before = n1.membersAt(prevIndex);
        Optional<Members> after = lead.change()
                .flatMap(change -> before.after(change, prevIndex + 1L))
                .filter(members ->
                        !members.votersExcept(SELF).isEmpty() || before.voters().contains(leader));
        List<LogEntry> entries = new ArrayList<>();
        after.ifPresent(members -> entries.add(LogEntry.newBuilder()
                .setTerm(leaderTerm)
                .setMembers(members.toMessage())
                .build()));
        for (int i = 0; i < lead.commands(); i++) {
            entries.add(LogEntry.newBuilder()
                    .setTerm(leaderTerm)
                    .setCommand(newCommand())
                    .build());
        }
        leaderLastIndex += entries.size();
        long commitIndex = lead.commits() ? leaderLastIndex : after.isPresent() ? before.index() : 0;
        Text news = after.map(members -> Text.of(
                        "raft-optional.with-change",
                        prevIndex + 1,
                        OptionalStepsHarness.nameOf(lead.change().orElseThrow())))
                .orElse(Text.EMPTY);
        long sentAt = n1.now();
        boolean isAccepted = (lead.asSnapshot() && leaderLastIndex > committedIndex)
                ? sendSnapshot(entries.isEmpty() ? n1.termAt(prevIndex) : leaderTerm, after.orElse(before), news)
                : sendEntries(prevIndex, entries, commitIndex, news);
        require(isAccepted, () -> Text.of("raft-optional.leader-rejected", leader, leaderTerm));
        if (!entries.isEmpty()) {
            n1.log.subList(prevIndex, n1.log.size()).clear();
            n1.log.addAll(entries);
        }
        preVote.recordTerm(leaderTerm);
        preVote.recordLeader(leaderTerm, sentAt);
    }

    private boolean sendEntries(long prevIndex, List<LogEntry> entries, long commitIndex, Text news) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setTerm(leaderTerm)
                .setLeader(leader.text())
                .setPrevLogIndex(prevIndex)
                .setPrevLogTerm(n1.termAt(prevIndex))
                .addAllEntries(entries)
                .setLeaderCommit(commitIndex)
                .build();
        Text content =
                Text.concat(Text.of("raft-optional.entries", leaderTerm, entries.size(), prevIndex, commitIndex), news);
        return call(leader, RaftServiceGrpc.getAppendEntriesMethod(), request, AppendEntriesReply.parser(), content)
                .getSuccess();
    }

    /** The state is invented. No oracle can object, because n1 never applies the entries that it replaces. */
    private boolean sendSnapshot(long lastTerm, Members members, Text news) {
        InstallSnapshotRequest.Builder request = InstallSnapshotRequest.newBuilder()
                .setTerm(leaderTerm)
                .setLeader(leader.text())
                .setLastIncludedIndex(leaderLastIndex)
                .setLastIncludedTerm(lastTerm)
                .addRecords(RaftHarness.inventedState(leaderLastIndex))
                .setDone(true);
        if (members.index() > 0) {
            request.setMembers(members.toMessage());
        }
        Text content = Text.concat(Text.of("raft-optional.snapshot", leaderTerm, leaderLastIndex), news);
        return call(
                        leader,
                        RaftServiceGrpc.getInstallSnapshotMethod(),
                        request.build(),
                        InstallSnapshotReply.parser(),
                        content)
                .getDone();
    }

    private void timeoutNow(boolean isStale) {
        long term = n1.status().term() - (isStale ? 1 : 0);
        if (term < 1 || (!isStale && (term != leaderTerm || leaderLastIndex < n1.log.size())) || n1.isSoleVoter()) {
            return;
        }
        Address sender = isStale ? sender(2) : leader;
        if (!isStale) {
            transfer.recordTimeoutNow(term);
        }
        isAfterStaleTimeoutNow = isStale;
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setTerm(term)
                .setLeader(sender.text())
                .build();
        call(sender, RaftServiceGrpc.getTimeoutNowMethod(), request, TimeoutNowReply.parser(), FieldText.of(request));
        boolean hasCampaigned = run(SLACK, () -> preVote.electionTerm() > term && !isStale);
        isAfterStaleTimeoutNow = false;
        require(
                hasCampaigned || isStale || !n1.isVoter(),
                () -> Text.of("raft-optional.timeout-now-ignored", sender, term));
        if (!hasCampaigned && !isStale) {
            transfer.forgetTimeoutNow();
        }
    }

    private <Q extends MessageLite, R extends MessageLite> R call(
            Address peer, MethodDescriptor<Q, R> rpc, Q request, Parser<R> parser, Object content) {
        String method = rpc.getBareMethodName();
        record(Text.of("raft-optional.sends", peer, method, content));
        ScriptedPeer.Call call = peers.endpoint(peer).send(SELF, rpc, request);
        // the rules about time pause, because they do not know about this request yet
        simulation.runUntil(n1.now() + 2 * SLACK, () -> call.reply(parser).isPresent());
        R reply = call.reply(parser).orElse(null);
        require(reply != null, () -> Text.of("raft-optional.no-reply", method, peer));
        recordResult(Text.of("raft-optional.replies", FieldText.of((com.google.protobuf.Message) reply)));
        return reply;
    }

    // ---- the service ------------------------------------------------------------------------------------------------

    private void serve(ScriptStep next) {
        if (next instanceof ScriptStep.Transfer request) {
            Address target = RaftHarness.address(request.target());
            callServer(OptionalStepsHarness.nameOfTransfer(target), raft -> transfer.transfer(raft, target));
        } else if (next instanceof ScriptStep.Change request) {
            MemberChange change = request.change();
            callServer(
                    OptionalStepsHarness.nameOf(change),
                    raft -> membership.change(change, transfer, () -> change(raft, change)));
        } else if (next instanceof ScriptStep.Propose) {
            callServer("propose(…)", raft -> transfer.propose(raft, newCommand()));
        } else {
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
            peers.wipe(change.server());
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

    private ByteString newCommand() {
        return ByteString.copyFromUtf8("c" + ++commandCount);
    }
}

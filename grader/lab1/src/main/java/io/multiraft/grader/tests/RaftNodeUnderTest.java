// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static io.multiraft.grader.lab1.spec.Peer.peer;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab1.spec.Peer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A Raft node under test, {@code n1}, whose peers {@code n2}, {@code n3}, … are scripted: a peer sends only the
 * messages that the test tells it to send. Messages arrive in order, after half a millisecond. {@link Peer}
 * shows how to write their requests.
 */
public final class RaftNodeUnderTest extends SystemUnderTest {
    /** 1B.7: how long a server may take to apply an entry that it could commit. */
    public static final Duration APPLY_TIMEOUT = RaftLimits.timeOf(RaftLimits.APPLY_DELAY);

    private static final Address NODE = RaftHarness.address(1);
    private static final long REPLY_TIMEOUT_MICROS = 500_000;
    private static final long VOTE_REQUEST_TIMEOUT_MICROS = 3_000_000;

    private final RaftMonitor monitor;
    private final ScriptStory story;
    private final List<Address> members;
    private final List<ScriptedPeer> peers = new ArrayList<>();
    private long entriesPerCompaction;
    private long electionTerm; // the next vote request that a test awaits has at least this term
    /** Whether the node has got enough votes in {@link #becomeLeader}, but has sent no heartbeat in time. */
    private boolean owesHeartbeat;

    private long openSnapshots;

    /** The time of the node's last boot or message, each of which may have reset its election timer. */
    private long lastInputMicros;

    private long lastCandidateTerm;

    /** By term: the start of each election that began sooner than the minimum timeout after such an input. */
    private final NavigableMap<Long, Long> earlyElectionStarts = new TreeMap<>();

    /** By term: the indices of the entries that the node has created and sent. */
    private final SetMultimap<Long, Long> sentEntries = TreeMultimap.create();

    /** The term of each command that the node has accepted. */
    private final Multiset<Long> proposalTerms = HashMultiset.create();

    /** Boots the node in {@code simulation}, whose network must deliver messages in order. */
    RaftNodeUnderTest(
            Simulation simulation, ScriptStory story, RaftFactory factory, int groupSize, boolean persistenceRequired) {
        super(simulation);
        this.story = story;
        ReplicaGroup group = ReplicaGroup.createObserved(simulation, groupSize, persistenceRequired);
        this.members = group.servers();
        this.monitor = group.monitor();
        simulation.addObserver(new Observer() {
            @Override
            public void onBoot(SimNode node) {
                openSnapshots = 0;
                lastInputMicros = simulation.nowMicros();
            }

            @Override
            public void onDeliver(Message message) {
                lastInputMicros = simulation.nowMicros();
            }

            @Override
            public void onSend(Message message) {
                boolean isRequestOfNode = !message.isReply() && message.from().equals(NODE);
                if (isRequestOfNode && message.methodName().equals("RequestVote")) {
                    recordElection(message.parse(RequestVoteRequest.parser()).getTerm(), message.sentMicros());
                } else if (isRequestOfNode && message.methodName().equals("AppendEntries")) {
                    recordSentEntries(message.parse(AppendEntriesRequest.parser()));
                } else if (isRequestOfNode && message.methodName().equals("PreVote")) {
                    throw new Violation(Property.PROTOCOL, Text.of("raft-optional.pre-vote-without-option"));
                } else if (message.isReply()
                        && message.methodName().equals("AppendEntries")
                        && message.parse(AppendEntriesReply.parser()).getSuccess()) {
                    earlyElectionStarts.clear(); // n1 follows a leader again, so earlier elections explain nothing
                }
            }

            @Override
            public void onEffect(SimNode node, NodeEffect effect) {
                if (effect instanceof NodeEffect.Report report && report.kind().equals(RaftHarness.OPEN_SNAPSHOTS)) {
                    openSnapshots = report.number();
                }
            }
        });
        members.subList(1, members.size()).forEach(address -> peers.add(simulation.addScriptedPeer(address)));
        RaftConfig config = new RaftConfig(members, RaftOptions.DEFAULT);
        // creates the factory at each boot, because a test may have changed entriesPerCompaction
        simulation.addNode(
                NODE,
                report -> RaftHarness.nodeFactory(
                                ScriptStory.reportingRoles(factory, report), config, entriesPerCompaction)
                        .create(report));
    }

    /** From its next boot on, the node compacts its log every {@code entries} entries. */
    public void setEntriesPerCompaction(long entries) {
        entriesPerCompaction = entries;
    }

    // ---- requests to the node -------------------------------------------------------------------------------------

    /** A log entry. */
    public static LogEntry entry(long term, String command) {
        return LogEntry.newBuilder()
                .setTerm(term)
                .setCommand(ByteString.copyFromUtf8(command))
                .build();
    }

    /**
     * A log with entries of the given terms, from index 1 on. The command of the entry at index 3 with term 2 is
     * {@code 3@2}.
     */
    public static LogEntry[] logWithTerms(long... terms) {
        return IntStream.range(0, terms.length)
                .mapToObj(i -> entry(terms[i], (i + 1) + "@" + terms[i]))
                .toArray(LogEntry[]::new);
    }

    /** Fills the node's empty log with {@code entries}, sent by {@code n<leader>}. None of them is committed. */
    public void fillLog(int leader, LogEntry[] entries) {
        for (int start = 0, end = 0; start < entries.length; start = end) {
            long term = entries[start].getTerm();
            end = endOfRequest(entries, start);
            long prevLogTerm = start == 0 ? 0 : entries[start - 1].getTerm();
            AppendEntriesReply reply = receive(peer(leader)
                    .inTerm(term)
                    .entries(Arrays.copyOfRange(entries, start, end))
                    .after(start, prevLogTerm));
            Text mustAppend = Text.of("raft.must-append");
            Text facts = Text.of("raft.rejected-entry", start + 1, "n" + leader, term);
            require(reply.getSuccess(), start == 0 ? mustAppend.breaking("1B.4") : mustAppend, facts);
        }
    }

    /** A request has entries of one term, and keeps the limit of rule 1B.16. */
    private static int endOfRequest(LogEntry[] entries, int start) {
        int end = start + 1;
        long bytes = entries[start].getSerializedSize();
        for (; end < entries.length && entries[end].getTerm() == entries[start].getTerm(); end++) {
            bytes += entries[end].getSerializedSize();
            if (bytes > RaftOptions.DEFAULT.maxPayloadBytes()) {
                break;
            }
        }
        return end;
    }

    /** The node receives a RequestVote; returns its reply. */
    public RequestVoteReply receive(Peer.RequestVote request) {
        return call(
                request.sender(), RaftServiceGrpc.getRequestVoteMethod(), request.message(), RequestVoteReply.parser());
    }

    /** The node receives an AppendEntries; returns its reply. */
    public AppendEntriesReply receive(Peer.AppendEntries request) {
        Demand acceptsOrRejects = Demand.by(rulesAboutLog("1B.2"));
        return acceptsOrRejects.get(() -> call(
                request.sender(),
                RaftServiceGrpc.getAppendEntriesMethod(),
                request.message(),
                AppendEntriesReply.parser()));
    }

    /** The node receives an InstallSnapshot; returns its reply. */
    public InstallSnapshotReply receive(Peer.InstallSnapshot request) {
        return call(
                request.sender(),
                RaftServiceGrpc.getInstallSnapshotMethod(),
                request.message(),
                InstallSnapshotReply.parser());
    }

    /**
     * Like {@code receive}. But a node that knows a leader may ignore a candidate of a higher term (end of §6).
     * Then the request is repeated until the node has missed its leader, which may cost it one term.
     */
    public RequestVoteReply receiveUntilHeard(Peer.RequestVote request) {
        long term = request.message().getTerm();
        Duration end = now().plus(RaftOptions.DEFAULT.electionTimeoutMax().multipliedBy(2));
        RequestVoteReply reply = receive(request);
        boolean wasIgnored = reply.getTerm() < term;
        while (reply.getTerm() < term && now().compareTo(end) < 0) {
            run(Duration.ofMillis(10));
            reply = receive(request);
        }
        if (wasIgnored) {
            discardRequests();
            earlyElectionStarts.clear();
        }
        return reply;
    }

    private <Q extends MessageLite, R extends MessageLite> R call(
            int peer, MethodDescriptor<Q, R> rpc, Q request, Parser<R> parser) {
        ScriptedPeer.Call pending = endpoint(peer).send(NODE, rpc, request);
        simulation.runUntil(
                simulation.nowMicros() + REPLY_TIMEOUT_MICROS,
                () -> pending.reply(parser).isPresent());
        return pending.reply(parser)
                .orElseThrow(() -> new Violation(
                        Property.PROTOCOL,
                        Text.of("raft.no-reply", rpc.getBareMethodName(), "n" + peer, REPLY_TIMEOUT_MICROS / 1_000)));
    }

    private ScriptedPeer endpoint(int number) {
        return peers.get(number - 2);
    }

    // ---- requests of the node, and replies to them ----------------------------------------------------------------

    /** Waits until the node starts another election; returns its vote request to {@code n2}. */
    public Incoming<RequestVoteRequest> awaitElection() {
        electionTerm++;
        return awaitVoteRequest(2);
    }

    /** Takes a vote request for {@code term} or a higher one that has arrived at {@code n<peer>}; empty if none has. */
    public Optional<RequestVoteRequest> pollVoteRequest(int peer, long term) {
        return endpoint(peer)
                .take(RaftServiceGrpc.getRequestVoteMethod(), vote -> vote.getTerm() >= term)
                .map(Incoming::request);
    }

    /**
     * Waits for a vote request to {@code n<peer>} that belongs to the most recently awaited election or to a later one.
     */
    public Incoming<RequestVoteRequest> awaitVoteRequest(int peer) {
        Text expected = Text.of("raft.awaited-election", electionTerm);
        Predicate<RequestVoteRequest> isCurrent = vote -> vote.getTerm() >= electionTerm;
        Incoming<RequestVoteRequest> request = await(
                peer,
                RaftServiceGrpc.getRequestVoteMethod(),
                isCurrent,
                VOTE_REQUEST_TIMEOUT_MICROS,
                expected,
                this::ruleOfElection);
        electionTerm = request.request().getTerm();
        return request;
    }

    /** The rule that a node with this status has broken, if it has not asked for a vote in {@link #electionTerm}. */
    private String ruleOfElection(StatusReply status) {
        if (status.getRole() == ServerRole.LEADER) {
            return owesHeartbeat ? "1A.12" : "1A.6";
        } else if (status.getRole() == ServerRole.CANDIDATE) {
            return lastCandidateTerm > 0 && lastCandidateTerm < electionTerm ? "1A.3" : "1A.2";
        }
        return leaderTerm() > 0 ? "1A.13" : "1A.2";
    }

    /** The node receives the vote that it has requested. */
    public void receiveVote(Incoming<RequestVoteRequest> request) {
        receiveReply(request, Replies.requestVote(request.request().getTerm(), true));
    }

    /** The node receives the reply that it does not get this vote. */
    public void receiveDenial(Incoming<RequestVoteRequest> request) {
        receiveDenialInTerm(request.request().getTerm(), request);
    }

    /** The same from a server whose current term is {@code term}. */
    public void receiveDenialInTerm(long term, Incoming<RequestVoteRequest> request) {
        receiveReply(request, Replies.requestVote(term, false));
    }

    /**
     * Lets the node win an election with the votes of only as many peers as it needs, beginning with {@code n2}.
     *
     * @return the term of the new leader
     */
    public long becomeLeader() {
        return becomeLeader(IntStream.range(2, 2 + members.size() / 2).toArray());
    }

    /**
     * Lets the node win an election with the votes of {@code voters}.
     *
     * @return the term of the new leader
     */
    public long becomeLeader(int... voters) {
        for (int attempt = 0; attempt < 20; attempt++) {
            electionTerm++;
            for (int voter : voters) {
                receiveVote(awaitVoteRequest(voter));
            }
            owesHeartbeat = !isLeaderWithin(Duration.ofMillis(100), electionTerm);
            if (!owesHeartbeat) {
                return electionTerm;
            }
        }
        throw new Violation(
                Property.PROTOCOL,
                monitor.narrow(
                        NODE,
                        Text.of("raft.never-leads", members.size()),
                        status -> status.getRole() == ServerRole.LEADER ? "1A.12" : "1A.4"));
    }

    /** Whether the node has become the leader of {@code term} or a higher one, or does so within {@code timeout}. */
    public boolean isLeaderWithin(Duration timeout, long term) {
        long deadline = simulation.nowMicros() + timeout.toNanos() / 1_000;
        return simulation.runUntil(deadline, () -> monitor.leaderTerm() >= term);
    }

    /**
     * Waits for an AppendEntries to {@code n<peer>} that matches {@code filter}; {@code description} describes the
     * expected request in the failure message.
     */
    public Incoming<AppendEntriesRequest> awaitAppendEntries(
            int peer, Text description, Predicate<AppendEntriesRequest> filter) {
        return await(
                peer,
                RaftServiceGrpc.getAppendEntriesMethod(),
                filter,
                1_000_000,
                description,
                status -> status.getRole() == ServerRole.CANDIDATE ? "1A.leader-election" : "1A.12");
    }

    /** Like {@link #awaitAppendEntries(int, Text, Predicate)}, with words that are not in the catalogue. */
    public Incoming<AppendEntriesRequest> awaitAppendEntries(
            int peer, String description, Predicate<AppendEntriesRequest> filter) {
        return awaitAppendEntries(peer, Text.verbatim(description), filter);
    }

    /** Takes the next InstallSnapshot that has arrived at {@code n<peer>}; empty if none has. */
    public Optional<Incoming<InstallSnapshotRequest>> pollInstallSnapshot(int peer) {
        return endpoint(peer).take(RaftServiceGrpc.getInstallSnapshotMethod(), chunk -> true);
    }

    /** Index of the last entry in {@code request}, or {@code prevLogIndex} if it has no entries. */
    public static long lastEntryIndex(AppendEntriesRequest request) {
        return request.getPrevLogIndex() + request.getEntriesCount();
    }

    /** Takes an AppendEntries that has arrived at {@code n<peer>} and matches {@code filter}; empty if none has. */
    public Optional<Incoming<AppendEntriesRequest>> pollAppendEntries(
            int peer, Predicate<AppendEntriesRequest> filter) {
        return endpoint(peer).take(RaftServiceGrpc.getAppendEntriesMethod(), filter);
    }

    /**
     * Returns the rule to cite when a vote request names the wrong last entry. This is {@code logRule}, unless
     * lastLogTerm equals the request's term. A candidate has no entry of its new term, so in that case the bug is in
     * the request, not in the log.
     */
    public static Text ruleForWrongLastEntry(RequestVoteRequest request, Text logRule) {
        return request.getLastLogTerm() == request.getTerm() ? Text.of("raft.must-name-last-term") : logRule;
    }

    /** Like {@link #ruleForWrongLastEntry(RequestVoteRequest, Text)}, with words that are not in the catalogue. */
    public static String ruleForWrongLastEntry(RequestVoteRequest request, String logRule) {
        return ruleForWrongLastEntry(request, Text.verbatim(logRule)).toString();
    }

    private <Q> Incoming<Q> await(
            int peer,
            MethodDescriptor<Q, ?> rpc,
            Predicate<Q> filter,
            long timeoutMicros,
            Text description,
            Function<StatusReply, String> rule) {
        List<Incoming<Q>> received = new ArrayList<>();
        Deque<Q> others = new ArrayDeque<>();
        Predicate<Q> recordingFilter = request -> {
            boolean matches = filter.test(request);
            if (!matches) {
                others.add(request);
            }
            return matches;
        };
        simulation.runUntil(simulation.nowMicros() + timeoutMicros, () -> {
            endpoint(peer).take(rpc, recordingFilter).ifPresent(received::add);
            return !received.isEmpty();
        });
        if (received.isEmpty()) {
            Text instead = others.isEmpty()
                    ? simulation.activityOf(members)
                    : Text.of("raft.sent-instead", rpc.getBareMethodName(), FieldText.of((com.google.protobuf.Message)
                            others.getLast()));
            throw new Violation(
                    Property.PROTOCOL,
                    Text.of(
                            "raft.not-sent",
                            timeoutMicros / 1_000,
                            "n" + peer,
                            monitor.narrow(NODE, description, rule),
                            instead));
        }
        return received.get(0);
    }

    /** The node receives the reply that the follower's log matched and now has the entries of {@code request}. */
    public void receiveSuccess(Incoming<AppendEntriesRequest> request) {
        receiveReply(request, Replies.appendEntries(request.request().getTerm(), true));
    }

    /**
     * The node receives the reply that the follower's log does not match. The reply carries a conflict hint, unless
     * {@code conflictTerm} and {@code conflictIndex} are both 0.
     */
    public void receiveRejection(Incoming<AppendEntriesRequest> request, long conflictTerm, long conflictIndex) {
        receiveReply(request, Replies.appendEntriesConflict(request.request().getTerm(), conflictTerm, conflictIndex));
    }

    /** The node receives {@code reply} to its request. */
    public void receiveReply(Incoming<?> request, MessageLite reply) {
        endpoint(members.indexOf(request.message().to()) + 1).reply(request, reply);
    }

    /** Discards all requests that the node has sent to peers so far, also those that have not arrived yet. */
    public void discardRequests() {
        peers.forEach(ScriptedPeer::discardRequests);
    }

    // ---- the node itself ------------------------------------------------------------------------------------------

    /** Proposes a command to the node; empty if it is not the leader. */
    public Optional<RaftHarness.ProposedEntry> propose(String command) {
        List<RaftHarness.ProposedEntry> accepted = new ArrayList<>();
        ByteString bytes = ByteString.copyFromUtf8(command);
        story.onProposal(bytes.size());
        simulation.submit(
                NODE,
                RaftHarness.PROPOSE,
                bytes,
                result -> RaftHarness.decodeProposedEntry(result)
                        .ifPresentOrElse(accepted::add, () -> story.onRefusal(NODE)));
        simulation.runUntil(simulation.nowMicros() + 20_000, () -> !accepted.isEmpty());
        accepted.forEach(entry -> proposalTerms.add(entry.term()));
        return accepted.stream().findFirst();
    }

    /** By term: how many entries the node has created and sent in addition to those of the proposed commands. */
    public Map<Long, Integer> noOpsByTerm() {
        return Maps.transformEntries(
                sentEntries.asMap(), (term, indices) -> indices.size() - proposalTerms.count(term));
    }

    /** Size of everything that the node stores apart from the records of the state machine, in bytes. */
    public long raftStateBytes() {
        return RaftHarness.raftBytes(simulation.node(NODE).currentImage());
    }

    /** Requests a read index from the node, without waiting. */
    public PendingResult<ReadIndex> readIndex() {
        PendingResult<ReadIndex> pending = new PendingResult<>();
        simulation.submit(
                NODE,
                RaftHarness.READ_INDEX,
                ByteString.EMPTY,
                result -> pending.complete(RaftHarness.decodeReadIndex(result)));
        return pending;
    }

    /** The highest index that the node has applied. */
    public long lastApplied() {
        return monitor.appliedIndex(NODE);
    }

    /**
     * Waits until the node has applied {@code index}, for as long as rule 1B.7 allows. It waits for at least half of this
     * time, so that a test can also see whether the node applies more.
     */
    public void awaitApplied(long index) {
        Duration half = APPLY_TIMEOUT.dividedBy(2);
        run(half);
        await(half, () -> lastApplied() >= index);
    }

    /** The command that the node applied at {@code index}; the empty string if there is none. */
    public String appliedCommand(long index) {
        return monitor.commandAt(index).orElse(ByteString.EMPTY).toStringUtf8();
    }

    /** Number of snapshots that the node has opened and not yet closed. */
    public long openSnapshots() {
        return openSnapshots;
    }

    /** The rules for a result that depends on the node's log, and that one of the {@code usual} rules demands. */
    public String[] rulesAboutLog(String... usual) {
        return monitor.logHistory(NODE).rules(usual);
    }

    /** The highest term in which the node was leader. */
    public long leaderTerm() {
        return monitor.leaderTerm();
    }

    /** Crashes the node and restarts it immediately. */
    public void restart() {
        simulation.powerOff(simulation.node(NODE), 0);
        simulation.powerOn(simulation.node(NODE));
    }

    /** Fails the run unless {@code holds}; {@code facts} says what happened, {@code rule} what must happen. */
    public void require(boolean holds, Text rule, Text facts) {
        require(holds, Property.PROTOCOL, rule, facts);
    }

    /** Like {@link #require(boolean, Text, Text)}, for violations of another property than {@code PROTOCOL}. */
    public void require(boolean holds, Property property, Text rule, Text facts) {
        Violation.require(holds, property, () -> describeFailure(rule, facts));
    }

    /** The same if several rules can lead to the failure. {@code choice} picks one of them by the status of the node. */
    public void require(boolean holds, Property property, Text rule, Text facts, Function<StatusReply, String> choice) {
        Violation.require(holds, property, () -> monitor.narrow(NODE, describeFailure(rule, facts), choice));
    }

    /** The same for a mistake that only wastes work, see {@link Efficiency#require}. */
    public void requireEfficiency(boolean holds, Property property, Text rule, Text facts) {
        Efficiency.require(holds, property, () -> describeFailure(rule, facts));
    }

    private Text describeFailure(Text rule, Text facts) {
        return Text.concat(
                Text.sentences(facts.asSentence(), unexpectedElection(), rule), Text.of("raft.about-server", NODE));
    }

    /** Like {@link #require(boolean, Text, Text)}, with words that are not in the catalogue. */
    public void expect(boolean holds, String rule, String facts) {
        expect(holds, Property.PROTOCOL, rule, facts);
    }

    /** Like {@link #require(boolean, Property, Text, Text)}, with words that are not in the catalogue. */
    public void expect(boolean holds, Property property, String rule, String facts) {
        require(holds, property, Text.verbatim(rule), Text.verbatim(facts));
    }

    private void recordSentEntries(AppendEntriesRequest request) {
        for (int i = 0; i < request.getEntriesCount(); i++) {
            if (request.getEntries(i).getTerm() == request.getTerm()) {
                sentEntries.put(request.getTerm(), request.getPrevLogIndex() + 1 + i);
            }
        }
    }

    private void recordElection(long term, long micros) {
        long minTimeoutMicros = RaftOptions.DEFAULT.electionTimeoutMin().toNanos() / 1_000;
        if (term > lastCandidateTerm && micros - lastInputMicros < minTimeoutMicros) {
            earlyElectionStarts.put(term, micros);
        }
        lastCandidateTerm = term;
    }

    /** A server that starts an election too early rejects requests that the test expects it to accept. */
    private Text unexpectedElection() {
        Map.Entry<Long, Long> start = earlyElectionStarts.higherEntry(electionTerm);
        return start == null
                ? Text.EMPTY
                : Text.of("raft.unexpected-election", ScheduleText.seconds(start.getValue()), start.getKey());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A run of a model-based test of Raft: scripted peers test the server {@code n1} with a random sequence of requests,
 * replies, timeouts and restarts. After the last step, the peers check whether the server's log is correct and whether
 * the server still works.
 */
public final class RaftModelTest extends ModelBasedTest<RaftStep> {
    /** One millisecond. All times are in microseconds. */
    private static final long MILLI = 1_000;

    private static final long REPLY_TIMEOUT = 500 * MILLI;
    private static final long RECOVERY_TIMEOUT = 5_000 * MILLI;

    /** How long the test waits for a leader to start sending a snapshot to a follower that needs one. */
    private static final long SNAPSHOT_START_TIMEOUT = 200 * MILLI;

    /** How long a server may keep a snapshot open that it does not need any more. */
    private static final long CLEANUP_TIMEOUT = 1_100 * MILLI;

    /** {@code PROPOSAL_INTERVAL <= heartbeat interval < REGULAR_PROPOSALS * PROPOSAL_INTERVAL}. */
    private static final long PROPOSAL_INTERVAL = 20 * MILLI;

    private static final int REGULAR_PROPOSALS = 6;

    /** In microseconds; shorter than the time until a reply arrives. */
    private static final long READ_INTERVAL = 300;

    private static final int CONSTANT_READS = 60;

    /** The heartbeat interval varies between runs, to check that a server takes its timeouts from the options. */
    private static final int[] HEARTBEAT_MILLIS = {50, 50, 50, 50, 50, 50, 20, 100};

    /** In milliseconds, for a heartbeat interval of 50 ms. For other intervals, they change in proportion. */
    private static final long[] WAITS = {2, 10, 40, 60, 120, 190, 300, 430};

    static final int LONGEST_WAIT_INDEX = WAITS.length - 1;

    /** The {@code choice} for {@link #requestVoteWithoutWinning} that gives the candidate the server's last entry. */
    private static final int SAME_LAST_ENTRY = 1 + 3 * 2;

    /** The steps that a group of one server can execute. */
    private static final Set<RaftStep.Kind> WITHOUT_PEERS = EnumSet.of(
            RaftStep.Kind.WAIT,
            RaftStep.Kind.PROPOSE,
            RaftStep.Kind.RESTART,
            RaftStep.Kind.COMPACT,
            RaftStep.Kind.READ);

    private static final int[] GROUP_SIZES = {3, 3, 3, 5, 5, 5, 4, 1};
    private static final int MAX_COMMAND_BYTES = 2_000;
    private static final int[] PAYLOAD_BYTES = {100, 200, 4_000};
    private static final NetworkModel IN_ORDER = new NetworkModel(500, 500, 0, 0, 0, 0);

    private static final Address SERVER = RaftHarness.address(1);

    /** A request that a peer has sent to the server. */
    private record Sent(
            ScriptedRaftPeer peer, MethodDescriptor<MessageLite, ?> rpc, MessageLite request, String text) {}

    /** A reply of a peer that has not arrived yet. */
    private record LateReply(ScriptedRaftPeer peer, Message request, MessageLite reply) {}

    /**
     * A reply that a peer has sent. If the test fails, the transcript must say which replies the server has handled.
     *
     * @param onNeverHandled corrects the transcript if the test fails before the reply arrives
     * @param omittedSentence describes the reply if the transcript does not mention it
     */
    private record ReplyInFlight(Runnable onNeverHandled, Optional<Supplier<String>> omittedSentence) {}

    private final RaftTestProfile profile;
    private final RaftFactory factory;
    private final Simulation simulation;
    private final RaftConfig config;
    private final boolean proposesInCallbacks;
    private final int commandBytes;
    private final boolean examinesElectionTimer;
    private final boolean examinesVote;
    private final boolean peersGiveHints;
    private final boolean examinesConstantReads;
    private final RaftJudge judge;
    private final ReadJudge readJudge;
    private final List<ScriptedRaftPeer> peers = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    private final List<LateReply> lateReplies = new ArrayList<>();
    private final Map<Message, ReplyInFlight> repliesInFlight = new HashMap<>();
    private Optional<Supplier<String>> lastOmittedReply = Optional.empty();
    private int positionOfOmittedReply;
    private InspectedServer server;
    private int commandCount;

    private RaftModelTest(RaftTestProfile profile, RaftFactory factory, long seed) {
        this.profile = profile;
        this.factory = factory;
        this.simulation = new Simulation(seed, IN_ORDER, DiskModel.FAST);
        SimRandom random = SimRandom.of(seed, 0x434F4E56);
        int size = GROUP_SIZES[random.nextInt(GROUP_SIZES.length)];
        this.proposesInCallbacks = profile.hasEntries() && random.chancePermille(300);
        this.commandBytes = random.chancePermille(250) ? 1_000 : 10;
        this.examinesElectionTimer = random.nextBoolean();
        this.examinesVote = random.chancePermille(300);
        int heartbeatMillis = HEARTBEAT_MILLIS[SimRandom.of(seed, 0x54494D45).nextInt(HEARTBEAT_MILLIS.length)];
        RaftOptions times = RaftOptions.DEFAULT.withHeartbeatInterval(Duration.ofMillis(heartbeatMillis));
        RaftOptions options = new RaftOptions(
                times.heartbeatInterval(),
                times.electionTimeoutMin(),
                times.electionTimeoutMax(),
                PAYLOAD_BYTES[random.nextInt(PAYLOAD_BYTES.length)],
                MAX_COMMAND_BYTES,
                SimRandom.of(seed, 0x42415443).nextBoolean());
        this.config = new RaftConfig(
                IntStream.rangeClosed(1, size).mapToObj(RaftHarness::address).toList(), options);
        this.judge = new RaftJudge(
                simulation,
                () -> server,
                config.members().stream().skip(1).map(Address::text).toList(),
                options,
                profile == RaftTestProfile.PERSISTENCE);
        this.readJudge = new ReadJudge(simulation, judge, size);
        this.peersGiveHints = random.nextBoolean();
        this.examinesConstantReads = profile == RaftTestProfile.READS && random.chancePermille(250);
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<RaftStep> random(RaftTestProfile profile, RaftFactory factory, long seed) {
        return new RandomSteps<>(
                profile.drawSteps(SimRandom.of(seed, 0x53544550)), () -> new RaftModelTest(profile, factory, seed));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<RaftStep> steps) {
        simulation.addObserver(judge);
        simulation.addObserver(readJudge);
        simulation.addObserver(new RequestCollector());
        config.members().stream()
                .skip(1)
                .forEach(address ->
                        peers.add(new ScriptedRaftPeer(simulation.addScriptedPeer(address), peersGiveHints)));
        simulation.addNode(SERVER, report -> {
            server = new InspectedServer(factory, config, proposesInCallbacks, report);
            return server;
        });
        try {
            steps.forEach(this::execute);
            examine();
        } catch (Violation e) {
            repliesInFlight.values().forEach(reply -> reply.onNeverHandled().run());
            lastOmittedReply.ifPresent(reply -> transcript().add(positionOfOmittedReply, reply.get()));
            throw e;
        }
    }

    /** Hands each request of the server to the peer that will reply to it, and notes which replies have arrived. */
    private final class RequestCollector implements Observer {
        @Override
        public void onDeliver(Message message) {
            if (message.to().equals(SERVER)) {
                ReplyInFlight reply = message.isReply() ? repliesInFlight.remove(message.request()) : null;
                lastOmittedReply = reply == null ? Optional.empty() : reply.omittedSentence();
                positionOfOmittedReply = transcript().size();
            }
        }

        @Override
        public void onSend(Message message) {
            if (!message.isReply()) {
                peer(message.to()).requests().add(message);
            }
        }
    }

    private ScriptedRaftPeer peer(Address address) {
        return peers.stream()
                .filter(peer -> peer.endpoint().address().equals(address))
                .findFirst()
                .orElseThrow(() -> new Violation(
                        Property.PROTOCOL,
                        "n1 sends a request to " + address + ", which is not another member of its group"));
    }

    // ==== Steps ======================================================================================================

    private void execute(RaftStep step) {
        if (peers.isEmpty() && !WITHOUT_PEERS.contains(step.kind())) {
            return;
        }
        boolean wasCandidate = judge.state().role() == Role.CANDIDATE;
        switch (step.kind()) {
            case REQUEST_VOTE -> requestVote(peers.get(step.peer() % peers.size()), step);
            case APPEND_ENTRIES -> leader(step).ifPresent(leader -> appendEntries(leader, step));
            case INSTALL_SNAPSHOT -> leader(step).ifPresent(leader -> installSnapshot(leader, step));
            case REPEAT_REQUEST -> repeatRequest(step);
            case REPLY -> reply(peers.get(step.peer() % peers.size()), step);
            case REPLY_IN_HIGHER_TERM -> replyInHigherTerm(peers.get(step.peer() % peers.size()), step);
            case ALL_REPLY -> replyFromAll(step);
            case DELIVER_LATE_REPLY -> deliverLateReply(step);
            case WAIT -> waitFor(step.amount() % WAITS.length);
            case PROPOSE -> {
                if (step.amount() % 10 == 0) {
                    proposeRegularly();
                } else if (step.amount() % 10 == 1 && !peers.isEmpty() && judge.mustRemainLeaderFor(MILLI)) {
                    proposeJustBeforeElection(peers.get(step.peer() % peers.size()));
                } else {
                    propose(step.choice() % 5 == 0 ? MAX_COMMAND_BYTES + step.amount() % 2 : commandBytes);
                }
            }
            case RESTART -> restart(step.choice() % 2 == 0);
            case COMPACT -> compact();
            case READ -> read(step.choice() % 4 == 0);
        }
        if (wasCandidate && judge.state().role() == Role.LEADER) {
            record("n1 is now the leader of term " + judge.state().term() + ".");
        }
    }

    private void run(long micros) {
        simulation.runUntil(simulation.nowMicros() + micros);
        judge.observe();
        readJudge.judgePendingReads();
    }

    private boolean runUntil(long timeout, BooleanSupplier condition) {
        boolean holds = simulation.runUntil(simulation.nowMicros() + timeout, condition);
        judge.observe();
        return holds;
    }

    private void waitFor(int waitIndex) {
        long heartbeatMillis = config.options().heartbeatInterval().toMillis();
        long millis = Math.max(1, WAITS[waitIndex] * heartbeatMillis / HEARTBEAT_MILLIS[0]);
        Role before = judge.state().role();
        long term = judge.state().term();
        recordWait(millis, () -> run(millis * MILLI));
        if (judge.state().role() != before || judge.state().term() != term) {
            record("n1 is now a " + judge.state().role().toString().toLowerCase(Locale.ROOT) + " in term "
                    + judge.state().term() + ".");
        }
    }

    // ---- requests to the server -------------------------------------------------------------------------------------

    private <Q extends MessageLite, R extends MessageLite> R send(
            ScriptedRaftPeer peer, MethodDescriptor<Q, R> rpc, Q request, R replyType, String text) {
        record(text);
        ScriptedPeer.Call call = peer.endpoint().send(SERVER, rpc, request);
        boolean replied = runUntil(REPLY_TIMEOUT, () -> judge.hasReplied(call.request()));
        if (!replied) {
            throw new Violation(
                    Property.PROTOCOL,
                    "n1 does not reply to the " + rpc.getBareMethodName() + " within " + REPLY_TIMEOUT / MILLI + " ms");
        }
        run(MILLI);
        @SuppressWarnings("unchecked")
        R reply = (R) call.reply(replyType.getParserForType()).orElseThrow();
        return reply;
    }

    private void requestVote(ScriptedRaftPeer candidate, RaftStep step) {
        long term = Math.max(candidate.state().term() + 1, judge.state().term() - 1 + step.amount() % 4);
        if (profile.hasEntries() && step.choice() % 3 > 0) {
            requestVoteWithoutWinning(candidate, term, step.choice() / 3);
            return;
        }
        catchUp(candidate, step.choice());
        candidate.become(RaftSpecification.startElection(candidate.state(), term, candidate.name()));
        RequestVoteRequest request = voteRequest(candidate);
        int votes = step.amount() % 3 == 0 ? 1 : 1 + votesOfPeers(candidate, request);
        RequestVoteReply reply = requestVote(candidate, request);
        if (votes + (reply.getVoteGranted() ? 1 : 0) >= majority()) {
            candidate.become(candidate.state().as(Role.LEADER, Optional.of(candidate.name())));
            recordResult(candidate.name() + " becomes the leader of term " + term + ".");
        }
        observeTerm(candidate, reply.getTerm());
    }

    /**
     * A candidate asks for a vote. Its last entry is invented, and similar to the server's. The candidate does not win,
     * because all replies to it are lost, so nobody will ever see its log.
     */
    private void requestVoteWithoutWinning(ScriptedRaftPeer candidate, long term, int choice) {
        LogModel log = judge.state().log();
        long lastTerm = Math.max(0, Math.min(term - 1, log.lastTerm() + choice % 3 - 1));
        long lastIndex = lastTerm == 0 ? 0 : Math.max(1, log.lastIndex() + choice / 3 % 5 - 2);
        candidate.become(RaftSpecification.startElection(candidate.state(), term, candidate.name()));
        requestVote(
                candidate,
                voteRequest(candidate).toBuilder()
                        .setLastLogIndex(lastIndex)
                        .setLastLogTerm(lastTerm)
                        .build());
    }

    /** Before its election, a peer may have received some entries of a leader. */
    private void catchUp(ScriptedRaftPeer peer, int choice) {
        leaders().stream().filter(leader -> leader != peer).findFirst().ifPresent(leader -> {
            long last = leader.state().log().lastIndex();
            replicate(leader, peer, Math.max(0, last - choice % 3));
        });
    }

    private RequestVoteReply requestVote(ScriptedRaftPeer candidate, RequestVoteRequest request) {
        RequestVoteReply reply = send(
                candidate,
                RaftServiceGrpc.getRequestVoteMethod(),
                request,
                RequestVoteReply.getDefaultInstance(),
                candidate.name() + ", a candidate of term " + request.getTerm() + " whose last entry is "
                        + request.getLastLogIndex() + "@" + request.getLastLogTerm() + ", asks n1 for its vote.");
        remember(candidate, RaftServiceGrpc.getRequestVoteMethod(), request);
        recordResult(reply.getVoteGranted() ? "n1 grants it." : "n1 rejects it.");
        return reply;
    }

    private static RequestVoteRequest voteRequest(ScriptedRaftPeer candidate) {
        return RequestVoteRequest.newBuilder()
                .setTerm(candidate.state().term())
                .setCandidate(candidate.name())
                .setLastLogIndex(candidate.state().log().lastIndex())
                .setLastLogTerm(candidate.state().log().lastTerm())
                .build();
    }

    private int votesOfPeers(ScriptedRaftPeer candidate, RequestVoteRequest request) {
        int votes = 0;
        for (ScriptedRaftPeer peer : peers) {
            if (peer != candidate) {
                RaftSpecification.Transition<RequestVoteReply> transition =
                        RaftSpecification.requestVote(peer.state(), request);
                peer.become(transition.next());
                votes += transition.reply().getVoteGranted() ? 1 : 0;
            }
        }
        return votes;
    }

    private int majority() {
        return RaftSpecification.majority(config.members().size());
    }

    private static void observeTerm(ScriptedRaftPeer peer, long term) {
        peer.become(RaftSpecification.adoptTerm(peer.state(), term));
    }

    @SuppressWarnings("unchecked")
    private void remember(ScriptedRaftPeer peer, MethodDescriptor<?, ?> rpc, MessageLite request) {
        sent.add(new Sent(
                peer,
                (MethodDescriptor<MessageLite, ?>) rpc,
                request,
                transcript().get(transcript().size() - 1)));
    }

    /**
     * The leaders among the peers, the one of the latest term first. A deposed leader may not know that it is deposed.
     */
    private List<ScriptedRaftPeer> leaders() {
        return peers.stream()
                .filter(ScriptedRaftPeer::isLeader)
                .sorted(Comparator.comparing(
                        (ScriptedRaftPeer peer) -> -peer.state().term()))
                .toList();
    }

    /**
     * The peer that acts as the leader in a step. If there is no leader, and sometimes even if there is one, the peers
     * first elect a new one without n1.
     */
    private Optional<ScriptedRaftPeer> leader(RaftStep step) {
        List<ScriptedRaftPeer> leaders = leaders();
        if (leaders.isEmpty() || step.peer() % 10 == 0) {
            for (int i = 0; i < peers.size(); i++) {
                ScriptedRaftPeer peer = peers.get((step.peer() / 10 + i) % peers.size());
                if (elect(peer)) {
                    return Optional.of(peer);
                }
            }
        }
        return leaders.stream()
                .skip(step.peer() % 4 == 1 ? leaders.size() - 1 : 0)
                .findFirst();
    }

    /** Lets the peers elect {@code candidate} in a new term, if its log allows it. */
    private boolean elect(ScriptedRaftPeer candidate) {
        long term =
                1 + peers.stream().mapToLong(peer -> peer.state().term()).max().orElse(0);
        candidate.become(RaftSpecification.startElection(candidate.state(), term, candidate.name()));
        if (1 + votesOfPeers(candidate, voteRequest(candidate)) < majority()) {
            return false;
        }
        candidate.become(candidate.state().as(Role.LEADER, Optional.of(candidate.name())));
        return true;
    }

    // ---- entries ----------------------------------------------------------------------------------------------------

    private void appendEntries(ScriptedRaftPeer leader, RaftStep step) {
        if (profile.hasEntries()) {
            appendNewEntries(leader, step.amount() % 4);
            if (step.amount() % 5 < 3) {
                commit(leader);
            }
        }
        LogModel log = leader.state().log();
        long last = log.lastIndex();
        long matching = log.commonPrefix(judge.state().log());
        long[] positions = {matching, matching, matching, last, matching - 1, matching + 1, matching / 2, 0};
        long prev = Math.max(0, Math.min(last, positions[step.choice() % positions.length]));
        long available = last - prev;
        long[] counts = {available, available, 0, 1, available / 2};
        long count = Math.min(available, counts[step.choice() / 10 % counts.length]);
        appendEntries(leader, prev, count);
    }

    private AppendEntriesReply appendEntries(ScriptedRaftPeer leader, long prev, long count) {
        AppendEntriesRequest request = request(leader, prev, count);
        String entries = count == 0 ? "a heartbeat" : LogModel.describeEntries(prev + 1, prev + count);
        AppendEntriesReply reply = send(
                leader,
                RaftServiceGrpc.getAppendEntriesMethod(),
                request,
                AppendEntriesReply.getDefaultInstance(),
                leader.name() + ", the leader of term " + request.getTerm() + ", sends " + entries + " after " + prev
                        + "@" + request.getPrevLogTerm() + ", with leader_commit " + request.getLeaderCommit() + ".");
        remember(leader, RaftServiceGrpc.getAppendEntriesMethod(), request);
        recordResult(reply.getSuccess() ? "n1 accepts this." : "n1 rejects this.");
        observeTerm(leader, reply.getTerm());
        return reply;
    }

    private static AppendEntriesRequest request(ScriptedRaftPeer leader, long prev, long count) {
        LogModel log = leader.state().log();
        return AppendEntriesRequest.newBuilder()
                .setTerm(leader.state().term())
                .setLeader(leader.name())
                .setPrevLogIndex(prev)
                .setPrevLogTerm(log.term(prev))
                .addAllEntries(log.entries().subList((int) prev, (int) (prev + count)))
                .setLeaderCommit(leader.state().commitIndex())
                .build();
    }

    private void appendNewEntries(ScriptedRaftPeer leader, int count) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(LogEntry.newBuilder()
                    .setTerm(leader.state().term())
                    .setCommand(newCommand(commandBytes))
                    .build());
        }
        leader.become(leader.state().withLog(leader.state().log().plus(entries)));
    }

    private ByteString newCommand(int bytes) {
        String name = "c" + ++commandCount;
        return ByteString.copyFromUtf8(name + " ".repeat(Math.max(0, bytes - name.length())));
    }

    /** A leader copies its log to the other peers, and commits it if a majority has it even without n1. */
    private void commit(ScriptedRaftPeer leader) {
        ServerState state = leader.state();
        long last = state.log().lastIndex();
        int copies = 1;
        for (ScriptedRaftPeer peer : peers) {
            if (peer != leader && replicate(leader, peer, last)) {
                copies++;
            }
        }
        if (copies >= majority() && state.log().lastTerm() == state.term()) {
            leader.become(state.withCommitIndex(last));
        }
    }

    /** A leader copies the first {@code count} entries of its log to another peer; false if the peer rejects them. */
    private static boolean replicate(ScriptedRaftPeer leader, ScriptedRaftPeer peer, long count) {
        AppendEntriesRequest request = request(leader, 0, count);
        RaftSpecification.Transition<AppendEntriesReply> transition =
                RaftSpecification.appendEntries(peer.state(), request);
        peer.become(transition.next());
        return transition.reply().getSuccess();
    }

    // ---- snapshots --------------------------------------------------------------------------------------------------

    private void installSnapshot(ScriptedRaftPeer leader, RaftStep step) {
        appendNewEntries(leader, step.amount() % 3);
        commit(leader);
        long index = leader.state().commitIndex() - (step.amount() % 7 == 0 ? 1 : 0);
        if (index <= 0) {
            return;
        }
        LogModel log = leader.state().log().prefix(index);
        List<SnapshotRecord> records = CommandList.ofLog(log).records();
        long next = Math.min(judge.nextOffset(), records.size() - 1);
        long[] offsets = {next, next, next, next, 0, Math.min(next + 2, records.size() - 1), next / 2};
        int offset = (int) offsets[step.choice() % offsets.length];
        int[] counts = {records.size(), 1, 2, 3};
        int end = Math.min(records.size(), offset + counts[step.choice() / 10 % counts.length]);
        InstallSnapshotRequest chunk = InstallSnapshotRequest.newBuilder()
                .setTerm(leader.state().term())
                .setLeader(leader.name())
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(log.lastTerm())
                .setOffset(offset)
                .addAllRecords(records.subList(offset, end))
                .setDone(end == records.size())
                .build();
        judge.learnCommittedLog(log);
        InstallSnapshotReply reply = send(
                leader,
                RaftServiceGrpc.getInstallSnapshotMethod(),
                chunk,
                InstallSnapshotReply.getDefaultInstance(),
                leader.name() + ", the leader of term " + chunk.getTerm() + ", sends the records " + offset + " to "
                        + (end - 1) + (chunk.getDone() ? ", the last ones," : "") + " of a snapshot that ends with "
                        + log.lastEntry() + ".");
        remember(leader, RaftServiceGrpc.getInstallSnapshotMethod(), chunk);
        recordResult(reply.getDone() ? "n1 replies done." : "n1 replies next_offset " + reply.getNextOffset() + ".");
        observeTerm(leader, reply.getTerm());
    }

    private void repeatRequest(RaftStep step) {
        if (sent.isEmpty()) {
            return;
        }
        int back = Math.min(sent.size() - 1, step.choice() % 6);
        Sent old = sent.get(sent.size() - 1 - back);
        if (old.request() instanceof InstallSnapshotRequest chunk) {
            judge.learnCommittedLog(committedLog(chunk.getLastIncludedIndex()));
        }
        record("An earlier request arrives again: " + old.text());
        ScriptedPeer.Call call = old.peer().endpoint().send(SERVER, old.rpc(), old.request());
        runUntil(REPLY_TIMEOUT, () -> judge.hasReplied(call.request()));
        run(MILLI);
    }

    private LogModel committedLog(long index) {
        return peers.stream()
                .filter(peer -> peer.state().commitIndex() >= index)
                .findFirst()
                .map(peer -> peer.state().log().prefix(index))
                .orElseThrow();
    }

    // ---- replies to the server --------------------------------------------------------------------------------------

    private void reply(ScriptedRaftPeer peer, RaftStep step) {
        List<Message> requests = peer.requests();
        if (requests.isEmpty()) {
            return;
        }
        int[] positions = {0, requests.size() - 1, requests.size() / 2};
        Message request = requests.remove(positions[step.choice() % positions.length]);
        if (step.choice() / 3 % 5 == 0) {
            peer.loseSnapshotRecords(step.amount() / 4 % 3);
        }
        reply(peer, request, step.amount() % 4 == 0);
        run(2 * MILLI);
    }

    /** A reply that seemed to be lost arrives after all. */
    private void deliverLateReply(RaftStep step) {
        if (!lateReplies.isEmpty()) {
            deliver(lateReplies.remove(step.choice() % lateReplies.size()));
        }
    }

    private void deliver(LateReply late) {
        record("A late reply arrives. To " + describe(late.request()) + ", "
                + late.peer().name() + " had replied " + describe(late.reply()) + ".");
        late.peer().endpoint().reply(new ScriptedPeer.Incoming<>(late.request(), null), late.reply());
        run(2 * MILLI);
    }

    private void reply(ScriptedRaftPeer peer, Message request, boolean isLate) {
        sendReply(peer, request, peer.handleRequest(request, judge.state().log()), isLate, true);
    }

    private void sendReply(
            ScriptedRaftPeer peer, Message request, MessageLite reply, boolean isLate, boolean isRecorded) {
        if (isRecorded) {
            String sentence = peer.name() + " handles " + describe(request) + ", and replies " + describe(reply) + ".";
            Consumer<String> correction = recordPreliminary(sentence);
            Runnable markAsUndelivered = () -> correction.accept(sentence + " The reply does not arrive now.");
            if (isLate) {
                markAsUndelivered.run();
            } else {
                repliesInFlight.put(request, new ReplyInFlight(markAsUndelivered, Optional.empty()));
            }
        } else if (!isLate) {
            Supplier<String> sentence = () -> "The peers reply to n1's requests. In the last reply that n1 receives, "
                    + peer.name() + " answers " + describe(request) + ": " + describe(reply) + ".";
            repliesInFlight.put(request, new ReplyInFlight(() -> {}, Optional.of(sentence)));
        }
        if (isLate) {
            lateReplies.add(new LateReply(peer, request, reply));
        } else {
            peer.endpoint().reply(new ScriptedPeer.Incoming<>(request, null), reply);
        }
    }

    /** A peer replies to several requests. If it rejects more than one, only the first rejection arrives now. */
    private void reply(ScriptedRaftPeer peer, List<Message> requests, boolean isRecorded) {
        boolean hasRejected = false;
        for (Message request : requests) {
            MessageLite reply = peer.handleRequest(request, judge.state().log());
            boolean isRejection = reply instanceof AppendEntriesReply append && !append.getSuccess();
            boolean isLate = isRejection && hasRejected;
            sendReply(peer, request, reply, isLate, isRecorded);
            hasRejected |= isRejection;
        }
    }

    private String describe(Message request) {
        return "the " + request.methodName() + " that n1 sent "
                + (simulation.nowMicros() - request.sentMicros()) / MILLI + " ms ago";
    }

    private static String describe(MessageLite reply) {
        if (reply instanceof RequestVoteReply vote) {
            return (vote.getVoteGranted() ? "with its vote" : "without its vote") + " in term " + vote.getTerm();
        } else if (reply instanceof AppendEntriesReply append) {
            String hint = append.getConflictIndex() == 0
                    ? ""
                    : ", conflict_term " + append.getConflictTerm() + " and conflict_index "
                            + append.getConflictIndex();
            return (append.getSuccess() ? "success" : "no success") + hint + " in term " + append.getTerm();
        }
        InstallSnapshotReply chunk = (InstallSnapshotReply) reply;
        return (chunk.getDone() ? "done" : "next_offset " + chunk.getNextOffset()) + " in term " + chunk.getTerm();
    }

    private void replyInHigherTerm(ScriptedRaftPeer peer, RaftStep step) {
        if (!peer.requests().isEmpty()) {
            long term = 1 + Math.max(peer.state().term(), judge.state().term());
            peer.become(RaftSpecification.startElection(peer.state(), term, peer.name()));
            reply(peer, step);
        }
    }

    /**
     * Each peer replies either to all requests of the server, or only to the latest one while the others are lost.
     * Often, one peer is left out, so that it lags. In a group of five servers, two peers may be left out.
     */
    private void replyFromAll(RaftStep step) {
        int leftOut = step.amount() % 2 == 0 ? step.peer() % 2 : peers.size();
        int endOfLeftOut = leftOut + (peers.size() == 4 && step.amount() % 4 == 0 ? 2 : 1);
        for (int i = 0; i < peers.size(); i++) {
            ScriptedRaftPeer peer = peers.get(i);
            if (i >= leftOut && i < endOfLeftOut && peers.size() > 1) {
                continue;
            }
            List<Message> requests = new ArrayList<>(peer.requests());
            peer.requests().clear();
            int first = step.choice() % 4 == 0 ? Math.max(0, requests.size() - 1) : 0;
            reply(peer, requests.subList(first, requests.size()), true);
        }
        run(2 * MILLI);
    }

    // ---- the service, and restarts ----------------------------------------------------------------------------------

    private void propose(int bytes) {
        record("The service proposes a command of " + bytes + " bytes.");
        simulation.submit(SERVER, InspectedServer.PROPOSE, newCommand(bytes), result -> {});
        run(MILLI);
    }

    /** Keeps the server busy with proposals. It must still meet its other deadlines, for example for heartbeats. */
    private void proposeRegularly() {
        record("The service proposes a command every " + PROPOSAL_INTERVAL / MILLI + " ms, " + REGULAR_PROPOSALS
                + " times.");
        for (int i = 0; i < REGULAR_PROPOSALS; i++) {
            simulation.submit(SERVER, InspectedServer.PROPOSE, newCommand(commandBytes), result -> {});
            run(PROPOSAL_INTERVAL);
        }
    }

    /**
     * The server handles a proposal and a request with a higher term in a row, before any timer can fire. A leader that
     * sends its proposals with a timer must notice that it has stepped down in between. No timer may change the
     * server's role meanwhile, because the judge could not tell whether this happened before or after the proposal.
     */
    private void proposeJustBeforeElection(ScriptedRaftPeer candidate) {
        SimNode node = simulation.node(SERVER);
        simulation.setPaused(node, true);
        record("The service proposes a command of " + commandBytes + " bytes, at the same time as the next event.");
        simulation.submit(SERVER, InspectedServer.PROPOSE, newCommand(commandBytes), result -> {});
        simulation.after(IN_ORDER.delayMaxMicros() + 1, () -> simulation.setPaused(node, false));
        long term = 1 + Math.max(candidate.state().term(), judge.state().term());
        requestVoteWithoutWinning(candidate, term, SAME_LAST_ENTRY);
    }

    private void read(boolean hasFollowUp) {
        record("A read arrives, and the service requests a read index."
                + (hasFollowUp ? " In the callback, it will request another one." : ""));
        server.addRead(
                readJudge.recordArrival(), hasFollowUp ? Optional.of(readJudge::recordArrival) : Optional.empty());
        simulation.submit(SERVER, InspectedServer.READ, ByteString.EMPTY, result -> {});
        run(MILLI);
    }

    private void compact() {
        record("The service asks n1 to compact its log up to index "
                + server.appliedCommands().size() + ".");
        simulation.submit(SERVER, InspectedServer.COMPACT, ByteString.EMPTY, result -> {});
        run(MILLI);
    }

    private void restart(boolean keepsRelaxedWrites) {
        record("n1 crashes and restarts.");
        SimNode node = simulation.node(SERVER);
        runUntil(REPLY_TIMEOUT, node::isReady); // so that it is certain what is on the disk
        simulation.powerOff(node, keepsRelaxedWrites ? 1_000 : 0);
        simulation.powerOn(node);
        judge.afterBoot();
        run(MILLI);
    }

    // ==== After the last step ========================================================================================

    /** Checks the server with further requests. These may change the server's state, because no steps follow. */
    private void examine() {
        record("Now the test checks whether n1 still works.");
        if (peers.isEmpty()) {
            runUntil(RECOVERY_TIMEOUT, () -> isLeader() && readJudge.hasNoPendingReads());
            Violation.unless(readJudge.hasNoPendingReads(), Property.LIVENESS, readJudge::describeUnansweredRead);
            return;
        }
        if (profile.hasRestarts() && examinesVote) {
            restart(false);
            requestSecondVote();
        } else if (judge.state().role() == Role.LEADER) {
            examineLeader();
        } else if (examinesElectionTimer) {
            waitFor(LONGEST_WAIT_INDEX);
        }
        examineLog();
        expectSnapshotsClosed("n1 is not the leader");
        if (profile.hasRestarts()) {
            restart(false);
            examineLog();
        }
    }

    /** Another candidate of the same term asks for a vote. If the server has voted already, it must remember this. */
    private void requestSecondVote() {
        ServerState voter = judge.state();
        peers.stream()
                .filter(peer ->
                        peer.state().term() < voter.term() && !voter.votedFor().equals(Optional.of(peer.name())))
                .findFirst()
                .ifPresent(rival -> requestVoteWithoutWinning(rival, voter.term(), SAME_LAST_ENTRY));
    }

    /** The leader must bring all followers up to date, or step down because one of them has a higher term. */
    private void examineLeader() {
        if (profile.hasEntries()) {
            examineMajority();
        }
        bringFollowersUpToDate();
        if (examinesConstantReads) {
            examineConstantReads();
        }
        // 1B 15: now all late rejections are obsolete
        while (isLeader() && !lateReplies.isEmpty()) {
            deliver(lateReplies.remove(0));
        }
        bringFollowersUpToDate();
        if (isLeader()) {
            expectSnapshotsClosed("All followers of n1 are up to date");
        }
    }

    private void bringFollowersUpToDate() {
        long end = simulation.nowMicros() + RECOVERY_TIMEOUT;
        while (isLeader() && !(followersAreUpToDate() && readJudge.hasNoPendingReads())) {
            if (simulation.nowMicros() > end) {
                throw new Violation(
                        Property.LIVENESS,
                        followersAreUpToDate() ? readJudge.describeUnansweredRead() : describeStall());
            }
            replyToPendingRequests(peers, Set.of());
            run(2 * MILLI);
        }
    }

    /**
     * 1B 9 and 1D 11: a majority is enough to commit a command. The other followers reply only to AppendEntries. So if
     * one of them needs a snapshot, the leader waits for its reply to the first chunk.
     */
    private void examineMajority() {
        List<ScriptedRaftPeer> followers = peers.stream()
                .sorted(Comparator.comparing(peer -> -peer.state().log().lastIndex()))
                .toList();
        ScriptedRaftPeer slowest = followers.get(followers.size() - 1);
        long snapshotDeadline = simulation.nowMicros() + SNAPSHOT_START_TIMEOUT;
        while (isLeader()
                && slowest.state().log().lastIndex() < judge.compactedIndex()
                && !isSendingSnapshotTo(slowest)
                && simulation.nowMicros() < snapshotDeadline) {
            replyToPendingRequests(peers, Set.of("InstallSnapshot"));
            run(5 * MILLI);
        }
        propose(commandBytes);
        long index = judge.state().log().lastIndex();
        long end = simulation.nowMicros() + RECOVERY_TIMEOUT;
        while (isLeader() && server.appliedCommands().size() < index) {
            Violation.unless(
                    simulation.nowMicros() < end,
                    Property.LIVENESS,
                    () -> "n1 must commit and apply entry " + index
                            + ", because a majority of the servers replies to all requests. But it has not applied it "
                            + RECOVERY_TIMEOUT / 1_000 / MILLI + " s after the proposal"
                            + (isSendingSnapshotTo(slowest) ? ", while it sends a snapshot to " + slowest.name() : ""));
            replyToPendingRequests(followers.subList(0, majority() - 1), Set.of());
            replyToPendingRequests(followers.subList(majority() - 1, peers.size()), Set.of("InstallSnapshot"));
            run(2 * MILLI);
        }
    }

    /** 2D 5: the leader must complete its reads even if new ones arrive all the time. */
    private void examineConstantReads() {
        record("Reads arrive all the time, one every " + READ_INTERVAL + " microseconds.");
        ReadJudge.Read first = readJudge.recordArrival();
        server.addRead(first, Optional.empty());
        for (int i = 0; i < CONSTANT_READS && isLeader(); i++) {
            simulation.submit(SERVER, InspectedServer.READ, ByteString.EMPTY, result -> {});
            replyToPendingRequests(peers, Set.of());
            run(READ_INTERVAL);
            server.addRead(readJudge.recordArrival(), Optional.empty());
        }
        simulation.submit(SERVER, InspectedServer.READ, ByteString.EMPTY, result -> {});
        run(MILLI);
        Violation.unless(
                !isLeader() || !readJudge.isPending(first),
                Property.LIVENESS,
                () -> "n1 must return a read index for the first of these reads, because all other servers reply to all"
                        + " requests. But it has not done so " + CONSTANT_READS * READ_INTERVAL / MILLI
                        + " ms after this read arrived");
    }

    private boolean isLeader() {
        return judge.state().role() == Role.LEADER;
    }

    private static boolean isSendingSnapshotTo(ScriptedRaftPeer peer) {
        return peer.requests().stream().anyMatch(request -> request.methodName().equals("InstallSnapshot"));
    }

    /** Some peers reply to all requests of the server, except to those of the methods {@code ignored}. */
    private void replyToPendingRequests(List<ScriptedRaftPeer> replying, Set<String> ignored) {
        for (ScriptedRaftPeer peer : replying) {
            List<Message> requests = peer.requests().stream()
                    .filter(request -> !ignored.contains(request.methodName()))
                    .toList();
            peer.requests().removeAll(requests);
            reply(peer, requests, false);
        }
    }

    private boolean followersAreUpToDate() {
        ServerState leader = judge.state();
        return peers.stream()
                .map(ScriptedRaftPeer::state)
                .allMatch(peer -> peer.log().lastIndex() == leader.log().lastIndex()
                        && peer.log().lastTerm() == leader.log().lastTerm()
                        && peer.commitIndex() == leader.commitIndex());
    }

    private String describeStall() {
        ServerState leader = judge.state();
        StringBuilder facts = new StringBuilder("n1 is the leader of term " + leader.term() + ", and its log "
                + leader.log().describeEnd() + " (committed: " + leader.commitIndex()
                + "). All other servers have replied to its requests for " + RECOVERY_TIMEOUT / 1_000 / MILLI
                + " s, but not all of them are up to date:");
        for (ScriptedRaftPeer peer : peers) {
            facts.append(' ')
                    .append(peer.name())
                    .append("'s log ")
                    .append(peer.state().log().describeEnd())
                    .append(" (committed: ")
                    .append(peer.state().commitIndex())
                    .append(").");
        }
        return facts.toString();
    }

    /**
     * A new leader looks for the last matching entry, sends everything after it, and commits it. So the server applies
     * its whole log, and each command can be compared.
     */
    private void examineLog() {
        ScriptedRaftPeer leader = peers.stream()
                .sorted(Comparator.comparing(
                                (ScriptedRaftPeer peer) -> -peer.state().log().lastTerm())
                        .thenComparing(peer -> -peer.state().log().lastIndex()))
                .filter(this::elect)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the peers cannot elect a leader"));
        if (judge.state().term() > leader.state().term()) {
            observeTerm(leader, judge.state().term());
            elect(leader);
        }
        long matching = leader.state().log().commonPrefix(judge.state().log());
        if (matching < leader.state().log().lastIndex()) {
            appendEntries(leader, matching + 1, 0);
        }
        appendEntries(leader, matching, 0);
        if (profile.hasEntries()) {
            appendNewEntries(leader, 1);
            commit(leader);
            appendEntries(leader, matching, leader.state().log().lastIndex() - matching);
        }
    }

    /** A server must soon close all snapshots when it does not send them any more. */
    private void expectSnapshotsClosed(String reason) {
        if (!runUntil(CLEANUP_TIMEOUT, () -> server.openSnapshots() == 0)) {
            throw new Violation(
                    Property.SIZE_BUDGET,
                    reason + ", but " + CLEANUP_TIMEOUT / MILLI + " ms later n1 still has "
                            + Quantity.of(server.openSnapshots(), "open snapshot"));
        }
    }
}

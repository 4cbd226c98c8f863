// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.InspectedServer.Proposed;
import io.multiraft.grader.spec.InspectedServer.RoleCall;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Compares the server under test, {@code n1}, with {@link RaftSpecification}. Before the server handles a message, the
 * judge computes the permitted replies and the next state. (If several next states are permitted, the reply shows which
 * one the server has chosen.) After each event it compares the server's status, its messages, and what it has told its
 * service.
 *
 * <p>The specification leaves some things open: when exactly a timer fires, when a leader sends entries, when it
 * commits them. In these cases, the judge accepts what the server does, within the limits that the handout sets.
 * Comments such as "1B 5" refer to the rules in the handouts, here to rule 5 of step 1B.
 *
 * <p>Justification: longer than 600 lines, because all checks share what the judge knows about the server.
 */
final class RaftJudge implements Observer {
    /** One millisecond. All times are in microseconds. */
    private static final long MILLI = 1_000;

    /** Heartbeats and elections may be late by this much. */
    private static final long TOLERANCE = 25 * MILLI;

    /** Timers may seem to fire this much too early, because the judge sees a reset only when the disk has synced. */
    private static final long SYNC_TIME = 2 * MILLI;

    /** A leader may abandon a snapshot transfer if the follower has not replied to a chunk for this long. */
    private static final long CHUNK_TIMEOUT = 1_000 * MILLI;

    /** A server may write this many bytes in addition to twice the size of its new entries. */
    private static final long WRITE_ALLOWANCE = 4_000;

    /**
     * A chunk that the server has sent.
     *
     * @param nextOffset the offset that the follower asked for in its last reply
     */
    private record SentChunk(InstallSnapshotRequest request, long sentAt, long nextOffset) {
        boolean isOfSameSnapshot(InstallSnapshotRequest other) {
            return request.getTerm() == other.getTerm()
                    && request.getLastIncludedIndex() == other.getLastIncludedIndex();
        }
    }

    private final Simulation simulation;
    private final Supplier<InspectedServer> server;
    private final List<String> peers;
    private final RaftOptions options;
    private final long electionTimeoutMin;
    private final long electionTimeoutMax;
    private final long heartbeatInterval;

    /** How long a server may take to apply entries that it may commit. A leader may wait for a heartbeat first. */
    private final long applyDelay;

    /** A leader that has no replies from a majority for this time may step down. */
    private final long quorumTimeout;

    private final boolean checksWrites;

    private SimNode node;
    private ServerState state = ServerState.INITIAL;

    /** For each request that the server has not answered yet, the function that will check its reply. */
    private final Map<Message, Consumer<Message>> replyChecks = new HashMap<>();

    /** The unanswered request whose reply will show which of several permitted states is next; null if none. */
    private Message undecided;

    private final Set<Message> repliedTo = new HashSet<>();

    private long earliestElection;
    private long latestElection;

    private final Set<Long> termsAsCandidate = new HashSet<>();
    private final Set<Long> termsAsLeader = new HashSet<>();

    /** Terms in which the server has appended a no-op. */
    private final Set<Long> termsWithNoOp = new HashSet<>();

    private final Set<String> votes = new HashSet<>();
    private long electionStartedAt;

    /** When the server had received the votes of a majority. */
    private long electedAt = Long.MAX_VALUE;

    private final Map<String, Long> matchIndex = new HashMap<>();

    /** When each follower has last acknowledged entries or a snapshot. */
    private final Map<String, Long> lastMatchAt = new HashMap<>();

    /**
     * The matchIndex of each follower just before its time in {@link #lastMatchAt}. If several replies arrive at the
     * same time, the server may send a request before it has handled all of them.
     */
    private final Map<String, Long> matchIndexBefore = new HashMap<>();

    /** The latest chunk that the server has sent to each follower. */
    private final Map<String, SentChunk> lastChunks = new HashMap<>();

    private final Map<String, Long> lastReplyAt = new HashMap<>();
    private final Map<String, Long> lastRequestAt = new HashMap<>();

    /** The commitIndex that the server itself has last reported. {@link #state} contains the highest permitted one. */
    private long reportedCommitIndex;

    /** How many of the applied commands have been checked. */
    private long checkedCommands;

    /** The server must apply all entries up to this index within {@link #applyDelay} after {@link #dueSince}. */
    private long dueIndex;

    private long dueSince;

    /** True from a crash until the server has started again and was checked. */
    private boolean isRestarting;

    private long termAtBoot;

    /** The latest chunk of the snapshot of which the server has received only a part. */
    private Optional<InstallSnapshotRequest> partialSnapshot = Optional.empty();

    /** How many records of this snapshot the server has. */
    private long partialRecords;

    /** True between a restart and the next chunk, because the server may have forgotten the partial snapshot. */
    private boolean partialMayBeLost;

    private long installedIndex;

    /** The {@link #compactedIndex()} after the previous event. */
    private long previousCompactedIndex;

    /** The committed entries that are covered by the snapshot of the next incoming chunk. */
    private LogModel committedLog = LogModel.EMPTY;

    /** The log when the number of written bytes was last checked. */
    private LogModel savedLog = LogModel.EMPTY;

    /**
     * Creates a judge.
     *
     * @param server returns the server, which is a new object after each boot
     * @param peers the addresses of the other members
     * @param checksWrites whether to check that an append writes only the new entries
     */
    RaftJudge(
            Simulation simulation,
            Supplier<InspectedServer> server,
            List<String> peers,
            RaftOptions options,
            boolean checksWrites) {
        this.checksWrites = checksWrites;
        this.simulation = simulation;
        this.server = server;
        this.peers = peers;
        this.options = options;
        this.electionTimeoutMin = options.electionTimeoutMin().toNanos() / 1_000;
        this.electionTimeoutMax = options.electionTimeoutMax().toNanos() / 1_000;
        this.heartbeatInterval = options.heartbeatInterval().toNanos() / 1_000;
        this.applyDelay = Math.max(200 * MILLI, 4 * heartbeatInterval);
        this.quorumTimeout = 2 * heartbeatInterval;
    }

    // ---- for the test -----------------------------------------------------------------------------------------------

    /** What the specification knows about the server. */
    ServerState state() {
        return state;
    }

    /** Whether the server has replied to {@code request}. */
    boolean hasReplied(Message request) {
        return repliedTo.contains(request);
    }

    /** Offset of the next chunk of the snapshot that the server is receiving. */
    long nextOffset() {
        return partialRecords;
    }

    /** Index of the last entry that the server has removed from the beginning of its log; 0 if there is none. */
    long compactedIndex() {
        return server.get().status().map(status -> status.firstIndex() - 1).orElse(0L);
    }

    private void resetElectionTimer() {
        earliestElection = simulation.nowMicros() + electionTimeoutMin - SYNC_TIME;
        latestElection = simulation.nowMicros() + electionTimeoutMax + TOLERANCE;
    }

    // ==== Boot and crash =============================================================================================

    @Override
    public void onBoot(SimNode booted) {
        node = booted;
        resetElectionTimer();
        termAtBoot = state.term();
    }

    @Override
    public void onCrash(SimNode crashed) {
        isRestarting = true;
        undecided = null;
        replyChecks.clear();
        state = state.as(Role.FOLLOWER, Optional.empty());
        votes.clear();
        electedAt = Long.MAX_VALUE;
        reportedCommitIndex = 0;
        checkedCommands = 0;
        dueIndex = 0;
        partialMayBeLost = true;
    }

    /** Called when the server has started, and its state machine knows what it had applied before the crash. */
    void afterBoot() {
        state = state.withCommitIndex(server.get().appliedCommands().size());
        observe();
        isRestarting = false;
    }

    // ==== After each event ===========================================================================================

    @Override
    public void afterDurabilityBarrier(SimNode released) {
        if (!isRestarting) {
            observe();
        }
    }

    /** Compares the server's status with the specification. */
    void observe() {
        Optional<RaftStatus> current = server.get().status();
        if (undecided != null || current.isEmpty()) {
            return;
        }
        RaftStatus status = current.get();
        followRoleChanges(status);
        checkTermAndRole(status);
        checkRoleListener(status);
        checkLeader(status);
        server.get().takeProposals().forEach(this::checkProposal);
        checkLog(status);
        checkWrites();
        checkCommitIndex(status);
        checkApplied(status);
        checkTimers();
    }

    /** Tracks the role changes whose timing is up to the server: starting an election, winning it, stepping down. */
    private void followRoleChanges(RaftStatus status) {
        if (state.role() != Role.LEADER && status.term() == state.term() + 1 && status.role() != Role.FOLLOWER) {
            Violation.unless(
                    simulation.nowMicros() >= earliestElection,
                    Property.PROTOCOL,
                    () -> "n1 starts an election in term " + status.term() + " only "
                            + (simulation.nowMicros() - earliestElection + electionTimeoutMin - SYNC_TIME) / MILLI
                            + " ms after it had to reset its election timer. The minimum timeout is "
                            + electionTimeoutMin / MILLI + " ms");
            state = RaftSpecification.startElection(state, status.term(), "n1");
            termsAsCandidate.add(status.term());
            votes.clear();
            countVote("n1");
            electionStartedAt = simulation.nowMicros();
            resetElectionTimer();
        }
        if (state.role() == Role.CANDIDATE && status.role() == Role.LEADER && status.term() == state.term()) {
            Violation.unless(
                    votes.size() >= majority(),
                    Property.ELECTION_SAFETY,
                    () -> "n1 becomes the leader of term " + state.term() + " with " + votes.size() + " of "
                            + (peers.size() + 1) + " votes. It needs " + majority());
            state = state.as(Role.LEADER, Optional.of("n1"));
            termsAsLeader.add(state.term());
            matchIndex.clear();
            lastMatchAt.clear();
            for (String peer : peers) {
                matchIndex.put(peer, 0L);
                lastReplyAt.put(peer, simulation.nowMicros());
                lastRequestAt.put(peer, simulation.nowMicros() - heartbeatInterval);
            }
        }
        if (state.role() == Role.LEADER
                && status.role() == Role.FOLLOWER
                && status.term() == state.term()
                && hasLostMajorityAt(simulation.nowMicros())) {
            stepDown();
            state = state.as(Role.FOLLOWER, status.leader().map(Object::toString));
            resetElectionTimer();
        }
    }

    private int majority() {
        return RaftSpecification.majority(peers.size() + 1);
    }

    private void countVote(String voter) {
        votes.add(voter);
        if (votes.size() == majority()) {
            electedAt = simulation.nowMicros();
        }
    }

    /** Whether the server is the leader, and only a message may change this during the next {@code micros}. */
    boolean mustRemainLeaderFor(long micros) {
        return state.role() == Role.LEADER && !hasLostMajorityAt(simulation.nowMicros() + micros);
    }

    private boolean hasLostMajorityAt(long micros) {
        long recent = lastReplyAt.values().stream()
                .filter(at -> at > micros - quorumTimeout)
                .count();
        return 1 + recent < majority();
    }

    /** A leader that steps down commits nothing any more until a new leader tells it to. */
    private void stepDown() {
        if (state.role() == Role.LEADER) {
            state = state.withCommitIndex(
                    Math.max(reportedCommitIndex, server.get().appliedCommands().size()));
            dueIndex = 0;
        }
    }

    private void checkTermAndRole(RaftStatus status) {
        Violation.unless(
                state.role() != Role.LEADER || status.role() == Role.FOLLOWER || status.term() <= state.term(),
                Property.PROTOCOL,
                () -> "n1, the leader of term " + state.term() + ", starts an election in term " + status.term()
                        + ". Only followers and candidates start elections");
        Violation.unless(
                status.term() == state.term(),
                isRestarting ? Property.DURABILITY : Property.PROTOCOL,
                () -> "n1 must be in term " + state.term() + ", but is in term " + status.term());
        Violation.unless(
                status.role() == state.role(),
                Property.PROTOCOL,
                () -> "n1 must be " + name(state.role()) + " in term " + state.term() + ", but is "
                        + name(status.role()));
        Violation.unless(
                state.role() != Role.CANDIDATE
                        || votes.size() < majority()
                        || simulation.nowMicros() < electedAt + TOLERANCE,
                Property.PROTOCOL,
                () -> "n1 has " + votes.size() + " of " + (peers.size() + 1) + " votes for term " + state.term()
                        + ", but does not become the leader");
    }

    private static String name(Role role) {
        return switch (role) {
            case FOLLOWER -> "a follower";
            case CANDIDATE -> "a candidate";
            case LEADER -> "the leader";
        };
    }

    private void checkRoleListener(RaftStatus status) {
        List<RoleCall> calls = server.get().roleCalls();
        if (calls.isEmpty()) {
            Violation.unless(
                    status.role() == Role.FOLLOWER && status.term() == termAtBoot,
                    Property.PROTOCOL,
                    () -> "n1 is " + name(status.role()) + " in term " + status.term()
                            + ", but has not called RoleListener.onRoleChange since its start");
            return;
        }
        RoleCall last = calls.get(calls.size() - 1);
        Violation.unless(
                last.term() == status.term() && last.role() == status.role(),
                Property.PROTOCOL,
                () -> "n1 is " + name(status.role()) + " in term " + status.term()
                        + ", but in its last call of RoleListener.onRoleChange it was " + name(last.role())
                        + " in term " + last.term());
        Violation.unless(
                last.status().term() == last.term() && last.status().role() == last.role(),
                Property.PROTOCOL,
                () -> "n1 calls RoleListener.onRoleChange with term " + last.term() + " and role " + last.role()
                        + ", but during this call Raft.status returns term "
                        + last.status().term() + " and role " + last.status().role());
    }

    private void checkLeader(RaftStatus status) {
        Optional<String> leader = status.leader().map(Object::toString);
        Violation.unless(
                leader.equals(state.leader()),
                Property.PROTOCOL,
                () -> "n1 is in term " + state.term() + ", and " + describeLeader(state.leader())
                        + ". But Raft.status says that " + describeLeader(leader));
    }

    private static String describeLeader(Optional<String> leader) {
        return leader.map(address -> address + " is the leader").orElse("the leader is unknown");
    }

    // ---- proposals and the log --------------------------------------------------------------------------------------

    private void checkProposal(Proposed proposed) {
        int size = proposed.command().size();
        if (proposed.result() instanceof Proposal.Accepted accepted) {
            Violation.unless(
                    state.role() == Role.LEADER,
                    Property.PROTOCOL,
                    () -> "n1 accepts a command, but is " + name(state.role()) + " in term " + state.term());
            Violation.unless(
                    size <= options.maxCommandBytes(),
                    Property.SIZE_BUDGET,
                    () -> "n1 accepts a command of " + size + " bytes, but maxCommandBytes is "
                            + options.maxCommandBytes());
            if (accepted.index() == state.log().lastIndex() + 2) {
                appendNoOp();
            }
            Violation.unless(
                    accepted.index() == state.log().lastIndex() + 1 && accepted.term() == state.term(),
                    Property.PROTOCOL,
                    () -> "n1 accepts a command as entry " + accepted.index() + "@" + accepted.term() + ", but the next"
                            + " entry of its log is " + (state.log().lastIndex() + 1) + "@" + state.term());
            appendToLeadersLog(proposed.command());
        } else if (proposed.result() instanceof Proposal.NotLeader notLeader) {
            Optional<String> hint = notLeader.leaderHint().map(Object::toString);
            Violation.unless(
                    state.role() != Role.LEADER,
                    Property.PROTOCOL,
                    () -> "n1 is the leader of term " + state.term() + ", but replies NotLeader to a command");
            Violation.unless(
                    hint.equals(state.leader()),
                    Property.PROTOCOL,
                    () -> "n1 is in term " + state.term() + ", and " + describeLeader(state.leader())
                            + ". But its NotLeader says that " + describeLeader(hint));
        } else {
            Violation.unless(
                    size > options.maxCommandBytes(),
                    Property.PROTOCOL,
                    () -> "n1 replies TooLarge to a command of " + size + " bytes, but maxCommandBytes is "
                            + options.maxCommandBytes());
        }
    }

    /** A leader needs at most one no-op in its term, see 2D 1. */
    private void appendNoOp() {
        Violation.unless(
                termsWithNoOp.add(state.term()),
                Property.SIZE_BUDGET,
                () -> "n1, the leader of term " + state.term() + ", reports a log index that is 1 too high for the"
                        + " proposed commands and one no-op. Only one no-op is permitted in each term");
        appendToLeadersLog(ByteString.EMPTY);
    }

    private void appendToLeadersLog(ByteString command) {
        state = state.withLog(state.log()
                .plus(List.of(LogEntry.newBuilder()
                        .setTerm(state.term())
                        .setCommand(command)
                        .build())));
    }

    private void checkLog(RaftStatus status) {
        if (state.role() == Role.LEADER && status.lastIndex() == state.log().lastIndex() + 1) {
            appendNoOp();
        }
        Violation.unless(
                status.lastIndex() == state.log().lastIndex(),
                isRestarting ? Property.DURABILITY : Property.LOG_MATCHING,
                () -> "n1's log must end at index " + state.log().lastIndex()
                        + ", but Raft.status says that it ends at index " + status.lastIndex());
        long removable = Math.max(server.get().mayBeCompactedUpTo(), installedIndex);
        Violation.unless(
                isRestarting || status.firstIndex() <= Math.max(removable, previousCompactedIndex) + 1,
                Property.PROTOCOL,
                () -> "n1 may compact its log up to index " + removable + ", but its first entry has index "
                        + status.firstIndex() + ". Only Raft.compact, and a snapshot that includes more than the"
                        + " committed entries, may remove entries from the start of the log");
        long mustBeRemoved = server.get().mustBeCompactedUpTo();
        Violation.unless(
                status.firstIndex() > mustBeRemoved,
                Property.SIZE_BUDGET,
                () -> "n1 was not the leader when its service asked it to compact its log up to and including index "
                        + mustBeRemoved + ". So it must remove these entries at once, but its first entry has index "
                        + status.firstIndex());
        previousCompactedIndex = status.firstIndex() - 1;
    }

    /** An append must write the new entries, and not the whole log. */
    private void checkWrites() {
        long written = server.get().takeBytesWritten();
        if (checksWrites && written > WRITE_ALLOWANCE) {
            long known = state.log().commonPrefix(savedLog);
            long appended = state.log().entries().stream()
                    .skip(known)
                    .mapToLong(LogEntry::getSerializedSize)
                    .sum();
            Violation.unless(
                    written <= 2 * appended + WRITE_ALLOWANCE,
                    Property.SIZE_BUDGET,
                    () -> "n1 has appended " + Quantity.of(state.log().lastIndex() - known, "entry") + " with "
                            + appended + " bytes to its log, but has written " + written + " bytes to its storage");
        }
        savedLog = state.log();
    }

    // ---- committed entries ------------------------------------------------------------------------------------------

    private void checkCommitIndex(RaftStatus status) {
        boolean leads = state.role() == Role.LEADER;
        if (leads) {
            state = state.withCommitIndex(RaftSpecification.committable(state, matchIndex.values()));
        }
        Violation.unless(
                status.commitIndex() >= reportedCommitIndex,
                Property.MONOTONICITY,
                () -> "n1's commitIndex must not decrease, but goes back from " + reportedCommitIndex + " to "
                        + status.commitIndex());
        Violation.unless(
                status.commitIndex() <= state.commitIndex(),
                leads ? Property.LEADER_COMPLETENESS : Property.STATE_MACHINE_SAFETY,
                () -> "n1's commitIndex must be at most " + state.commitIndex() + ", but is " + status.commitIndex());
        reportedCommitIndex = status.commitIndex();
    }

    private void checkApplied(RaftStatus status) {
        Optional<String> mistake = server.get().mistake();
        Violation.unless(mistake.isEmpty(), Property.STATE_MACHINE_SAFETY, mistake::orElseThrow);
        List<ByteString> applied = server.get().appliedCommands();
        Violation.unless(
                applied.size() <= state.commitIndex(),
                Property.STATE_MACHINE_SAFETY,
                () -> "n1 has applied the entry at index " + applied.size()
                        + ", but it can only know that the entries up to index " + state.commitIndex()
                        + " are committed");
        for (; checkedCommands < applied.size(); checkedCommands++) {
            long index = checkedCommands + 1;
            Violation.unless(
                    applied.get((int) checkedCommands)
                            .equals(state.log().get(index).getCommand()),
                    Property.STATE_MACHINE_SAFETY,
                    () -> "n1 has applied a wrong command at index " + index);
        }
        Violation.unless(
                status.lastApplied() == applied.size(),
                Property.PROTOCOL,
                () -> "n1's state machine has applied all entries up to index " + applied.size()
                        + ", but lastApplied is " + status.lastApplied());
        checkApplyDelay(applied.size());
    }

    private void checkApplyDelay(long applied) {
        if (applied >= dueIndex) {
            dueIndex = state.commitIndex();
            dueSince = simulation.nowMicros();
        }
        Violation.unless(
                applied >= dueIndex || simulation.nowMicros() - dueSince <= applyDelay,
                Property.PROTOCOL,
                () -> "n1 must apply the committed entries up to index " + dueIndex + " within " + applyDelay / MILLI
                        + " ms after it could commit them, but has applied only those up to index " + applied);
    }

    // ---- timers -----------------------------------------------------------------------------------------------------

    private void checkTimers() {
        long now = simulation.nowMicros();
        if (state.role() == Role.CANDIDATE && now > electionStartedAt + TOLERANCE) {
            peers.forEach(peer -> Violation.unless(
                    lastRequestAt.getOrDefault(peer, -1L) >= electionStartedAt,
                    Property.PROTOCOL,
                    () -> "n1, a candidate of term " + state.term()
                            + ", must send RequestVote to all other servers, but has sent none to " + peer));
        }
        if (state.role() != Role.LEADER) {
            Violation.unless(
                    now <= latestElection,
                    Property.LIVENESS,
                    () -> "n1 must start an election, because the last event that may reset its election timer was "
                            + (now - latestElection + electionTimeoutMax + TOLERANCE) / MILLI
                            + " ms ago, and the maximum timeout is " + electionTimeoutMax / MILLI + " ms");
            return;
        }
        for (String peer : peers) {
            Violation.unless(
                    now - lastRequestAt.get(peer) <= heartbeatInterval + TOLERANCE,
                    Property.LIVENESS,
                    () -> "n1, the leader of term " + state.term() + ", must send " + peer + " a heartbeat every "
                            + heartbeatInterval / MILLI
                            + " ms, and immediately after its election. But the next one is overdue");
        }
    }

    // ==== Requests and replies that the server receives ==============================================================

    @Override
    public void onDeliver(Message message) {
        observe();
        if (message.isReply()) {
            if (!node.ignores(message, simulation.nowMicros())) {
                receiveReply(message);
            }
            return;
        }
        switch (message.methodName()) {
            case "RequestVote" -> receiveVoteRequest(message, message.parse(RequestVoteRequest.parser()));
            case "AppendEntries" -> receiveAppendEntries(message, message.parse(AppendEntriesRequest.parser()));
            default -> receiveChunk(message, message.parse(InstallSnapshotRequest.parser()));
        }
    }

    private void adoptTerm(long term) {
        if (term > state.term()) {
            if (state.role() == Role.LEADER) {
                resetElectionTimer();
            }
            stepDown();
            state = RaftSpecification.adoptTerm(state, term);
        }
    }

    private void receiveVoteRequest(Message message, RequestVoteRequest request) {
        adoptTerm(request.getTerm());
        ServerState before = state;
        boolean granted = RaftSpecification.grantsVote(state, request);
        boolean repeated =
                request.getTerm() == state.term() && state.votedFor().equals(Optional.of(request.getCandidate()));
        if (repeated) { // the server may grant the vote again and reset its timer
            latestElection = simulation.nowMicros() + electionTimeoutMax + TOLERANCE;
        } else if (granted) {
            state = state.withVote(request.getCandidate());
            resetElectionTimer();
        }
        replyChecks.put(message, reply -> {
            RequestVoteReply actual = reply.parse(RequestVoteReply.parser());
            checkReplyTerm(message, actual.getTerm(), before.term());
            Violation.unless(
                    repeated || actual.getVoteGranted() == granted,
                    propertyOfWrongVote(before, request),
                    () -> explainVote(before, request, granted));
        });
    }

    private static Property propertyOfWrongVote(ServerState before, RequestVoteRequest request) {
        boolean hasVotedInTerm =
                request.getTerm() == before.term() && before.votedFor().isPresent();
        return hasVotedInTerm
                ? Property.VOTE_ONCE
                : request.getTerm() == before.term()
                                && !RaftSpecification.isUpToDate(
                                        request.getLastLogIndex(), request.getLastLogTerm(), before.log())
                        ? Property.LEADER_COMPLETENESS
                        : Property.PROTOCOL;
    }

    private static String explainVote(ServerState before, RequestVoteRequest request, boolean granted) {
        String candidate = request.getCandidate();
        if (granted) {
            return "n1 must vote for " + candidate + ", but rejects the request. It has not voted in term "
                    + before.term() + ", and its log " + before.log().describeEnd();
        }
        String reason = request.getTerm() < before.term()
                ? "it is in term " + before.term()
                : before.votedFor().isPresent()
                        ? "it has already voted for " + before.votedFor().get()
                        : "its own log " + before.log().describeEnd() + " and is more up-to-date";
        return "n1 must not vote for " + candidate + " in term " + request.getTerm() + ", because " + reason
                + ". But it grants the vote";
    }

    private void checkReplyTerm(Message request, long actual, long expected) {
        Violation.unless(
                actual == expected,
                actual < expected ? Property.MONOTONICITY : Property.PROTOCOL,
                () -> "n1 is in term " + expected + ", but its reply to the " + request.methodName() + " contains term "
                        + actual);
    }

    private void receiveAppendEntries(Message message, AppendEntriesRequest request) {
        if (request.getTerm() >= state.term()) {
            adoptTerm(request.getTerm());
            resetElectionTimer();
        }
        ServerState before = state;
        RaftSpecification.Transition<AppendEntriesReply> expected = RaftSpecification.appendEntries(state, request);
        boolean compacted = request.getTerm() == state.term() && request.getPrevLogIndex() < compactedIndex();
        if (compacted) {
            undecided = message;
        } else {
            state = expected.next();
        }
        replyChecks.put(message, reply -> {
            AppendEntriesReply actual = reply.parse(AppendEntriesReply.parser());
            if (compacted) {
                state = actual.getSuccess()
                        ? expected.next()
                        : RaftSpecification.followLeader(before, request.getTerm(), request.getLeader());
            }
            checkReplyTerm(message, actual.getTerm(), before.term());
            Violation.unless(
                    compacted || actual.getSuccess() == expected.reply().getSuccess(),
                    isRestarting ? Property.DURABILITY : Property.PROTOCOL,
                    () -> explainAppend(before, request, expected.reply().getSuccess()));
            if (!actual.getSuccess() && request.getTerm() == before.term()) {
                checkHint(before.log(), compactedIndex(), request.getPrevLogIndex(), actual);
            }
        });
    }

    private static String explainAppend(ServerState before, AppendEntriesRequest request, boolean success) {
        long prev = request.getPrevLogIndex();
        if (request.getTerm() < before.term()) {
            return "n1 is in term " + before.term() + " and must reject a request of term " + request.getTerm()
                    + ", but accepts it";
        }
        String termDetails = prev == 0
                ? ""
                : " and prev_log_term is " + request.getPrevLogTerm()
                        + (prev > before.log().lastIndex()
                                ? ". n1's log ends at index " + before.log().lastIndex()
                                : ". n1's entry at this index has term "
                                        + before.log().term(prev));
        return "prev_log_index is " + prev + termDetails + ". So n1 must " + (success ? "accept" : "reject")
                + " the request, but does not";
    }

    /**
     * 1B 5: the conflict hint is optional, and so is its conflict_term. If the first entry of the conflicting term has
     * been compacted, conflict_index may be higher than the index of that entry.
     */
    private static void checkHint(LogModel log, long compactedIndex, long prevLogIndex, AppendEntriesReply reply) {
        if ((reply.getConflictTerm() == 0 && reply.getConflictIndex() == 0) || prevLogIndex < compactedIndex) {
            return;
        }
        RaftSpecification.Hint hint = RaftSpecification.hint(log, prevLogIndex);
        long term = hint.conflictTerm();
        long first = hint.conflictIndex();
        Violation.unless(
                (reply.getConflictTerm() == 0 || reply.getConflictTerm() == term)
                        && reply.getConflictIndex() >= first
                        && reply.getConflictIndex() <= Math.max(first, compactedIndex + 1),
                Property.PROTOCOL,
                () -> (prevLogIndex > log.lastIndex()
                                ? "n1's log ends at index " + log.lastIndex() + ", before prev_log_index "
                                        + prevLogIndex
                                : "n1's entry at prev_log_index " + prevLogIndex + " has term " + term
                                        + ", and the first entry of this term has index " + first)
                        + ". So a hint must be conflict_term " + term + " and conflict_index " + first
                        + ", but it is conflict_term " + reply.getConflictTerm() + " and conflict_index "
                        + reply.getConflictIndex());
    }

    // ---- snapshots --------------------------------------------------------------------------------------------------

    private void receiveChunk(Message message, InstallSnapshotRequest chunk) {
        if (chunk.getTerm() < state.term()) {
            long term = state.term();
            replyChecks.put(message, reply -> {
                InstallSnapshotReply actual = reply.parse(InstallSnapshotReply.parser());
                checkReplyTerm(message, actual.getTerm(), term);
                Violation.unless(
                        !actual.getDone(),
                        Property.PROTOCOL,
                        () -> "n1 is in term " + term + " and must reject a chunk of term " + chunk.getTerm()
                                + ", but replies done");
            });
            return;
        }
        adoptTerm(chunk.getTerm());
        state = RaftSpecification.followLeader(state, chunk.getTerm(), chunk.getLeader());
        resetElectionTimer();
        long index = chunk.getLastIncludedIndex();
        if (index
                <= Math.max(reportedCommitIndex, server.get().appliedCommands().size())) {
            replyChecks.put(
                    message,
                    reply -> Violation.unless(
                            reply.parse(InstallSnapshotReply.parser()).getDone(),
                            Property.PROTOCOL,
                            () -> "n1 has already committed all entries up to index " + index
                                    + ", so its reply to the chunk must be done"));
            return;
        }
        undecided = message;
        replyChecks.put(message, reply -> checkChunkReply(chunk, reply.parse(InstallSnapshotReply.parser())));
    }

    /** Tells the judge which committed entries are covered by the snapshot of the next incoming chunk. */
    void learnCommittedLog(LogModel log) {
        committedLog = log;
    }

    private static String alternatives(Set<Long> values) {
        return values.stream().sorted().map(String::valueOf).collect(Collectors.joining(" or "));
    }

    private void checkChunkReply(InstallSnapshotRequest chunk, InstallSnapshotReply reply) {
        Set<Long> received = receivedBefore(chunk);
        Set<Long> permitted = new HashSet<>();
        boolean mayBeDone = false;
        for (long before : received) {
            if (chunk.getOffset() == before || chunk.getOffset() == 0) {
                mayBeDone |= chunk.getDone();
                permitted.add(chunk.getOffset() + chunk.getRecordsCount());
            }
            if (chunk.getOffset() != before) {
                permitted.add(before);
                permitted.add(0L);
            }
        }
        boolean mustBeDone = chunk.getDone() && received.equals(Set.of(chunk.getOffset()));
        boolean isDonePermitted = mayBeDone;
        Violation.unless(
                reply.getDone() ? isDonePermitted : !mustBeDone && permitted.contains(reply.getNextOffset()),
                Property.PROTOCOL,
                () -> "n1 had received " + (received.size() > 1 ? "0 or " : "")
                        + Quantity.of(Collections.max(received), "record") + " of this snapshot, so its reply must be "
                        + (isDonePermitted ? "done" : "")
                        + (isDonePermitted && !mustBeDone ? " or " : "")
                        + (mustBeDone ? "" : "next_offset " + alternatives(permitted)) + ", but is "
                        + (reply.getDone() ? "done" : "next_offset " + reply.getNextOffset()));
        if (reply.getDone()) {
            installedIndex = chunk.getLastIncludedIndex();
            state = RaftSpecification.installSnapshot(state, chunk, committedLog.prefix(installedIndex));
            checkedCommands = 0;
            partialSnapshot = Optional.empty();
            partialRecords = 0;
        } else {
            partialSnapshot = Optional.of(chunk);
            partialRecords = reply.getNextOffset();
        }
    }

    /**
     * How many records of the chunk's snapshot the server may have; several numbers if the specification permits more
     * than one.
     */
    private Set<Long> receivedBefore(InstallSnapshotRequest chunk) {
        Optional<InstallSnapshotRequest> same =
                partialSnapshot.filter(partial -> partial.getLastIncludedIndex() == chunk.getLastIncludedIndex());
        boolean certain =
                !partialMayBeLost && same.map(InstallSnapshotRequest::getTerm).equals(Optional.of(chunk.getTerm()));
        partialMayBeLost = false;
        if (same.isEmpty()) {
            return Set.of(0L);
        }
        return certain || partialRecords == 0 ? Set.of(partialRecords) : Set.of(partialRecords, 0L);
    }

    // ---- replies to the server --------------------------------------------------------------------------------------

    private void receiveReply(Message message) {
        String sender = message.from().text();
        switch (message.methodName()) {
            case "RequestVote" -> {
                RequestVoteReply reply = message.parse(RequestVoteReply.parser());
                long term = message.request().parse(RequestVoteRequest.parser()).getTerm();
                adoptTerm(reply.getTerm());
                if (reply.getVoteGranted() && term == state.term() && state.role() == Role.CANDIDATE) {
                    countVote(sender);
                }
            }
            case "AppendEntries" -> {
                AppendEntriesReply reply = message.parse(AppendEntriesReply.parser());
                AppendEntriesRequest request = message.request().parse(AppendEntriesRequest.parser());
                adoptTerm(reply.getTerm());
                if (request.getTerm() == state.term() && state.role() == Role.LEADER) {
                    lastReplyAt.put(sender, simulation.nowMicros());
                    if (reply.getSuccess()) {
                        recordMatch(sender, request.getPrevLogIndex() + request.getEntriesCount());
                    }
                }
            }
            default -> {
                InstallSnapshotReply reply = message.parse(InstallSnapshotReply.parser());
                InstallSnapshotRequest chunk = message.request().parse(InstallSnapshotRequest.parser());
                adoptTerm(reply.getTerm());
                if (chunk.getTerm() == state.term() && state.role() == Role.LEADER) {
                    lastReplyAt.put(sender, simulation.nowMicros());
                    lastChunks.computeIfPresent(
                            sender,
                            (follower, last) -> last.isOfSameSnapshot(chunk)
                                    ? new SentChunk(last.request(), last.sentAt(), reply.getNextOffset())
                                    : last);
                    if (reply.getDone()) {
                        recordMatch(sender, chunk.getLastIncludedIndex());
                    }
                }
            }
        }
    }

    private void recordMatch(String follower, long index) {
        if (lastMatchAt.getOrDefault(follower, -1L) < simulation.nowMicros()) {
            lastMatchAt.put(follower, simulation.nowMicros());
            matchIndexBefore.put(follower, matchIndex.get(follower));
        }
        matchIndex.merge(follower, index, Math::max);
    }

    // ==== Requests and replies that the server sends =================================================================

    @Override
    public void onSend(Message message) {
        if (message.isReply()) {
            Consumer<Message> check = replyChecks.remove(message.request());
            if (message.request() == undecided) {
                undecided = null;
            }
            if (check != null) {
                check.accept(message);
            }
            repliedTo.add(message.request());
            return;
        }
        observe();
        lastRequestAt.put(message.to().text(), simulation.nowMicros());
        switch (message.methodName()) {
            case "RequestVote" -> checkSentVoteRequest(message.parse(RequestVoteRequest.parser()));
            case "AppendEntries" ->
                checkSentAppendEntries(message.to().text(), message.parse(AppendEntriesRequest.parser()));
            default -> checkSentChunk(message.to().text(), message.parse(InstallSnapshotRequest.parser()));
        }
    }

    private void checkSentVoteRequest(RequestVoteRequest request) {
        Violation.unless(
                termsAsCandidate.contains(request.getTerm()),
                Property.PROTOCOL,
                () -> "n1 asks for votes in term " + request.getTerm() + ", but is not a candidate of this term");
        if (request.getTerm() == state.term()) {
            Violation.unless(
                    request.getLastLogIndex() == state.log().lastIndex()
                            && request.getLastLogTerm() == state.log().lastTerm()
                            && request.getCandidate().equals("n1"),
                    Property.PROTOCOL,
                    () -> request.getCandidate().equals("n1")
                            ? "n1's log " + state.log().describeEnd() + ", but its RequestVote says "
                                    + request.getLastLogIndex() + "@" + request.getLastLogTerm()
                            : "n1 must name itself as the candidate, but its RequestVote says \""
                                    + request.getCandidate() + "\"");
        }
    }

    private boolean isFromCurrentLeader(long term, String rpc) {
        Violation.unless(
                termsAsLeader.contains(term),
                Property.ELECTION_SAFETY,
                () -> "n1 sends " + rpc + " in term " + term + ", but is not the leader of this term");
        return term == state.term() && state.role() == Role.LEADER;
    }

    private void checkSentAppendEntries(String follower, AppendEntriesRequest request) {
        if (!isFromCurrentLeader(request.getTerm(), "AppendEntries")) {
            return;
        }
        Violation.unless(
                matchIndex.containsKey(follower),
                Property.PROTOCOL,
                () -> "n1 sends an AppendEntries to " + follower + ", which is not one of its followers");
        LogModel log = state.log();
        long prev = request.getPrevLogIndex();
        long last = prev + request.getEntriesCount();
        Violation.unless(
                last <= log.lastIndex()
                        && log.matches(prev, request.getPrevLogTerm())
                        && log.entries().subList((int) prev, (int) last).equals(request.getEntriesList()),
                Property.LOG_MATCHING,
                () -> "n1, the leader of term " + request.getTerm() + ", sends " + follower
                        + " an AppendEntries that differs from its own log: prev_log_index " + prev
                        + ", prev_log_term " + request.getPrevLogTerm() + ", "
                        + Quantity.of(request.getEntriesCount(), "entry") + ". "
                        + (prev < 0 || prev > log.lastIndex() || last > log.lastIndex()
                                ? "Its log " + log.describeEnd()
                                : log.matches(prev, request.getPrevLogTerm())
                                        ? "The request must contain the terms and commands of "
                                                + LogModel.describeEntries(prev + 1, last)
                                        : "prev_log_term must be " + log.term(prev)));
        checkPayload(
                "AppendEntries",
                request.getEntriesList().stream()
                        .map(entry -> entry.getCommand().size())
                        .toList());
        checkNotAlreadyAcknowledged(follower, prev, last);
        Violation.unless(
                request.getLeaderCommit() <= state.commitIndex()
                        && request.getLeader().equals("n1"),
                Property.LEADER_COMPLETENESS,
                () -> request.getLeader().equals("n1")
                        ? "n1 sends leader_commit " + request.getLeaderCommit()
                                + ", but may commit its log only up to index " + state.commitIndex()
                        : "n1 sends an AppendEntries with the leader \"" + request.getLeader()
                                + "\" instead of its own address");
    }

    /** Step 1B, and 1D 8: limits the size of the entries or records in a request, unless there is only one. */
    private void checkPayload(String rpc, List<Integer> sizes) {
        int bytes = sizes.stream().mapToInt(Integer::intValue).sum();
        Violation.unless(
                sizes.size() <= 1 || bytes <= options.maxPayloadBytes(),
                Property.SIZE_BUDGET,
                () -> "n1 sends an " + rpc + " with " + sizes.size() + " items of " + bytes
                        + " bytes in total, but maxPayloadBytes is " + options.maxPayloadBytes());
    }

    /** 1B 15: nextIndex is always higher than matchIndex, even after a stale reply. */
    private void checkNotAlreadyAcknowledged(String follower, long prev, long last) {
        boolean hasJustAcknowledged = lastMatchAt.getOrDefault(follower, -1L) == simulation.nowMicros();
        long acknowledged = hasJustAcknowledged ? matchIndexBefore.get(follower) : matchIndex.get(follower);
        Violation.unless(
                last == prev || prev >= acknowledged,
                Property.RPC_BUDGET,
                () -> "n1 sends " + follower + " " + LogModel.describeEntries(prev + 1, last) + ", but " + follower
                        + " has already acknowledged all entries up to index " + acknowledged);
    }

    private void checkSentChunk(String follower, InstallSnapshotRequest chunk) {
        if (!isFromCurrentLeader(chunk.getTerm(), "InstallSnapshot")) {
            return;
        }
        long index = chunk.getLastIncludedIndex();
        Violation.unless(
                index > 0
                        && index <= server.get().appliedCommands().size()
                        && state.log().matches(index, chunk.getLastIncludedTerm())
                        && chunk.getLeader().equals("n1"),
                Property.PROTOCOL,
                () -> chunk.getLeader().equals("n1")
                        ? "n1 sends a snapshot that ends with " + index + "@" + chunk.getLastIncludedTerm()
                                + ", but it has not applied such an entry"
                        : "n1 sends an InstallSnapshot with the leader \"" + chunk.getLeader()
                                + "\" instead of its own address");
        checkPayload(
                "InstallSnapshot",
                chunk.getRecordsList().stream()
                        .map(record ->
                                record.getKey().size() + record.getValue().size())
                        .toList());
        checkOffset(follower, chunk);
        List<SnapshotRecord> records =
                CommandList.ofLog(state.log().prefix(index)).records();
        long end = chunk.getOffset() + chunk.getRecordsCount();
        Violation.unless(
                end <= records.size()
                        && records.subList((int) chunk.getOffset(), (int) end).equals(chunk.getRecordsList())
                        && chunk.getDone() == (end == records.size()),
                Property.PROTOCOL,
                () -> "n1 sends a chunk that differs from its state after entry " + index + ": offset "
                        + chunk.getOffset() + ", " + Quantity.of(chunk.getRecordsCount(), "record")
                        + (chunk.getDone() ? ", done" : ", not done") + ". "
                        + (end <= records.size() && chunk.getDone() == (end == records.size())
                                ? "The state has other keys or values at these positions"
                                : "The state consists of " + Quantity.of(records.size(), "record")
                                        + ", and a chunk must be done exactly if it ends with the last one"));
    }

    /** 1D 9: a leader resends a lost chunk. It resends earlier chunks only if the follower asks for them. */
    private void checkOffset(String follower, InstallSnapshotRequest chunk) {
        long now = simulation.nowMicros();
        Optional<SentChunk> last = Optional.ofNullable(lastChunks.get(follower))
                .filter(sent -> sent.isOfSameSnapshot(chunk) && now - sent.sentAt() <= CHUNK_TIMEOUT);
        last.ifPresent(sent -> Violation.unless(
                chunk.getOffset() >= Math.min(sent.request().getOffset(), sent.nextOffset()),
                Property.PROTOCOL,
                () -> "n1 sends " + follower + " a chunk with offset " + chunk.getOffset() + ", but " + follower
                        + " has already asked for the chunk with offset " + sent.nextOffset()
                        + ". If a chunk was lost, only this chunk must be sent again"));
        lastChunks.put(
                follower,
                new SentChunk(chunk, now, last.map(SentChunk::nextOffset).orElse(0L)));
    }
}

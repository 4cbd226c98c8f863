// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** One server of a Raft group. It offers the operations that the message handlers and the tasks share. */
final class RaftNodeImpl implements Raft {
    private static final String ELECTION_TIMER = "election";
    private static final String HEARTBEAT_TIMER = "heartbeat";
    private static final String BACKOFF_TIMER = "backoff";
    private static final int MAX_BATCH_ENTRIES = 1000;
    private static final int QUORUM_TIMEOUT_FACTOR = 10;

    private final List<Address> members;
    private final RaftOptions options;
    private final StateMachine stateMachine;
    private final RoleListener roleListener;

    private NodeContext context;
    private RaftState state;
    private SnapshotChunkCollector chunkCollector;
    private long leaderHeartbeatMicros;
    private boolean applying;

    RaftNodeImpl(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        this.members = config.members();
        this.options = config.options();
        this.stateMachine = stateMachine;
        this.roleListener = roleListener;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        state = new RaftState(context.self(), members, new RaftStore(context.storage()), stateMachine.appliedIndex());
        chunkCollector = new SnapshotChunkCollector(context.storage());
        chunkCollector.reset(0);
        services.handle(
                RaftServiceGrpc.getRequestVoteMethod(), request -> new VoteRequestHandler(this, request).handle());
        services.handle(
                RaftServiceGrpc.getAppendEntriesMethod(),
                request -> new AppendEntriesRequestHandler(this, request).handle());
        services.handle(
                RaftServiceGrpc.getInstallSnapshotMethod(),
                request -> new InstallSnapshotRequestHandler(this, request).handle());
        resetElectionTimer();
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(
                state.role(),
                state.term(),
                state.leader(),
                state.commitIndex(),
                state.lastApplied(),
                state.log().snapshotIndex() + 1,
                state.log().lastIndex());
    }

    @Override
    public Proposal propose(ByteString command) {
        if (command.isEmpty()) {
            throw new IllegalArgumentException("a command must not be empty");
        }
        if (state.role() != Role.LEADER) {
            return new Proposal.NotLeader(state.leader());
        }
        if (command.size() > options.maxCommandBytes()) {
            return new Proposal.TooLarge(options.maxCommandBytes());
        }
        Proposal accepted = new Proposal.Accepted(appendEntry(command), state.term());
        broadcastAppendEntriesRequest();
        if (state.remoteMembers().isEmpty()) {
            tryAdvanceCommitIndex();
        }
        return accepted;
    }

    @Override
    public void compact(long index) {
        if (index > state.lastApplied()) {
            throw new IllegalArgumentException("entry " + index + " is not applied yet");
        }
        RaftLog log = state.log();
        if (index > log.snapshotIndex()) {
            log.setSnapshot(index, log.termAt(index));
        }
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        throw new TodoException("2D", "confirm the leadership, and report a read index");
    }

    RaftState state() {
        return state;
    }

    SnapshotChunkCollector chunkCollector() {
        return chunkCollector;
    }

    long nowMicros() {
        return context.nowMicros();
    }

    /** Follows {@code leader}, which is null if it is unknown. */
    void toFollower(long term, Address leader) {
        boolean changed = term != state.term() || state.role() != Role.FOLLOWER;
        if (state.role() == Role.LEADER) {
            context.cancelTimer(HEARTBEAT_TIMER);
            context.cancelTimer(BACKOFF_TIMER);
            resetElectionTimer();
        }
        state.toFollower(term, leader);
        if (changed) {
            notifyRoleListener();
        }
    }

    void toCandidate() {
        state.toCandidate();
        resetElectionTimer();
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(state.term())
                .setCandidate(state.self().text())
                .setLastLogIndex(state.log().lastIndex())
                .setLastLogTerm(state.log().lastTerm())
                .build();
        for (Address member : state.remoteMembers()) {
            context.call(
                    member,
                    RaftServiceGrpc.getRequestVoteMethod(),
                    request,
                    CallOptions.DEFAULT,
                    reply -> new VoteResponseHandler(this, member, request.getTerm(), reply).handle());
        }
        notifyRoleListener();
        if (state.candidateState().isMajorityGranted()) {
            toLeader();
        }
    }

    void toLeader() {
        state.toLeader(nowMicros());
        context.cancelTimer(ELECTION_TIMER);
        appendEntry(ByteString.EMPTY);
        for (FollowerState follower : state.leaderState().followers()) {
            // A probe has no entries, so it serves as the first heartbeat.
            if (!follower.isProbing()) {
                sendHeartbeat(follower);
            }
            sendAppendEntriesRequest(follower);
        }
        scheduleHeartbeat();
        notifyRoleListener();
        if (state.remoteMembers().isEmpty()) {
            tryAdvanceCommitIndex();
        }
    }

    void leaderHeartbeatReceived(long term, Address leader) {
        leaderHeartbeatMicros = nowMicros();
        toFollower(term, leader);
        resetElectionTimer();
    }

    boolean isLeaderAlive() {
        return state.role() == Role.LEADER
                || nowMicros() - leaderHeartbeatMicros < micros(options.electionTimeoutMin());
    }

    boolean isQuorumLost() {
        long silence = nowMicros() - state.leaderState().quorumResponseMicros(state.majority(), nowMicros());
        return silence > QUORUM_TIMEOUT_FACTOR * micros(options.electionTimeoutMin());
    }

    void resetElectionTimer() {
        long timeout =
                context.random().nextLong(micros(options.electionTimeoutMin()), micros(options.electionTimeoutMax()));
        context.setTimer(ELECTION_TIMER, Duration.ofNanos(timeout * 1000), new LeaderElectionTimeoutTask(this));
    }

    void scheduleHeartbeat() {
        context.setTimer(HEARTBEAT_TIMER, options.heartbeatInterval(), new HeartbeatTask(this));
    }

    void scheduleBackoffRound() {
        if (!state.leaderState().backoffTaskScheduled()) {
            state.leaderState().backoffTaskScheduled(true);
            context.setTimer(BACKOFF_TIMER, options.heartbeatInterval(), new LeaderBackoffResetTask(this));
        }
    }

    boolean isBehind(FollowerState follower) {
        return follower.matchIndex() < state.log().lastIndex();
    }

    /** Sends what the follower needs next: a chunk, a probe, entries, or just the commit index. */
    void sendAppendEntriesRequest(FollowerState follower) {
        if (follower.isBackoffSet()) {
            return;
        }
        if (follower.nextIndex() <= state.log().snapshotIndex()) {
            sendSnapshotChunk(follower);
            return;
        }
        long previousIndex = follower.nextIndex() - 1;
        List<LogEntry> entries = follower.isProbing()
                ? List.of()
                : state.log().batchFrom(follower.nextIndex(), MAX_BATCH_ENTRIES, options.maxPayloadBytes());
        send(follower, previousIndex, entries);
        if (isBehind(follower)) {
            follower.setBackoff(previousIndex + entries.size());
            scheduleBackoffRound();
        }
    }

    void sendHeartbeat(FollowerState follower) {
        long previousIndex = follower.nextIndex() - 1;
        send(follower, previousIndex < state.log().snapshotIndex() ? 0 : previousIndex, List.of());
    }

    /** Returns whether the commit index has advanced, in which case the followers have been told. */
    boolean tryAdvanceCommitIndex() {
        long index = state.leaderState()
                .quorumMatchIndex(state.majority(), state.log().lastIndex());
        if (index <= state.commitIndex() || state.log().termAt(index) != state.term()) {
            return false;
        }
        state.commitIndex(index);
        broadcastAppendEntriesRequest();
        applyLogEntries();
        return true;
    }

    void applyLogEntries() {
        if (applying) {
            return;
        }
        applying = true;
        try {
            while (state.lastApplied() < state.commitIndex()) {
                long index = state.lastApplied() + 1;
                state.lastApplied(index);
                stateMachine.apply(index, state.log().entryAt(index).getCommand());
            }
        } finally {
            applying = false;
        }
    }

    void installSnapshot(long index, long term) {
        state.log().setSnapshot(index, term);
        state.commitIndex(index);
        state.lastApplied(index);
        chunkCollector.installInto(stateMachine);
    }

    private long appendEntry(ByteString command) {
        LogEntry entry =
                LogEntry.newBuilder().setTerm(state.term()).setCommand(command).build();
        state.log().append(List.of(entry));
        return state.log().lastIndex();
    }

    private void broadcastAppendEntriesRequest() {
        state.leaderState().followers().forEach(this::sendAppendEntriesRequest);
    }

    private void send(FollowerState follower, long previousIndex, List<LogEntry> entries) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setTerm(state.term())
                .setLeader(state.self().text())
                .setPrevLogIndex(previousIndex)
                .setPrevLogTerm(previousIndex == 0 ? 0 : state.log().termAt(previousIndex))
                .addAllEntries(entries)
                .setLeaderCommit(state.commitIndex())
                .build();
        SentRequest sent = nextRequestTo(follower);
        long lastIndex = previousIndex + entries.size();
        context.call(
                follower.address(),
                RaftServiceGrpc.getAppendEntriesMethod(),
                request,
                CallOptions.DEFAULT.withoutDurabilityBarrier(),
                reply -> {
                    if (reply.getSuccess()) {
                        new AppendEntriesSuccessResponseHandler(this, sent, lastIndex, reply).handle();
                    } else {
                        new AppendEntriesFailureResponseHandler(this, sent, previousIndex, reply).handle();
                    }
                });
    }

    private void sendSnapshotChunk(FollowerState follower) {
        if (follower.transfer() == null) {
            if (applying) {
                // The state machine is in the middle of an entry; the next heartbeat starts the transfer.
                return;
            }
            Snapshot snapshot = stateMachine.snapshot();
            follower.startTransfer(new SnapshotTransfer(snapshot, state.log().termAt(snapshot.lastIncludedIndex())));
        }
        InstallSnapshotRequest request = follower.transfer()
                .readChunk(options.maxPayloadBytes())
                .setTerm(state.term())
                .setLeader(state.self().text())
                .build();
        SentRequest sent = nextRequestTo(follower);
        long index = request.getLastIncludedIndex();
        long offset = request.getOffset();
        context.call(
                follower.address(),
                RaftServiceGrpc.getInstallSnapshotMethod(),
                request,
                CallOptions.DEFAULT,
                reply -> new InstallSnapshotResponseHandler(this, sent, index, offset, reply).handle());
        follower.setBackoff(index);
        scheduleBackoffRound();
    }

    private SentRequest nextRequestTo(FollowerState follower) {
        return new SentRequest(follower.address(), state.term(), follower.nextSequenceNumber());
    }

    private void notifyRoleListener() {
        roleListener.onRoleChange(state.term(), state.role());
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1000;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One server of a Raft group: owns the stores, switches between the roles, and answers requests. */
final class RaftServer implements Raft {
    private static final int TRAILING_LOGS = 16;

    private final RaftConfig config;
    private final StateMachine stateMachine;
    private final RoleListener roleListener;

    private NodeContext context;
    private StableStore stable;
    private LogStore logs;
    private SnapshotSink sink;
    private FsmRunner fsm;
    private RoleState state;
    private Address leader;

    RaftServer(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        this.config = config;
        this.stateMachine = stateMachine;
        this.roleListener = roleListener;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        stable = new StableStore(context.storage());
        logs = new LogStore(context.storage());
        sink = new SnapshotSink(context.storage());
        fsm = new FsmRunner(context, stateMachine, logs);
        services.handle(RaftServiceGrpc.getRequestVoteMethod(), this::requestVote);
        services.handle(RaftServiceGrpc.getAppendEntriesMethod(), this::appendEntries);
        services.handle(RaftServiceGrpc.getInstallSnapshotMethod(), this::installSnapshot);
        state = new FollowerState(this);
        state.enter();
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(
                state.role(),
                currentTerm(),
                Optional.ofNullable(leader),
                fsm.commitIndex(),
                fsm.lastApplied(),
                logs.firstIndex(),
                logs.lastIndex());
    }

    @Override
    public Proposal propose(ByteString command) {
        if (command.isEmpty()) {
            throw new IllegalArgumentException("a command must not be empty");
        }
        if (!(state instanceof LeaderState leadership)) {
            return new Proposal.NotLeader(Optional.ofNullable(leader));
        }
        if (command.size() > options().maxCommandBytes()) {
            return new Proposal.TooLarge(options().maxCommandBytes());
        }
        return new Proposal.Accepted(leadership.dispatch(command), currentTerm());
    }

    @Override
    public void compact(long index) {
        if (index > fsm.lastApplied()) {
            throw new IllegalArgumentException("entry " + index + " has not been applied");
        }
        long through = Math.min(index, logs.lastIndex() - TRAILING_LOGS);
        if (through >= logs.firstIndex()) {
            logs.rebase(through, logs.termAt(through));
        }
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        throw new TodoException("2D", "confirm the leadership, and report a read index");
    }

    private RequestVoteReply requestVote(RequestVoteRequest request) {
        Address candidate = new Address(request.getCandidate());
        boolean hasOtherLeader = leader != null && !leader.equals(candidate);
        if (hasOtherLeader || request.getTerm() < currentTerm()) {
            return Replies.requestVote(currentTerm(), false);
        }
        observeTerm(request.getTerm());
        boolean granted = stable.currentVote().map(candidate::equals).orElse(true) && isUpToDate(request);
        if (granted) {
            stable.persistVote(candidate);
            recordContact();
        }
        return Replies.requestVote(currentTerm(), granted);
    }

    private boolean isUpToDate(RequestVoteRequest request) {
        return request.getLastLogTerm() == logs.lastTerm()
                ? request.getLastLogIndex() >= logs.lastIndex()
                : request.getLastLogTerm() > logs.lastTerm();
    }

    private AppendEntriesReply appendEntries(AppendEntriesRequest request) {
        if (!acceptLeader(request.getTerm(), request.getLeader())) {
            return Replies.appendEntries(currentTerm(), false);
        }
        long prevIndex = request.getPrevLogIndex();
        boolean compacted = prevIndex < logs.firstIndex() - 1;
        if (prevIndex > 0 && !compacted && !logs.contains(prevIndex, request.getPrevLogTerm())) {
            return Replies.appendEntriesConflict(currentTerm(), 0, logs.lastIndex() + 1);
        }
        storeNewEntries(prevIndex + 1, request.getEntriesList());
        fsm.commit(Math.min(request.getLeaderCommit(), prevIndex + request.getEntriesCount()));
        sink.cancelIfCovered(fsm.commitIndex());
        return Replies.appendEntries(currentTerm(), true);
    }

    private void storeNewEntries(long firstIndex, List<LogEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            long index = firstIndex + i;
            if (index >= logs.firstIndex()
                    && !logs.contains(index, entries.get(i).getTerm())) {
                if (index <= logs.lastIndex()) {
                    logs.deleteFrom(index);
                }
                logs.storeLogs(entries.subList(i, entries.size()));
                return;
            }
        }
    }

    private InstallSnapshotReply installSnapshot(InstallSnapshotRequest request) {
        if (!acceptLeader(request.getTerm(), request.getLeader())) {
            return Replies.installSnapshot(currentTerm(), 0, false);
        }
        long index = request.getLastIncludedIndex();
        sink.select(index);
        if (index <= fsm.commitIndex()) {
            return Replies.installSnapshot(currentTerm(), 0, true);
        }
        if (request.getOffset() != sink.size()) {
            return Replies.installSnapshot(currentTerm(), sink.size(), false);
        }
        sink.write(request.getRecordsList());
        if (!request.getDone()) {
            return Replies.installSnapshot(currentTerm(), sink.size(), false);
        }
        logs.rebase(index, request.getLastIncludedTerm());
        fsm.restore(index, SnapshotSink.KEYSPACE);
        sink.finish();
        return Replies.installSnapshot(currentTerm(), 0, true);
    }

    /** Follows the sender of a request, unless its term is outdated. */
    private boolean acceptLeader(long term, String sender) {
        if (term < currentTerm()) {
            return false;
        }
        becomeFollower(term, new Address(sender));
        recordContact();
        return true;
    }

    private void recordContact() {
        if (state instanceof FollowerState follower) {
            follower.restartTimeout();
        }
    }

    void observeTerm(long term) {
        if (term > currentTerm()) {
            becomeFollower(term, null);
        }
    }

    /** The leader is null if it is unknown. */
    void becomeFollower(long term, Address newLeader) {
        boolean newTerm = term > currentTerm();
        boolean newRole = state.role() != Role.FOLLOWER;
        leader = newLeader;
        if (newTerm) {
            stable.setCurrentTerm(term);
        }
        if (newRole) {
            switchTo(new FollowerState(this));
        }
        if (newTerm || newRole) {
            roleListener.onRoleChange(term, Role.FOLLOWER);
        }
    }

    void becomeCandidate() {
        leader = null;
        stable.setCurrentTerm(currentTerm() + 1);
        stable.persistVote(context.self());
        CandidateState election = new CandidateState(this);
        switchTo(election);
        roleListener.onRoleChange(currentTerm(), Role.CANDIDATE);
        election.tally();
    }

    void becomeLeader() {
        leader = context.self();
        switchTo(new LeaderState(this));
        roleListener.onRoleChange(currentTerm(), Role.LEADER);
    }

    private void switchTo(RoleState next) {
        state.exit();
        state = next;
        state.enter();
    }

    Duration randomElectionTimeout() {
        long min = options().electionTimeoutMin().toNanos();
        long max = options().electionTimeoutMax().toNanos();
        return Duration.ofNanos(min + context.random().nextLong(max - min));
    }

    long currentTerm() {
        return stable.currentTerm();
    }

    int quorumSize() {
        return voters().size() / 2 + 1;
    }

    List<Address> voters() {
        return config.members();
    }

    List<Address> peers() {
        return voters().stream().filter(voter -> !voter.equals(context.self())).toList();
    }

    RaftOptions options() {
        return config.options();
    }

    NodeContext context() {
        return context;
    }

    LogStore logs() {
        return logs;
    }

    FsmRunner fsm() {
        return fsm;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.lab1.RoleState.Candidate;
import io.multiraft.lab1.RoleState.Follower;
import io.multiraft.lab1.RoleState.Leader;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Replies;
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
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One server of a Raft group. The sections of this class follow Figure 2 of the Raft paper: state, RequestVote,
 * AppendEntries, InstallSnapshot (Figure 13), rules for servers. Comments such as "AppendEntries 3" and "Leaders 4"
 * cite a rule by its box in the figure and its position there; "Deviation" marks a difference from the paper. Comments
 * such as "ReadIndex 2" cite the steps of the algorithm in section 6.4 of the Raft dissertation.
 *
 * <p>The durable writes of a handler are on disk before its reply and its requests are sent (see
 * {@link io.multiraft.storage.Durability}). So a handler may save its changes at any point before it returns.
 * AppendEntries requests are an exception: they may be sent before the writes are on disk, see {@link #BEFORE_FSYNC}.
 *
 * <p>The class is long, because all rules of Figure 2 and Figure 13 are together in one place.
 */
final class RaftNode implements Raft {
    private static final String ELECTION_TIMER = "election";
    private static final String HEARTBEAT_TIMER = "heartbeat";

    /** A leader may send AppendEntries before the entries are on its own disk (Raft dissertation, section 10.2.1). */
    private static final CallOptions BEFORE_FSYNC = CallOptions.DEFAULT.withoutDurabilityBarrier();

    private RaftConfig config;
    private final RaftOptions options;
    private final StateMachine stateMachine;
    private final RoleListener roleListener;
    private NodeContext context;
    private List<Address> peers;
    private OptionalSteps optionalSteps;

    // ==== State ======================================================================================================

    // ---- persistent state on all servers: a handler that changes it also saves it
    private long currentTerm;
    private Optional<Address> votedFor = Optional.empty();
    private final RaftLog log = new RaftLog();
    private PersistentState persistent;

    // ---- volatile state on all servers

    /** {@code log.compactedIndex() <= lastApplied <= commitIndex}, because only applied entries are compacted. */
    private long commitIndex;

    private long lastApplied;

    /**
     * True while {@link #applyCommitted} runs. Guards against re-entry: the state machine may call propose while it
     * applies an entry.
     */
    private boolean applying;

    private SnapshotReceiver snapshotReceiver;

    // ---- volatile state on candidates (votes) and on leaders (nextIndex[] and matchIndex[])
    private RoleState role = new Follower(Optional.empty());

    RaftNode(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        this.config = config;
        this.options = config.options();
        this.stateMachine = stateMachine;
        this.roleListener = roleListener;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        peers = config.members().stream()
                .filter(member -> !member.equals(context.self()))
                .toList();
        persistent = new PersistentState(context.storage());
        snapshotReceiver = new SnapshotReceiver(context.storage());
        services.handle(RaftServiceGrpc.getRequestVoteMethod(), this::requestVote);
        services.handle(RaftServiceGrpc.getAppendEntriesMethod(), this::appendEntries);
        services.handle(RaftServiceGrpc.getInstallSnapshotMethod(), this::installSnapshot);
        optionalSteps = new OptionalSteps(this, context, config, services);
        recover();
        resetElectionTimer();
    }

    /** Restores the saved state when this server starts. */
    void recover() {
        // TODO 1C
    }

    @Override
    public RaftStatus status() {
        long firstIndex = log.compactedIndex() + 1;
        return new RaftStatus(
                role.role(), currentTerm, role.leader(), commitIndex, lastApplied, firstIndex, log.lastIndex());
    }

    // ==== RequestVote RPC: receiver implementation ===================================================================

    RequestVoteReply requestVote(RequestVoteRequest request) {
        throw new TodoException("1A", "reply to RequestVote: vote for one candidate per term");
    }

    /** Whether the candidate's log is at least as up-to-date as this server's log (end of §5.4.1). */
    boolean isUpToDate(long lastLogIndex, long lastLogTerm) {
        // TODO 1B
        return true;
    }

    // ==== AppendEntries RPC: receiver implementation =================================================================

    AppendEntriesReply appendEntries(AppendEntriesRequest request) {
        throw new TodoException("1A", "reply to AppendEntries: reject older terms, follow the leader");
    }

    /** AppendEntries 2 to 5, for a request from the leader of the current term. */
    AppendEntriesReply acceptEntries(AppendEntriesRequest request) {
        // TODO 1B
        return Replies.appendEntries(currentTerm, true);
    }

    /**
     * AppendEntries 3 and 4: stores the leader's {@code entries} after {@code prevLogIndex}. The logs are known to
     * match up to that index.
     */
    void storeEntries(long prevLogIndex, List<LogEntry> entries) {
        throw new TodoException("1B", "remove conflicting entries and append new ones");
    }

    // ==== InstallSnapshot RPC: receiver implementation (Figure 13) ===================================================

    InstallSnapshotReply installSnapshot(InstallSnapshotRequest request) {
        throw new TodoException("1D", "reply to InstallSnapshot: receive chunks, then restore");
    }

    /** InstallSnapshot 6 to 8, after the last chunk has arrived. */
    void restoreFromSnapshot(long lastIncludedIndex, long lastIncludedTerm) {
        throw new TodoException("1D", "replace the log and the state machine by the snapshot");
    }

    // ==== Rules for all servers ======================================================================================

    /** All servers 2: on a request or reply with a higher term, adopt that term and become a follower (§5.1). */
    void observeTerm(long term) {
        throw new TodoException("1A", "adopt a higher term and become a follower");
    }

    /**
     * Converts this server to a follower that does not know the leader yet. A leader that steps down also stops sending
     * heartbeats and snapshots, fails its pending reads and starts its election timer.
     */
    void becomeFollower(String reason) {
        throw new TodoException("1A", "convert this server to a follower");
    }

    /** All servers 1: while commitIndex > lastApplied, apply the next entry (§5.3). */
    void applyCommitted() {
        throw new TodoException("1B", "apply committed entries in order");
    }

    // ==== Rules for followers ========================================================================================

    /** Followers 2: AppendEntries and InstallSnapshot from the current leader reset the election timer. */
    void followLeader(long term, Address leader) {
        throw new TodoException("1A", "follow the leader that sent a request");
    }

    /** Restarts the election timer with a new random timeout (§5.2). */
    void resetElectionTimer() {
        throw new TodoException("1A", "restart the election timer with a new random timeout");
    }

    // ==== Rules for candidates =======================================================================================

    /** Candidates 1: increment currentTerm, vote for self, reset the election timer, send RequestVote to all others. */
    void startElection() {
        throw new TodoException("1A", "start an election in a new term");
    }

    /** Counts the vote, unless this server's term has changed since it sent {@code request}. */
    void handleRequestVoteReply(Address peer, RequestVoteRequest request, RequestVoteReply reply) {
        throw new TodoException("1A", "count the vote if it is for the current election");
    }

    /** Candidates 2: become leader with the votes of a majority. */
    void becomeLeaderIfElected(Candidate candidate) {
        throw new TodoException("1A", "become leader with the votes of a majority");
    }

    // ==== Rules for leaders ==========================================================================================

    /** Leaders 1: send heartbeats upon election, then in each interval, to prevent election timeouts (§5.2). */
    void sendHeartbeats() {
        throw new TodoException("1A", "send heartbeats to all followers, now and periodically");
    }

    /**
     * An AppendEntries without entries. The follower rejects this heartbeat if it does not have the entry at
     * {@code nextIndex - 1}.
     */
    AppendEntriesRequest heartbeatTo(Progress follower) {
        return newAppendEntries(follower.nextIndex() - 1).build();
    }

    /** A builder for an AppendEntries with prevLogIndex = max(index, compactedIndex). The caller may add entries. */
    private AppendEntriesRequest.Builder newAppendEntries(long index) {
        long prevLogIndex = Math.max(index, log.compactedIndex());
        return AppendEntriesRequest.newBuilder()
                .setTerm(currentTerm)
                .setLeader(context.self().text())
                .setPrevLogIndex(prevLogIndex)
                .setPrevLogTerm(log.term(prevLogIndex))
                .setLeaderCommit(commitIndex);
    }

    /**
     * Sends an AppendEntries. Passes the term of every reply to {@link #observeTerm}. Then handles the reply only if
     * this server is still the leader of the request's term.
     */
    void sendAppendEntries(Progress follower, AppendEntriesRequest request) {
        throw new TodoException("1A", "send an AppendEntries and handle its reply");
    }

    /** Leaders 2: append the command to the local log (§5.3), and replicate it. */
    @Override
    public Proposal propose(ByteString command) {
        throw new TodoException("1B", "append the command to the log and replicate it");
    }

    /** Leaders 3, for a reply to a request of the current term. */
    void handleAppendEntriesReply(Progress follower, AppendEntriesRequest request, AppendEntriesReply reply) {
        // TODO 1B
    }

    /**
     * Leaders 3: if last log index >= nextIndex, send the entries from nextIndex on, unless sending to this follower is
     * paused.
     */
    void replicateTo(Progress follower) {
        throw new TodoException("1B", "send the follower the entries from nextIndex on");
    }

    /**
     * Leaders 4: advance commitIndex to N if a majority of matchIndex[i] >= N and log[N].term = currentTerm (§5.4.2,
     * Figure 8).
     */
    void advanceCommitIndex() {
        throw new TodoException("1B", "advance commitIndex to what a majority has replicated");
    }

    // ==== ReadIndex: reads without log entries (Raft dissertation, section 6.4) ======================================

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        throw new TodoException("2D", "confirm leadership, then return the commit index");
    }

    /**
     * ReadIndex 2 and 3: uses the current commitIndex as the read index of the waiting reads, then sends heartbeats to
     * confirm leadership. Does nothing if no read is waiting, if no entry of the current term is committed yet
     * (ReadIndex 1), or if another round is in progress.
     */
    void beginReadRound(Leader leader) {
        // TODO 2D
    }

    /**
     * Records that {@code peer} has replied to an AppendEntries of the current term.
     *
     * @param round the number of the ReadIndex round that was current when the request was sent
     */
    void confirmLeadership(Leader leader, Address peer, long round) {
        // TODO 2D
    }

    // ==== Log compaction (section 7) =================================================================================

    @Override
    public void compact(long index) {
        throw new TodoException("1D", "remove the log entries up to and including this index");
    }

    /**
     * Sends a snapshot if the follower needs entries that are compacted. Called only after a reply from the follower,
     * so that no chunks are sent to a crashed follower.
     */
    void sendSnapshotIfNeeded(Progress follower) {
        // TODO 1D
    }

    /** Sends the next chunk or, if the follower needs no more chunks, the entries after the snapshot. */
    void handleInstallSnapshotReply(Progress follower, InstallSnapshotRequest chunk, InstallSnapshotReply reply) {
        throw new TodoException("1D", "send the next chunk, or the entries after the snapshot");
    }

    // ==== Connections to the optional steps 1E to 1G; steps 1A to 1D need none of them ===============================

    /** The task of the election timer from step 1E on. */
    void electionTimeout() {
        if (optionalSteps.membership.mayCampaign() && !optionalSteps.preVote.begin()) {
            startElection();
        }
    }

    @Override
    public ChangeResult transferLeadership(Address target) {
        return optionalSteps.transfer.begin(target);
    }

    @Override
    public ChangeResult changeMembers(MemberChange change) {
        return optionalSteps.membership.change(
                change, optionalSteps.transfer.target().isPresent());
    }

    @Override
    public Optional<Members> members() {
        return optionalSteps.membership.members();
    }

    RoleState role() {
        return role;
    }

    RaftLog log() {
        return log;
    }
}

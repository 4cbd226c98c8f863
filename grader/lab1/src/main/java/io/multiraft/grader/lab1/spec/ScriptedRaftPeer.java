// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.sim.Message;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.SnapshotRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A peer of the server under test, in the model-based tests and inside each {@code ScriptedFollower}. It follows
 * {@link RaftSpecification}, but acts only when the test says so. Therefore all its messages are possible in a real
 * group, whatever the order of the steps.
 */
public final class ScriptedRaftPeer {
    private final Address address;
    /** The prevLogIndex of each request that this server has rejected since it last accepted one. */
    private final Set<Long> rejectedIndices = new HashSet<>();
    /** Requests of the server under test that are not lost and have no reply yet, oldest first. */
    private final List<Message> requests = new ArrayList<>();
    /** The records that have arrived of the snapshot up to {@link #collectedIndex}. */
    private final List<SnapshotRecord> collected = new ArrayList<>();

    private ServerState state;
    private int rejectionsWithoutHint;
    private long collectedIndex;
    private long installedIndex;
    private List<SnapshotRecord> installedRecords = List.of();

    /** A follower with this log, which gives conflict hints. */
    public ScriptedRaftPeer(Address address, LogModel log) {
        this.address = address;
        startWith(log);
    }

    /** Replaces the state of the peer with this log, of which it knows only the snapshot to be committed. */
    public void startWith(LogModel log) {
        state = ServerState.INITIAL.withLog(log).withCommitIndex(log.snapshotIndex());
        collected.clear();
    }

    /** From now on, the peer gives conflict hints only after it has rejected more than so many indices in a row. */
    public void omitHints(int rejections) {
        rejectionsWithoutHint = rejections;
    }

    Address address() {
        return address;
    }

    String name() {
        return address.text();
    }

    ServerState state() {
        return state;
    }

    long term() {
        return state.term();
    }

    public LogModel log() {
        return state.log();
    }

    /** The peer learns of {@code term}. */
    public void observeTerm(long term) {
        state = RaftSpecification.adoptTerm(state, term);
    }

    boolean isLeader() {
        return state.role() == Role.LEADER;
    }

    // ---- as a candidate or a leader ---------------------------------------------------------------------------------

    /** Makes the peer a candidate in {@code term}; returns its request. */
    RequestVoteRequest startElection(long term) {
        state = RaftSpecification.startElection(state, term, name());
        return RequestVoteRequest.newBuilder()
                .setTerm(term())
                .setCandidate(name())
                .setLastLogIndex(log().lastIndex())
                .setLastLogTerm(log().lastTerm())
                .build();
    }

    void becomeLeader() {
        state = state.as(Role.LEADER, Optional.of(name()));
    }

    void append(ByteString command) {
        state = state.withNewEntry(command);
    }

    void append(Members members) {
        state = state.withLog(log().plus(LogEntry.newBuilder().setTerm(term()).setMembers(members.toMessage())));
    }

    void commitUpTo(long index) {
        state = state.withCommitIndex(index);
    }

    /** An AppendEntries with the entries after {@code prev}, up to and including {@code last}. */
    AppendEntriesRequest entriesRequest(long prev, long last) {
        return AppendEntriesRequest.newBuilder()
                .setTerm(term())
                .setLeader(name())
                .setPrevLogIndex(prev)
                .setPrevLogTerm(log().term(prev))
                .addAllEntries(log().between(prev, last))
                .setLeaderCommit(state.commitIndex())
                .build();
    }

    /** A chunk of the snapshot up to {@code index}, with the records at {@code offset <= position < end}. */
    InstallSnapshotRequest.Builder chunkRequest(long index, List<SnapshotRecord> records, int offset, int end) {
        return InstallSnapshotRequest.newBuilder()
                .setTerm(term())
                .setLeader(name())
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(log().term(index))
                .setOffset(offset)
                .addAllRecords(records.subList(offset, end))
                .setDone(end == records.size());
    }

    // ---- as a voter or a follower -----------------------------------------------------------------------------------

    /** The last index of the snapshot that the peer has installed last; 0 if there is none. */
    public long installedIndex() {
        return installedIndex;
    }

    /** The records of that snapshot. */
    public List<SnapshotRecord> installedRecords() {
        return installedRecords;
    }

    /** The rules by which this peer must get the entries that it lacks, although requests were lost. */
    String[] rulesOfMissingEntries() {
        return rejectedIndices.isEmpty() ? new String[] {"1B.14"} : new String[] {"1B.14", "1B.13"};
    }

    List<Message> requests() {
        return requests;
    }

    /** Removes those of the {@link #requests} that meet {@code condition}, and returns them. */
    List<Message> takeRequests(Predicate<Message> condition) {
        List<Message> taken = requests.stream().filter(condition).toList();
        requests.removeAll(taken);
        return taken;
    }

    /** The latest of the {@link #requests} that is a chunk. */
    Optional<Message> openChunk() {
        return requests.stream()
                .filter(request -> request.methodName().equals("InstallSnapshot"))
                .reduce((earlier, later) -> later);
    }

    /**
     * Handles a request of the server under test.
     *
     * @param sendersLog the log of that server, from which the entries of its snapshots come
     * @return the reply
     */
    MessageLite handleRequest(Message request, LogModel sendersLog) {
        return switch (request.methodName()) {
            case "RequestVote" ->
                adopt(RaftSpecification.requestVote(state, request.parse(RequestVoteRequest.parser())));
            case "AppendEntries" -> appendEntries(request.parse(AppendEntriesRequest.parser()));
            default -> installSnapshot(request.parse(InstallSnapshotRequest.parser()), sendersLog);
        };
    }

    static boolean isHeartbeat(Message request) {
        return entriesIn(request)
                .filter(append -> append.getEntriesCount() == 0)
                .isPresent();
    }

    /** Whether {@code request} is an AppendEntries that this peer would accept. */
    boolean wouldAccept(Message request) {
        return entriesIn(request)
                .filter(append ->
                        RaftSpecification.appendEntries(state, append).reply().getSuccess())
                .isPresent();
    }

    /** Gets copies of the unanswered AppendEntries, until it has {@code count} entries. The replies are lost. */
    void receiveEntriesUpTo(long count) {
        for (Message request : requests) {
            entriesIn(request)
                    .filter(append -> log().lastIndex() < count)
                    .ifPresent(append -> adopt(RaftSpecification.appendEntries(state, append)));
        }
    }

    private static Optional<AppendEntriesRequest> entriesIn(Message request) {
        return Optional.of(request)
                .filter(message -> message.methodName().equals("AppendEntries"))
                .map(message -> message.parse(AppendEntriesRequest.parser()));
    }

    /** Forgets the records of a partial snapshot after the first {@code count}, as a server may do when it restarts. */
    public void loseSnapshotRecords(int count) {
        collected.subList(Math.min(count, collected.size()), collected.size()).clear();
    }

    /** Takes the next state of {@code transition}, and returns its reply. */
    <R> R adopt(RaftSpecification.Transition<R> transition) {
        state = transition.next();
        return transition.reply();
    }

    /** Handles a request, and returns the reply. */
    public AppendEntriesReply appendEntries(AppendEntriesRequest request) {
        AppendEntriesReply reply = adopt(RaftSpecification.appendEntries(state, request));
        if (reply.getSuccess()) {
            rejectedIndices.clear();
            return reply;
        }
        rejectedIndices.add(request.getPrevLogIndex());
        if (rejectedIndices.size() <= rejectionsWithoutHint || request.getTerm() < state.term()) {
            return reply;
        }
        RaftSpecification.Hint hint = RaftSpecification.hint(state.log(), request.getPrevLogIndex());
        return Replies.appendEntriesConflict(reply.getTerm(), hint.conflictTerm(), hint.conflictIndex());
    }

    /** Like {@link #handleRequest}. If {@code sendersLog} is too short, the peer knows only the last index and term. */
    public InstallSnapshotReply installSnapshot(InstallSnapshotRequest chunk, LogModel sendersLog) {
        if (chunk.getTerm() < state.term()) {
            return reply(false);
        }
        state = RaftSpecification.followLeader(state, chunk.getTerm(), chunk.getLeader());
        long index = chunk.getLastIncludedIndex();
        if (index <= state.commitIndex()) {
            return reply(true);
        }
        if (collectedIndex != index) {
            collectedIndex = index;
            collected.clear();
        }
        boolean isNext = chunk.getOffset() == collected.size();
        collected.addAll(isNext ? chunk.getRecordsList() : List.of());
        if (isNext && chunk.getDone()) {
            LogModel committed = index <= sendersLog.lastIndex()
                    ? sendersLog.prefix(index)
                    : new LogModel(index, chunk.getLastIncludedTerm(), List.of());
            state = RaftSpecification.installSnapshot(state, chunk, committed);
            installedIndex = index;
            installedRecords = List.copyOf(collected);
            collectedIndex = 0;
            return reply(true);
        }
        return reply(false);
    }

    private InstallSnapshotReply reply(boolean done) {
        return Replies.installSnapshot(state.term(), done ? 0 : collected.size(), done);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.protobuf.MessageLite;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A peer of the server under test. It follows {@link RaftSpecification}, but acts only when a step of the test says so.
 * Therefore all its messages are possible in a real group, whatever the order of the steps.
 */
final class ScriptedRaftPeer {
    /**
     * After rejections at more indices than this, every peer gives conflict hints. A leader must be able to decrement
     * nextIndex without them, but may need them to repair a long log in time. Some leaders start over after each
     * heartbeat, so this many round trips must fit into the shortest heartbeat interval.
     */
    private static final int MAX_REJECTIONS_WITHOUT_HINT = 5;

    private final ScriptedPeer endpoint;
    private final boolean givesHints;

    /** The prevLogIndex of each request that this server has rejected since it last accepted one. */
    private final Set<Long> rejectedIndices = new HashSet<>();

    /** Requests of the server under test that are not lost and have no reply yet, oldest first. */
    private final List<Message> requests = new ArrayList<>();

    private ServerState state = ServerState.INITIAL;
    private long snapshotIndex;
    private long snapshotRecords;

    /** A server that has never received a message; {@code givesHints} says whether all its rejections have a hint. */
    ScriptedRaftPeer(ScriptedPeer endpoint, boolean givesHints) {
        this.endpoint = endpoint;
        this.givesHints = givesHints;
    }

    ScriptedPeer endpoint() {
        return endpoint;
    }

    String name() {
        return endpoint.address().text();
    }

    ServerState state() {
        return state;
    }

    long term() {
        return state.term();
    }

    LogModel log() {
        return state.log();
    }

    void startElection(long term) {
        state = RaftSpecification.startElection(state, term, name());
    }

    void become(ServerState next) {
        state = next;
    }

    boolean isLeader() {
        return state.role() == Role.LEADER;
    }

    /** The rules by which this peer must get the entries that it lacks, although requests were lost. */
    String[] rulesOfMissingEntries() {
        return rejectedIndices.isEmpty() ? new String[] {"1B.14"} : new String[] {"1B.14", "1B.13"};
    }

    List<Message> requests() {
        return requests;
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

    /** Whether {@code request} has no entries, and this peer would accept it. */
    boolean isMatchingHeartbeat(Message request) {
        return entriesIn(request)
                .filter(append -> append.getEntriesCount() == 0)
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
    void loseSnapshotRecords(long count) {
        snapshotRecords = Math.min(snapshotRecords, count);
    }

    /** Takes the next state of {@code transition}, and returns its reply. */
    <R> R adopt(RaftSpecification.Transition<R> transition) {
        state = transition.next();
        return transition.reply();
    }

    private MessageLite appendEntries(AppendEntriesRequest request) {
        AppendEntriesReply reply = adopt(RaftSpecification.appendEntries(state, request));
        if (reply.getSuccess()) {
            rejectedIndices.clear();
            return reply;
        }
        rejectedIndices.add(request.getPrevLogIndex());
        boolean hasHint = givesHints || rejectedIndices.size() > MAX_REJECTIONS_WITHOUT_HINT;
        if (!hasHint || request.getTerm() < state.term()) {
            return reply;
        }
        RaftSpecification.Hint hint = RaftSpecification.hint(state.log(), request.getPrevLogIndex());
        return Replies.appendEntriesConflict(reply.getTerm(), hint.conflictTerm(), hint.conflictIndex());
    }

    private InstallSnapshotReply installSnapshot(InstallSnapshotRequest chunk, LogModel sendersLog) {
        if (chunk.getTerm() < state.term()) {
            return reply(false);
        }
        state = RaftSpecification.followLeader(state, chunk.getTerm(), chunk.getLeader());
        if (chunk.getLastIncludedIndex() <= state.commitIndex()) {
            return reply(true);
        }
        if (snapshotIndex != chunk.getLastIncludedIndex()) {
            snapshotIndex = chunk.getLastIncludedIndex();
            snapshotRecords = 0;
        }
        boolean isNext = chunk.getOffset() == snapshotRecords;
        snapshotRecords += isNext ? chunk.getRecordsCount() : 0;
        if (isNext && chunk.getDone()) {
            state = RaftSpecification.installSnapshot(state, chunk, sendersLog.prefix(snapshotIndex));
            snapshotIndex = 0;
            return reply(true);
        }
        return reply(false);
    }

    private InstallSnapshotReply reply(boolean done) {
        return Replies.installSnapshot(state.term(), done ? 0 : snapshotRecords, done);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.common.primitives.Longs;
import io.multiraft.raft.Replies;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;

/**
 * The rules of Figure 2 and Figure 13 of the Raft paper as functions. A function takes the state of a server and what
 * has happened, and returns the next state or the reply. There is no time, no network and no disk here:
 * {@link RaftElectionRules} checks, for example, when a server may start an election.
 *
 * <p>The scripted peers of all tests follow these functions, and {@link RaftJudge} compares the server under
 * test with them. A comment such as "Candidates 2" refers to the second rule under that heading in the figures.
 */
final class RaftSpecification {
    private RaftSpecification() {}

    /** The state of a server after a request, its reply, and the rule of the handout that demands both. */
    record Transition<R>(ServerState next, R reply, String rule) {}

    // ==== RequestVote RPC ============================================================================================

    static Transition<RequestVoteReply> requestVote(ServerState server, RequestVoteRequest request) {
        ServerState next = adoptTerm(server, request.getTerm());
        boolean granted = grantsVote(next, request);
        return new Transition<>(
                granted ? next.withVote(request.getCandidate()) : next,
                Replies.requestVote(next.term(), granted),
                ruleOfVote(next, request));
    }

    private static String ruleOfVote(ServerState server, RequestVoteRequest request) {
        if (request.getTerm() < server.term()) {
            return "1A.8";
        }
        return server.votedFor().isPresent() || server.log().lastIndex() == 0 ? "1A.9" : "1B.1";
    }

    /**
     * End of §6: a server that knows a leader may ignore a candidate of a higher term, and deny one of the same term its
     * vote.
     */
    static boolean mayIgnoreCandidates(ServerState server) {
        return server.leader().isPresent();
    }

    /** RequestVote 1 and 2, for a server that has adopted the request's term if it is higher. */
    private static boolean grantsVote(ServerState server, RequestVoteRequest request) {
        return request.getTerm() == server.term()
                && server.votedFor().map(request.getCandidate()::equals).orElse(true)
                && isUpToDate(request, server.log());
    }

    /** Whether the candidate's log is at least as up-to-date as {@code log} (end of §5.4.1). */
    static boolean isUpToDate(RequestVoteRequest request, LogModel log) {
        long lastTerm = request.getLastLogTerm();
        return lastTerm > log.lastTerm()
                || (lastTerm == log.lastTerm() && request.getLastLogIndex() >= log.lastIndex());
    }

    // ==== AppendEntries RPC ==========================================================================================

    static Transition<AppendEntriesReply> appendEntries(ServerState server, AppendEntriesRequest request) {
        // AppendEntries 1
        if (request.getTerm() < server.term()) {
            return new Transition<>(server, Replies.appendEntries(server.term(), false), "1A.8");
        }
        ServerState follower = followLeader(server, request.getTerm(), request.getLeader());
        // AppendEntries 2
        if (!follower.log().matches(request.getPrevLogIndex(), request.getPrevLogTerm())) {
            return new Transition<>(follower, Replies.appendEntries(follower.term(), false), "1B.2");
        }
        ServerState next = storeEntries(follower, request);
        return new Transition<>(
                next, Replies.appendEntries(follower.term(), true), ruleOfAcceptance(follower.log(), next.log()));
    }

    /** Without any entries, a request only shows who the leader is. */
    private static String ruleOfAcceptance(LogModel before, LogModel after) {
        if (after.lastIndex() == 0) {
            return "1A.10";
        }
        return after.startsWith(before) ? "1B.4" : "1B.3";
    }

    /**
     * The hint in a rejection (end of §5.3).
     *
     * @param conflictTerm term of the follower's entry at prevLogIndex; 0 if there is none
     * @param conflictIndex first index of that term; if there is no such entry, the index after the last one
     */
    record Hint(long conflictTerm, long conflictIndex) {}

    /** 1B.5: the hint of a follower with {@code log}, which has no matching entry at {@code prevLogIndex}. */
    static Hint hint(LogModel log, long prevLogIndex) {
        return prevLogIndex < 0 || prevLogIndex > log.lastIndex()
                ? new Hint(0, log.lastIndex() + 1)
                : new Hint(log.term(prevLogIndex), log.firstIndexWithSameTerm(prevLogIndex));
    }

    /**
     * 1B.5: whether a hint says nothing false about {@code log}. Implementations name different entries, and a leader
     * must check with the next request anyway whether the logs match.
     */
    static boolean isTrueHint(LogModel log, long prevLogIndex, Hint hint) {
        long last = log.lastIndex();
        long index = hint.conflictIndex();
        long term = hint.conflictTerm();
        return index >= 0
                && index <= last + 1
                && (term == 0
                        || term == log.term(Math.min(prevLogIndex, last))
                        || term == log.term(Math.min(index, last)));
    }

    /** AppendEntries 3 to 5, for a request that matches the log. */
    private static ServerState storeEntries(ServerState follower, AppendEntriesRequest request) {
        LogModel log = follower.log();
        long index = request.getPrevLogIndex();
        for (LogEntry entry : request.getEntriesList()) {
            index++;
            if (index > log.snapshotIndex() && !log.matches(index, entry.getTerm())) {
                int known = (int) (index - 1 - request.getPrevLogIndex());
                log = log.prefix(index - 1).plus(request.getEntriesList().subList(known, request.getEntriesCount()));
                break;
            }
        }
        long lastNewEntry = request.getPrevLogIndex() + request.getEntriesCount();
        long commitIndex = Math.max(follower.commitIndex(), Math.min(request.getLeaderCommit(), lastNewEntry));
        return follower.withLog(log).withCommitIndex(commitIndex);
    }

    // ==== InstallSnapshot RPC (Figure 13) ============================================================================

    /**
     * InstallSnapshot 6 to 8: the state after the last chunk.
     *
     * @param committed the committed log up to the snapshot's last included entry
     */
    static ServerState installSnapshot(ServerState follower, InstallSnapshotRequest request, LogModel committed) {
        long index = request.getLastIncludedIndex();
        boolean keepsLaterEntries = follower.log().matches(index, request.getLastIncludedTerm());
        return follower.withLog(keepsLaterEntries ? follower.log() : committed).withCommitIndex(index);
    }

    // ==== Rules for servers ==========================================================================================

    /** All servers 2. */
    static ServerState adoptTerm(ServerState server, long term) {
        return term <= server.term()
                ? server
                : new ServerState(
                        Role.FOLLOWER, term, Optional.empty(), Optional.empty(), server.log(), server.commitIndex());
    }

    /** All servers 2 and Candidates 3: a request from the leader of the current or a higher term. */
    static ServerState followLeader(ServerState server, long term, String leader) {
        return adoptTerm(server, term).as(Role.FOLLOWER, Optional.of(leader));
    }

    /** Candidates 1. */
    static ServerState startElection(ServerState server, long term, String self) {
        return adoptTerm(server, term).withVote(self).as(Role.CANDIDATE, Optional.empty());
    }

    /** Candidates 2: how many votes a candidate needs, including its own. */
    static int majority(int groupSize) {
        return groupSize / 2 + 1;
    }

    /**
     * §5.4.2: a leader may also commit the entries that every server has, whatever their term.
     *
     * @param matchIndices matchIndex of each follower
     */
    static long storedEverywhere(ServerState leader, Collection<Long> matchIndices) {
        return matchIndices.stream().reduce(leader.log().lastIndex(), Math::min);
    }

    /**
     * Leaders 4: the highest index that the leader must commit.
     *
     * @param matchIndices matchIndex of each follower
     */
    static long committable(ServerState leader, Collection<Long> matchIndices) {
        long[] ascending = Longs.toArray(matchIndices);
        Arrays.sort(ascending);
        int followers = majority(ascending.length + 1) - 1;
        long replicated = followers == 0 ? Long.MAX_VALUE : ascending[ascending.length - followers];
        for (long index = Math.min(replicated, leader.log().lastIndex()); index > leader.commitIndex(); index--) {
            if (leader.log().term(index) == leader.term()) {
                return index;
            }
        }
        return leader.commitIndex();
    }
}

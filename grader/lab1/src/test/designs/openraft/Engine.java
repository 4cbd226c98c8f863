// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** The Raft algorithm without input and output: each event changes the state and queues commands. */
final class Engine {
    private final EngineConfig config;
    private final RaftState state;
    private final RandomGenerator random;
    private final Queue<Command> output = new ArrayDeque<>();
    private final LogHandler log;
    private final Set<Address> granted = new TreeSet<>();

    private Leader leader;
    private long electionDeadline;
    private long leaseEnd = Long.MIN_VALUE;

    Engine(EngineConfig config, RaftState state, RandomGenerator random) {
        this.config = config;
        this.state = state;
        this.random = random;
        this.log = new LogHandler(state, output);
    }

    RaftState state() {
        return state;
    }

    /** Returns null if no command is queued. */
    Command pollCommand() {
        return output.poll();
    }

    void startup(long now) {
        if (state.vote.equals(Vote.leader(state.vote.term(), config.id()))) {
            state.vote = Vote.candidate(state.vote.term(), config.id());
        }
        resetElectionTimeout(now);
    }

    void tick(long now) {
        if (leader != null) {
            replication().tick(now);
        } else if (now >= electionDeadline) {
            elect(now);
        }
    }

    boolean handleVoteRequest(Vote vote, LogId lastLogId, long now) {
        if (state.vote.committed() && now < leaseEnd) {
            return false;
        }
        if (lastLogId.compareTo(state.logIds.last()) < 0) {
            observeTerm(vote.term(), now);
            return false;
        }
        return acceptVote(vote, now);
    }

    void handleVoteResponse(Address voter, Vote requested, long term, boolean isGranted, long now) {
        observeTerm(term, now);
        if (isGranted && state.role == Role.CANDIDATE && state.vote.equals(requested)) {
            granted.add(voter);
            if (granted.size() >= config.quorum()) {
                establishLeader(now);
            }
        }
    }

    /** Follows the vote of another server, provided that it is not less than the present one. */
    boolean acceptVote(Vote vote, long now) {
        if (!vote.isAtLeast(state.vote)) {
            return false;
        }
        updateVote(vote, Role.FOLLOWER, now);
        resetElectionTimeout(now);
        return true;
    }

    void observeTerm(long term, long now) {
        if (term > state.vote.term()) {
            updateVote(Vote.nobody(term), Role.FOLLOWER, now);
        }
    }

    void schedulePurge(long index, long now) {
        state.purgeUpTo = Math.max(state.purgeUpTo, index);
        if (leader != null) {
            replication().tryPurge(now);
        } else {
            log.purgeScheduled();
        }
    }

    boolean isLeaderOf(long term) {
        return leader != null && state.vote.term() == term;
    }

    ReplicationHandler replication() {
        return new ReplicationHandler(config, state, leader, log, output);
    }

    FollowingHandler following() {
        return new FollowingHandler(state, log, output);
    }

    private void elect(long now) {
        granted.clear();
        updateVote(Vote.candidate(state.vote.term() + 1, config.id()), Role.CANDIDATE, now);
        resetElectionTimeout(now);
        output.add(new Command.SendVote(state.vote, state.logIds.last()));
    }

    private void establishLeader(long now) {
        leader = new Leader(config.peers(), state.logIds.last().index() + 1);
        updateVote(Vote.leader(state.vote.term(), config.id()), Role.LEADER, now);
        output.add(new Command.RebuildStreams(state.vote.term()));
        replication().broadcastHeartbeat(now);
        replication().append(ByteString.EMPTY, now);
    }

    private void updateVote(Vote vote, Role role, long now) {
        boolean isVisible = role != state.role || vote.term() != state.vote.term();
        if (!vote.equals(state.vote)) {
            state.vote = vote;
            output.add(new Command.SaveVote(vote));
        }
        if (vote.committed()) {
            leaseEnd = now + config.electionMin();
        }
        state.role = role;
        if (leader != null && role != Role.LEADER) {
            leader = null;
            output.add(new Command.CloseStreams());
            log.purgeScheduled();
            resetElectionTimeout(now);
        }
        if (isVisible) {
            output.add(new Command.ReportRole(vote.term(), role));
        }
    }

    private void resetElectionTimeout(long now) {
        electionDeadline = now + random.nextLong(config.electionMin(), config.electionMax());
    }
}

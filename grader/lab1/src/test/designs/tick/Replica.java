// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.*;
import io.multiraft.raft.*;
import io.multiraft.raft.rpc.*;
import io.multiraft.storage.Durability;
import java.time.Duration;
import java.util.*;
import java.util.function.Consumer;

/** One server. A periodic tick drives all timeouts; a pump does the sending and applying. */
final class Replica implements Raft {
    static final int TICKS_PER_HEARTBEAT = 5;

    private record Read(long term, long round, Consumer<ReadIndex> callback) {}

    final RaftOptions options;
    final StateMachine machine;
    private final List<Address> members;
    private final RoleListener listener;
    private final Duration tickLength;
    private final Timeout election = new Timeout();
    private final Set<Address> ballots = new TreeSet<>();
    private final List<Replicator> replicators = new ArrayList<>();

    NodeContext ctx;
    final Journal journal = new Journal();
    long commit;
    private long applied;
    private boolean awake;
    private final Deque<Read> reads = new ArrayDeque<>();
    long round;
    private SyncSink sink;
    long term;
    private Address vote;
    private Role role = Role.FOLLOWER;
    private Address leader;
    private long toldTerm;
    private Role toldRole = Role.FOLLOWER;

    Replica(RaftConfig config, StateMachine machine, RoleListener listener) {
        this.options = config.options();
        this.members = config.members();
        this.machine = machine;
        this.listener = listener;
        this.tickLength = options.heartbeatInterval().dividedBy(TICKS_PER_HEARTBEAT);
    }

    @Override
    public void start(NodeContext context, Services services) {
        ctx = context;
        Superblock saved = Superblock.read(ctx.storage());
        term = saved.term();
        vote = saved.vote();
        toldTerm = term;
        journal.open(ctx.storage());
        applied = machine.appliedIndex();
        commit = applied;
        services.handle(RaftServiceGrpc.getRequestVoteMethod(), this::onRequestVote);
        services.handle(RaftServiceGrpc.getAppendEntriesMethod(), this::onAppendEntries);
        services.handle(RaftServiceGrpc.getInstallSnapshotMethod(), this::onInstallSnapshot);
        sink = new SyncSink(ctx.storage());
        armElection();
        ctx.setTimer("tick", tickLength, this::tick);
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(role, term, Optional.ofNullable(leader), commit, applied, journal.base + 1, journal.head);
    }

    @Override
    public Proposal propose(ByteString command) {
        if (command.isEmpty()) {
            throw new IllegalArgumentException("empty command");
        }
        if (role != Role.LEADER) {
            return new Proposal.NotLeader(Optional.ofNullable(leader));
        }
        if (command.size() > options.maxCommandBytes()) {
            return new Proposal.TooLarge(options.maxCommandBytes());
        }
        journal.append(LogEntry.newBuilder().setTerm(term).setCommand(command).build());
        wake(); // for the proposal
        return new Proposal.Accepted(journal.head, term);
    }

    @Override
    public void compact(long index) {
        if (index > applied) {
            throw new IllegalArgumentException("not applied: " + index);
        }
        if (index > journal.base) {
            journal.rebase(index, journal.termAt(index), Durability.RELAXED);
        }
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        if (role != Role.LEADER) {
            onResult.accept(new ReadIndex.NotLeader(Optional.ofNullable(leader)));
            return;
        }
        reads.add(new Read(term, round + 1, onResult));
        wake();
    }

    private void pumpReads() {
        if (role == Role.LEADER && !reads.isEmpty() && reads.peekLast().round() > round) {
            round++;
            replicators.forEach(Replicator::ping);
        }
        while (!reads.isEmpty()) {
            Read read = reads.peek();
            if (role != Role.LEADER || read.term() != term) {
                reads.poll().callback().accept(new ReadIndex.NotLeader(Optional.ofNullable(leader)));
            } else if (journal.termAt(commit) == term
                    && 1
                                    + replicators.stream()
                                            .filter(r -> r.round >= read.round())
                                            .count()
                            >= quorum()) {
                reads.poll().callback().accept(new ReadIndex.Ready(commit));
            } else {
                return;
            }
        }
    }

    long ticks(Duration duration) {
        return (duration.toNanos() + tickLength.toNanos() - 1) / tickLength.toNanos();
    }

    private void tick() {
        ctx.setTimer("tick", tickLength, this::tick); // next tick
        if (election.tick()) {
            campaign();
        } else if (role == Role.LEADER) {
            replicators.forEach(Replicator::tick);
            long patience = ticks(options.electionTimeoutMax());
            if (1 + replicators.stream().filter(r -> r.silentTicks <= patience).count() < quorum()) {
                leader = null;
                stepDown();
                announce();
            }
        }
    }

    private void armElection() {
        long min = ticks(options.electionTimeoutMin());
        long max = Math.max(min + 1, ticks(options.electionTimeoutMax()));
        election.start(ctx.random().nextLong(min, max));
    }

    /** Tells the listener of a change; called last, when the state is consistent. */
    private void announce() {
        if (toldTerm != term || toldRole != role) {
            toldTerm = term;
            toldRole = role;
            listener.onRoleChange(term, role);
        }
    }

    private void campaign() {
        term++;
        role = Role.CANDIDATE;
        leader = null;
        vote = ctx.self();
        checkpoint(); // own vote
        ballots.clear();
        armElection(); // for the next round
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(term)
                .setCandidate(ctx.self().text())
                .setLastLogIndex(journal.head)
                .setLastLogTerm(journal.headTerm())
                .build();
        for (Address peer : members) {
            if (!peer.equals(ctx.self())) {
                ctx.call(
                        peer,
                        RaftServiceGrpc.getRequestVoteMethod(),
                        request,
                        CallOptions.DEFAULT,
                        reply -> onBallot(peer, request, reply));
            }
        }
        announce();
        count(ctx.self());
        announce();
    }

    private int quorum() {
        return members.size() / 2 + 1;
    }

    private void count(Address voter) {
        ballots.add(voter);
        if (ballots.size() < quorum()) {
            return;
        }
        role = Role.LEADER;
        leader = ctx.self();
        election.stop();
        for (Address peer : members) {
            if (!peer.equals(ctx.self())) {
                replicators.add(new Replicator(this, peer));
            }
        }
        replicators.forEach(Replicator::ping);
        journal.append(LogEntry.newBuilder().setTerm(term).build());
        wake();
    }

    void onReplyTerm(long seen) {
        observe(seen);
        announce();
    }

    private void onBallot(Address peer, RequestVoteRequest request, RequestVoteReply reply) {
        observe(reply.getTerm());
        if (role == Role.CANDIDATE && request.getTerm() == term && reply.getVoteGranted()) {
            count(peer);
        }
        announce();
    }

    private RequestVoteReply onRequestVote(RequestVoteRequest request) {
        observe(request.getTerm());
        Address candidate = new Address(request.getCandidate());
        boolean fresh = request.getLastLogTerm() > journal.headTerm()
                || request.getLastLogTerm() == journal.headTerm() && request.getLastLogIndex() >= journal.head;
        boolean grant = fresh && request.getTerm() == term && (vote == null || vote.equals(candidate));
        if (grant) {
            vote = candidate;
            checkpoint(); // granted vote
            armElection();
        }
        announce();
        return Replies.requestVote(term, grant);
    }

    private AppendEntriesReply onAppendEntries(AppendEntriesRequest request) {
        if (!follow(request.getTerm(), request.getLeader())) {
            return Replies.appendEntries(term, false);
        }
        AppendEntriesReply reply = store(request);
        announce();
        return reply;
    }

    private AppendEntriesReply store(AppendEntriesRequest request) {
        long prev = request.getPrevLogIndex();
        if (prev > journal.head) {
            return Replies.appendEntriesConflict(term, 0, journal.head + 1);
        }
        if (prev > journal.base && journal.termAt(prev) != request.getPrevLogTerm()) {
            return Replies.appendEntriesConflict(term, journal.termAt(prev), journal.runStart(prev));
        }
        long index = prev;
        for (LogEntry entry : request.getEntriesList()) {
            index++;
            if (index <= journal.base || index <= journal.head && journal.termAt(index) == entry.getTerm()) {
                continue;
            }
            journal.truncateFrom(index);
            journal.append(entry);
        }
        long known = Math.min(request.getLeaderCommit(), index);
        if (known > commit) {
            commit = known;
            wake(); // to apply
        }
        return Replies.appendEntries(term, true);
    }

    /** Adopts a higher term. */
    private void observe(long seen) {
        if (seen > term) {
            term = seen;
            vote = null;
            checkpoint(); // adopted term
            leader = null;
            stepDown();
        }
    }

    private void stepDown() {
        role = Role.FOLLOWER;
        replicators.forEach(Replicator::stop);
        replicators.clear();
        if (!reads.isEmpty()) {
            wake(); // to fail the reads
        }
        if (!election.ticking()) {
            armElection();
        }
    }

    /** Handles the header of a leader's request; false if the request is stale. */
    private boolean follow(long leaderTerm, String address) {
        if (leaderTerm < term) {
            return false;
        }
        observe(leaderTerm);
        stepDown();
        leader = new Address(address);
        armElection();
        return true;
    }

    /** Schedules the pump. */
    void wake() {
        if (!awake) {
            awake = true;
            ctx.setTimer("pump", Duration.ZERO, this::pump);
        }
    }

    private void pump() {
        awake = false;
        if (role == Role.LEADER) {
            long[] marks = new long[members.size()];
            marks[0] = journal.head;
            for (int i = 0; i < replicators.size(); i++) {
                marks[i + 1] = replicators.get(i).match;
            }
            Arrays.sort(marks);
            long agreed = marks[marks.length - quorum()];
            if (agreed > commit && journal.termAt(agreed) == term) {
                commit = agreed;
            }
        }
        replicators.forEach(Replicator::pump);
        while (applied < commit) {
            applied++;
            machine.apply(applied, journal.get(applied).getCommand());
        }
        pumpReads();
    }

    private void checkpoint() {
        new Superblock(term, vote).write(ctx.storage());
    }

    private InstallSnapshotReply onInstallSnapshot(InstallSnapshotRequest chunk) {
        if (!follow(chunk.getTerm(), chunk.getLeader())) {
            return Replies.installSnapshot(term, 0, false);
        }
        long index = chunk.getLastIncludedIndex();
        boolean done = index <= commit;
        if (!done && sink.offer(chunk)) {
            journal.rebase(index, chunk.getLastIncludedTerm(), Durability.DURABLE);
            commit = index;
            applied = index;
            machine.install(index, SyncSink.SPACE);
            done = true;
        }
        announce();
        return Replies.installSnapshot(term, done ? 0 : sink.expected, done);
    }
}

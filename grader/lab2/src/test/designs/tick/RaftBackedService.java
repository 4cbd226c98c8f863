// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.node.*;
import io.multiraft.raft.*;
import io.multiraft.service.*;
import io.multiraft.storage.*;
import java.time.Duration;
import java.util.*;
import java.util.function.*;

/** Waiters are found by ticket, not by log index. One periodic sweep ends those that are overdue. */
final class RaftBackedService<C> implements ReplicatedService, StateMachine {
    private static final Duration SWEEP = Duration.ofMillis(100);

    private static final class Waiter {
        Consumer<Outcome> callback;
        long deadline;
        long index = Long.MAX_VALUE;
    }

    private record Parked(long index, long ticket, ByteString body) {}

    private final Queue<Parked> parked = new PriorityQueue<>(Comparator.comparingLong(Parked::index));
    private final RaftFactory raftFactory;
    private final List<Address> members;
    private final Application<C> application;
    private final ServiceOptions options;
    private final Map<Long, Waiter> waiters = new LinkedHashMap<>();

    private NodeContext ctx;
    private Raft raft;
    private Forest forest;
    private long nextTicket;
    private long applied;
    private long debt;

    RaftBackedService(
            RaftFactory raftFactory, List<Address> members, Application<C> application, ServiceOptions options) {
        this.raftFactory = raftFactory;
        this.members = members;
        this.application = application;
        this.options = options;
    }

    @Override
    public void start(NodeContext context, Services services) {
        ctx = context;
        nextTicket = ctx.random().nextLong();
        forest = new Forest(ctx.storage());
        applied = forest.applied();
        application.stateReplaced(forest);
        raft = raftFactory.create(new RaftConfig(members, options.raft()), this, this::onRole);
        raft.start(context, services);
        sweep();
    }

    private void sweep() {
        ctx.setTimer("service/sweep", SWEEP, this::sweep);
        finishAll(waiter -> waiter.deadline <= ctx.nowMicros(), new Outcome.TimedOut());
    }

    private void finishAll(Predicate<Waiter> which, Outcome outcome) {
        for (long ticket : List.copyOf(waiters.keySet())) {
            Waiter waiter = waiters.get(ticket);
            if (waiter != null && which.test(waiter)) {
                finish(ticket, outcome);
            }
        }
    }

    @Override
    public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
        long ticket = enlist(onOutcome);
        Proposal proposal =
                raft.propose(new Prepare(ticket, request.clientId(), request.sequence(), request.command()).encode());
        if (proposal instanceof Proposal.NotLeader notLeader) {
            finish(ticket, new Outcome.NotLeader(notLeader.leaderHint()));
        } else if (proposal instanceof Proposal.TooLarge tooLarge) {
            finish(ticket, new Outcome.TooLarge(tooLarge.limitBytes()));
        } else if (waiters.containsKey(ticket)) {
            waiters.get(ticket).index = ((Proposal.Accepted) proposal).index();
        }
    }

    private long enlist(Consumer<Outcome> callback) {
        Waiter waiter = new Waiter();
        waiter.callback = callback;
        waiter.deadline = ctx.nowMicros() + options.requestTimeout().toNanos() / 1000;
        waiters.put(nextTicket, waiter);
        return nextTicket++;
    }

    private void finish(long ticket, Outcome outcome) {
        Waiter waiter = waiters.remove(ticket);
        if (waiter != null) {
            waiter.callback.accept(outcome);
        }
    }

    @Override
    public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        submit(new ClientRequest(0, 0, command), onOutcome);
    }

    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        long ticket = enlist(onOutcome);
        raft.readIndex(result -> {
            if (result instanceof ReadIndex.Ready ready) {
                parked.add(new Parked(ready.index(), ticket, request.command()));
                serveReads();
            } else {
                finish(ticket, new Outcome.NotLeader(((ReadIndex.NotLeader) result).leaderHint()));
            }
        });
    }

    private void serveReads() {
        while (!parked.isEmpty() && parked.peek().index() <= applied) {
            Parked read = parked.poll();
            if (waiters.containsKey(read.ticket())) {
                finish(read.ticket(), new Outcome.Replied(application.read(application.decode(read.body()), forest)));
            }
        }
    }

    @Override
    public StateReader state() {
        return forest;
    }

    @Override
    public RaftStatus status() {
        return raft.status();
    }

    private void onRole(long term, Role role) {
        if (role != Role.LEADER && !waiters.isEmpty()) {
            finishAll(waiter -> true, new Outcome.NotLeader(raft.status().leader()));
        }
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    @Override
    public void apply(long index, ByteString command) {
        applied = index;
        forest.setApplied(index);
        if (!command.isEmpty()) {
            Prepare prepare = Prepare.decode(command);
            finish(prepare.ticket(), execute(prepare));
        }
        debt += command.size();
        if (debt >= options.compactAfterBytes()) {
            debt = 0;
            raft.compact(index);
        }
        serveReads();
    }

    private Outcome execute(Prepare prepare) {
        C command = application.decode(prepare.body());
        long scope = application.sessionScope(command);
        boolean tracked = prepare.sequence() != 0;
        Optional<ByteString> session = tracked ? forest.session(scope, prepare.client()) : Optional.empty();
        if (session.isPresent()) {
            long last = Keys.toLong(session.get(), 0);
            if (prepare.sequence() == last) {
                return new Outcome.Replied(session.get().substring(8));
            } else if (prepare.sequence() < last) {
                return new Outcome.Superseded();
            }
        }
        ExecutionResult result = application.execute(command, forest);
        if (tracked && result.isRecorded()) {
            ByteString value = Keys.ofLong(prepare.sequence()).concat(result.reply());
            forest.mergeSession(scope, new StoredRecord(Keys.ofLong(prepare.client()), value));
        }
        return new Outcome.Replied(result.reply());
    }

    @Override
    public Snapshot snapshot() {
        return new Snapshot(applied, ctx.storage().view());
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        ctx.storage()
                .write(
                        Durability.DURABLE,
                        WriteBatch.builder().replace(KEYSPACE, keyspace).build());
        applied = lastIncludedIndex;
        debt = 0;
        application.stateReplaced(forest); // after install
        finishAll(
                waiter -> waiter.index <= lastIncludedIndex,
                new Outcome.NotLeader(raft.status().leader()));
        serveReads();
    }
}

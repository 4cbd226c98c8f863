// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.lab2.ReplicatedStateMachine.Update;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.StateReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Connects Raft, the state machine and the pending requests of one server. */
final class RaftBackedService<C> implements ReplicatedService, ReplicatedStateMachine.Listener {
    private static final String TICK_TIMER = "service-tick";
    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);

    private final RaftFactory raftFactory;
    private final List<Address> members;
    private final Application<C> application;
    private final ServiceOptions options;

    private NodeContext context;
    private ReplicatedStateMachine<C> stateMachine;
    private Snapshotter snapshotter;
    private PendingProposals proposals;
    private PendingReads reads;
    private Raft raft;

    RaftBackedService(
            RaftFactory raftFactory, List<Address> members, Application<C> application, ServiceOptions options) {
        this.raftFactory = raftFactory;
        this.members = members;
        this.application = application;
        this.options = options;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        stateMachine = new ReplicatedStateMachine<>(context.storage(), application, this);
        snapshotter = new Snapshotter(context.storage(), options.compactAfterBytes());
        proposals = new PendingProposals(context.random());
        reads = new PendingReads(stateMachine::lookup);
        stateMachine.recover();
        // Proposals outlive a change of role: the entry that is applied at their index decides their outcome.
        raft = raftFactory.create(new RaftConfig(members, options.raft()), stateMachine, (term, role) -> {});
        raft.start(context, services);
        context.setTimer(TICK_TIMER, TICK_INTERVAL, this::tick);
    }

    @Override
    public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
        long key = proposals.add(request.clientId(), request.sequence(), newRequest(onOutcome));
        Entry entry = new Entry(key, request.clientId(), request.sequence(), request.command());
        Proposal proposal = raft.propose(entry.encode());
        if (proposal instanceof Proposal.Accepted accepted) {
            proposals.accepted(key, accepted.index());
        } else if (proposal instanceof Proposal.NotLeader notLeader) {
            proposals.complete(key, new Outcome.NotLeader(notLeader.leaderHint()));
        } else if (proposal instanceof Proposal.TooLarge tooLarge) {
            proposals.complete(key, new Outcome.TooLarge(tooLarge.limitBytes()));
        }
    }

    @Override
    public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        submit(new ClientRequest(0, Entry.NO_SESSION, command), onOutcome);
    }

    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        long key = reads.add(request.command(), newRequest(onOutcome));
        raft.readIndex(result -> {
            if (result instanceof ReadIndex.Ready ready) {
                reads.ready(key, ready.index());
                reads.applied(stateMachine.appliedIndex());
            } else if (result instanceof ReadIndex.NotLeader notLeader) {
                reads.complete(key, new Outcome.NotLeader(notLeader.leaderHint()));
            }
        });
    }

    @Override
    public StateReader state() {
        return stateMachine.state();
    }

    @Override
    public RaftStatus status() {
        return raft.status();
    }

    @Override
    public void entryApplied(Position position, Optional<Update> update) {
        snapshotter.applied(position).ifPresent(raft::compact);
        update.ifPresent(result -> proposals.applied(result.entry(), result.outcome()));
        releaseUpTo(position.index());
    }

    @Override
    public void snapshotRestored(Position position) {
        snapshotter.restored(position);
        releaseUpTo(position.index());
    }

    private void releaseUpTo(long index) {
        proposals.dropUpTo(index, () -> new Outcome.NotLeader(raft.status().leader()));
        reads.applied(index);
    }

    private RequestState newRequest(Consumer<Outcome> onOutcome) {
        return new RequestState(context.nowMicros() + options.requestTimeout().toNanos() / 1_000, onOutcome);
    }

    private void tick() {
        context.setTimer(TICK_TIMER, TICK_INTERVAL, this::tick);
        proposals.collectExpired(context.nowMicros());
        reads.collectExpired(context.nowMicros());
    }
}

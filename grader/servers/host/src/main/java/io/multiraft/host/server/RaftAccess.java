// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lets the host reach the Raft of a server, which the server's replicated service creates and keeps to itself. The
 * service is given this factory instead of the real one, and needs no code for transfers and membership changes.
 * Its requests to compact the log go through a {@link LogRetention}, and its entries and reads through an
 * {@link ApplyQueue}. Reads that arrive together share a read index ({@link ReadBatcher}).
 */
public final class RaftAccess implements RaftFactory {
    private final RaftFactory factory;
    private final GroupPosition position;
    private final Pacing pacing = new Pacing();
    private Optional<Raft> created = Optional.empty();
    private Optional<LogRetention> retention = Optional.empty();

    /** Wraps {@code factory} for the one server at {@code position}. */
    public RaftAccess(RaftFactory factory, GroupPosition position) {
        this.factory = factory;
        this.position = position;
    }

    @Override
    public Raft create(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        RaftConfig actual = position.joins() ? new RaftConfig(position.members(), config.options()) : config;
        ApplyQueue queue = pacing.createQueue(new ObservedStateMachine(stateMachine));
        created = Optional.of(factory.create(actual, queue, (term, role) -> {
            if (role != Role.LEADER) {
                queue.failReads();
            }
            roleListener.onRoleChange(term, role);
        }));
        return new HostedRaft(created.get(), queue);
    }

    /** Wraps the node that uses this factory, so that it applies entries at a pace that fits into memory. */
    Node pace(Node node) {
        return pacing.around(node);
    }

    /** From now on, the log is kept for members that lag. To be called when the service has started. */
    void startRetention(NodeContext context) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        retention = created.map(raft -> new LogRetention(context, raft, () -> membersOf(raft), heapBytes));
    }

    private List<Address> membersOf(Raft raft) {
        return raft.members().map(Members::all).orElse(position.members());
    }

    GroupPosition position() {
        return position;
    }

    /** The server's Raft; present once the service has started. */
    Optional<Raft> raft() {
        return created;
    }

    private final class ObservedStateMachine implements StateMachine {
        private final StateMachine machine;

        ObservedStateMachine(StateMachine machine) {
            this.machine = machine;
        }

        @Override
        public long appliedIndex() {
            return machine.appliedIndex();
        }

        @Override
        public void apply(long index, ByteString command) {
            if (retention.isPresent()) {
                retention.get().recordApplied(command.size());
            }
            machine.apply(index, command);
        }

        @Override
        public Snapshot snapshot() {
            retention.ifPresent(LogRetention::recordSnapshot);
            return machine.snapshot();
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {
            machine.install(lastIncludedIndex, keyspace);
        }
    }

    private final class HostedRaft implements Raft {
        private final Raft raft;
        private final ApplyQueue queue;
        private ReadBatcher reads;

        HostedRaft(Raft raft, ApplyQueue queue) {
            this.raft = raft;
            this.queue = queue;
        }

        @Override
        public void compact(long index) {
            if (retention.isPresent()) {
                retention.get().compact(index);
            } else {
                raft.compact(index);
            }
        }

        @Override
        public void start(NodeContext context, Services services) {
            reads = new ReadBatcher(context, raft::readIndex);
            raft.start(context, services);
        }

        @Override
        public Proposal propose(ByteString command) {
            return raft.propose(command);
        }

        @Override
        public RaftStatus status() {
            return queue.correct(raft.status());
        }

        @Override
        public void readIndex(Consumer<ReadIndex> onResult) {
            reads.add(result -> queue.completeRead(result, onResult));
        }

        @Override
        public ChangeResult transferLeadership(Address target) {
            return raft.transferLeadership(target);
        }

        @Override
        public ChangeResult changeMembers(MemberChange change) {
            return raft.changeMembers(change);
        }

        @Override
        public Optional<Members> members() {
            return raft.members();
        }
    }
}

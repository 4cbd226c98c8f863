// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A Raft node that the test controls: the test commits entries, changes the leader and confirms reads. */
final class FakeRaft implements Raft {
    private final StateMachine stateMachine;
    private final RoleListener listener;

    /** The log; the first entry has index {@code firstIndex}. */
    final List<ByteString> log = new ArrayList<>();

    /** The callback of each call of {@link #readIndex}; the test calls it to confirm or fail the read. */
    final List<Consumer<ReadIndex>> reads = new ArrayList<>();

    /** The index that was passed to each call of {@link #compact}. */
    final List<Long> compactions = new ArrayList<>();

    /** If true, {@link #propose} commits the entry before it returns, as in a single-member group. */
    boolean isSingleMember;

    private final long firstIndex;
    private long term = 1;
    private Role role = Role.LEADER;
    private Optional<Address> leader = Optional.of(new Address("n1"));
    private boolean isApplying;

    FakeRaft(StateMachine stateMachine, RoleListener listener) {
        this.stateMachine = stateMachine;
        this.listener = listener;
        this.firstIndex = stateMachine.appliedIndex() + 1;
    }

    @Override
    public void start(NodeContext context, Services services) {
        // nothing to start
    }

    @Override
    public Proposal propose(ByteString command) {
        if (role != Role.LEADER) {
            return new Proposal.NotLeader(leader);
        } else if (command.size() > 1_000) {
            return new Proposal.TooLarge(1_000);
        } else if (command.isEmpty()) {
            throw new IllegalArgumentException("a command must not be empty");
        }
        log.add(command);
        Proposal accepted = new Proposal.Accepted(firstIndex + log.size() - 1, term);
        if (isSingleMember && !isApplying) {
            commit();
        }
        return accepted;
    }

    /** Commits and applies everything in the log. */
    void commit() {
        isApplying = true;
        while (stateMachine.appliedIndex() < firstIndex + log.size() - 1) {
            long index = stateMachine.appliedIndex() + 1;
            stateMachine.apply(index, log.get((int) (index - firstIndex)));
        }
        isApplying = false;
    }

    /** Makes this node a follower of {@code newLeader} in a new term. */
    void becomeFollowerOf(String newLeader) {
        term++;
        role = Role.FOLLOWER;
        leader = Optional.of(new Address(newLeader));
        listener.onRoleChange(term, role);
    }

    @Override
    public RaftStatus status() {
        long last = firstIndex + log.size() - 1;
        return new RaftStatus(role, term, leader, last, stateMachine.appliedIndex(), firstIndex, last);
    }

    @Override
    public void compact(long index) {
        compactions.add(index);
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        reads.add(onResult);
    }
}

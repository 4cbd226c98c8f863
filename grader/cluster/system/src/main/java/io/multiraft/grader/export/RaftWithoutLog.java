// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.protobuf.ByteString;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.StateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes the place of a Raft whose log is damaged. It leads at once, so the service answers from its stored state. */
final class RaftWithoutLog implements Raft {
    private static final long TERM = 1;

    private final StateMachine machine;
    private final RoleListener roleListener;
    private NodeContext context;
    private long lastIndex;

    RaftWithoutLog(StateMachine machine, RoleListener roleListener) {
        this.machine = machine;
        this.roleListener = roleListener;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        lastIndex = machine.appliedIndex();
        context.setTimer("export/lead", Duration.ZERO, () -> roleListener.onRoleChange(TERM, Role.LEADER));
    }

    @Override
    public Proposal propose(ByteString command) {
        long index = ++lastIndex;
        machine.apply(index, command);
        return new Proposal.Accepted(index, TERM);
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(
                Role.LEADER, TERM, Optional.of(context.self()), lastIndex, lastIndex, lastIndex + 1, lastIndex);
    }

    @Override
    public void compact(long index) {
        // there is no log
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        onResult.accept(new ReadIndex.Ready(lastIndex));
    }
}

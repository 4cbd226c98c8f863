// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import java.util.Optional;
import java.util.function.Consumer;

/** A service starts its Raft with its own context. This wrapper keeps the timers of the two apart. */
record RaftWithOwnTimers(Raft raft) implements Raft {
    static RaftFactory around(RaftFactory factory) {
        return (config, stateMachine, roleListener) -> {
            Raft raft = factory.create(config, stateMachine, roleListener);
            return raft == null ? null : new RaftWithOwnTimers(raft); // the tests report a missing result
        };
    }

    @Override
    public void start(NodeContext context, Services services) {
        raft.start(new LayerContext(context, "raft"), services);
    }

    @Override
    public Proposal propose(ByteString command) {
        return raft.propose(command);
    }

    @Override
    public RaftStatus status() {
        return raft.status();
    }

    @Override
    public void compact(long index) {
        raft.compact(index);
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        raft.readIndex(onResult);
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

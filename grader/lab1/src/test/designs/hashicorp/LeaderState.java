// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One leadership: dispatches entries to the replications, and ends when a majority has been silent for too long. */
final class LeaderState implements RoleState {
    private static final String LEASE_TIMER = "lease";

    private final RaftServer raft;
    private final Commitment commitment;
    private final List<FollowerReplication> replications = new ArrayList<>();

    LeaderState(RaftServer raft) {
        this.raft = raft;
        commitment = new Commitment(raft.voters(), raft.logs().lastIndex() + 1, raft.fsm()::commit);
        for (Address peer : raft.peers()) {
            replications.add(new FollowerReplication(raft, peer, commitment));
        }
    }

    @Override
    public Role role() {
        return Role.LEADER;
    }

    @Override
    public void enter() {
        replications.forEach(FollowerReplication::start);
        dispatch(ByteString.EMPTY);
        checkLease();
    }

    @Override
    public void exit() {
        raft.context().cancelTimer(LEASE_TIMER);
        replications.forEach(FollowerReplication::stop);
    }

    /** Appends an entry, and returns its index. */
    long dispatch(ByteString command) {
        LogEntry entry = LogEntry.newBuilder()
                .setTerm(raft.currentTerm())
                .setCommand(command)
                .build();
        raft.logs().storeLogs(List.of(entry));
        long index = raft.logs().lastIndex();
        commitment.match(raft.context().self(), index);
        replications.forEach(FollowerReplication::trigger);
        return index;
    }

    private void checkLease() {
        Duration lease = raft.options().electionTimeoutMax().multipliedBy(2);
        long oldest = raft.context().nowMicros() - lease.toNanos() / 1_000;
        long contacted = 1
                + replications.stream()
                        .filter(each -> each.lastContactMicros() >= oldest)
                        .count();
        if (contacted < raft.quorumSize()) {
            raft.becomeFollower(raft.currentTerm(), null);
        } else {
            raft.context().setTimer(LEASE_TIMER, raft.options().electionTimeoutMin(), this::checkLease);
        }
    }
}

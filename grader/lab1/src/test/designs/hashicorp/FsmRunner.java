// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.NodeContext;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import java.time.Duration;

/** Feeds committed entries to the state machine, in events of its own. */
final class FsmRunner {
    private static final String TIMER = "fsm";

    private final NodeContext context;
    private final StateMachine stateMachine;
    private final LogStore logs;
    private long commitIndex;
    private long lastApplied;

    FsmRunner(NodeContext context, StateMachine stateMachine, LogStore logs) {
        this.context = context;
        this.stateMachine = stateMachine;
        this.logs = logs;
        lastApplied = stateMachine.appliedIndex();
        commitIndex = lastApplied;
    }

    long commitIndex() {
        return commitIndex;
    }

    long lastApplied() {
        return lastApplied;
    }

    void commit(long index) {
        if (index > commitIndex) {
            commitIndex = index;
            context.setTimer(TIMER, Duration.ZERO, this::applyCommitted);
        }
    }

    Snapshot snapshot() {
        return stateMachine.snapshot();
    }

    void restore(long index, String keyspace) {
        commitIndex = index;
        lastApplied = index;
        stateMachine.install(index, keyspace);
    }

    private void applyCommitted() {
        long last = commitIndex;
        while (lastApplied < last) {
            lastApplied++;
            stateMachine.apply(lastApplied, logs.getLog(lastApplied).getCommand());
        }
    }
}

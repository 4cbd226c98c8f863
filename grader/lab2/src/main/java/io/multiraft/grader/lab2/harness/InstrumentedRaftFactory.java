// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Wraps the Raft implementation under test and the service on top of it. Reports to the observers of the run which
 * entries are applied, which snapshots are installed, up to where logs are compacted, when the service gets a read
 * index, and which entries the service had already applied when it booted.
 *
 * @param serviceName the gRPC service whose commands are in the log
 * @param changes records what each entry changes
 * @param afterChange called with the applied index after each applied entry and each installed snapshot
 * @param wrapContext applied to the context with which the service starts Raft
 */
public record InstrumentedRaftFactory(
        RaftFactory delegate,
        String serviceName,
        Consumer<NodeEffect> report,
        ChangeRecorder changes,
        Consumer<Long> afterChange,
        UnaryOperator<NodeContext> wrapContext)
        implements RaftFactory {

    /** Creates a wrapper that passes the service's context to Raft unchanged. */
    public InstrumentedRaftFactory(
            RaftFactory delegate,
            String serviceName,
            Consumer<NodeEffect> report,
            ChangeRecorder changes,
            Consumer<Long> afterChange) {
        this(delegate, serviceName, report, changes, afterChange, UnaryOperator.identity());
    }

    @Override
    public Raft create(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        reportIndex("booted", stateMachine.appliedIndex());
        return new ReportingRaft(delegate.create(config, new ReportingStateMachine(stateMachine), roleListener));
    }

    private void reportIndex(String kind, long index) {
        report.accept(new NodeEffect.Report(kind, index));
    }

    private final class ReportingStateMachine implements StateMachine {
        private final StateMachine service;

        ReportingStateMachine(StateMachine service) {
            this.service = service;
        }

        @Override
        public long appliedIndex() {
            return service.appliedIndex();
        }

        @Override
        public void apply(long index, ByteString command) {
            report.accept(new NodeEffect.Applied(index, command));
            changes.apply(index, () -> CommandText.describe(command, serviceName), () -> service.apply(index, command));
            afterChange.accept(index);
        }

        @Override
        public Snapshot snapshot() {
            return service.snapshot();
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {
            service.install(lastIncludedIndex, keyspace);
            reportIndex("installed", lastIncludedIndex);
            afterChange.accept(lastIncludedIndex);
        }
    }

    private final class ReportingRaft implements Raft {
        private final Raft raft;

        ReportingRaft(Raft raft) {
            this.raft = raft;
        }

        @Override
        public void start(NodeContext context, Services services) {
            RaftStatusTask.register(services, raft::status);
            raft.start(wrapContext.apply(context), services);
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
            reportIndex("compacted", index);
        }

        @Override
        public void readIndex(Consumer<ReadIndex> onResult) {
            raft.readIndex(result -> {
                if (result instanceof ReadIndex.Ready ready) {
                    reportIndex(KvHarness.READ_INDEX, ready.index());
                }
                onResult.accept(result);
            });
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.lab4.harness.ExecutedWrite.StoredValue;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Wraps the store that a shard server uses to execute commands, and reports each executed write. It does not matter how
 * the server stores its buckets. Commands that the server rejects do not reach the store, and are not reported.
 */
final class InstrumentedShardFactory implements ShardFactory {
    /** Number of entries between two {@link KvHarness#STATE} reports. */
    private static final long REPORT_INTERVAL = 4;

    private final ShardFactory delegate;
    private final Consumer<NodeEffect> report;
    private final TrackedKeys keys;
    private final WrittenRecords records;
    private final ServiceData data;
    private MemberWrapper member;

    /** Whether the application has put a record since the previous entry was applied. */
    private boolean hasPut;

    private long writesBeforeEntry;

    /** The key of the Put or Append that the store is executing; empty at all other times. */
    private Optional<ByteString> keyBeingWritten = Optional.empty();

    InstrumentedShardFactory(
            ShardFactory delegate,
            Consumer<NodeEffect> report,
            TrackedKeys keys,
            WrittenRecords records,
            ServiceData data) {
        this.data = data;
        this.delegate = delegate;
        this.report = report;
        this.keys = keys;
        this.records = records;
    }

    @Override
    public ShardMember create(long gid, Application<KvCommand> store, ShardOptions options) {
        member = new MemberWrapper(delegate.create(gid, new ReportingStore(store), options));
        return member;
    }

    /**
     * At regular intervals, reports a hash over the configuration version and the served buckets. These depend on the
     * log only, so all servers must agree.
     */
    void afterChange(long index) {
        if (hasPut && data.writesOfServices() == writesBeforeEntry) {
            data.noteStateInMemory();
        }
        hasPut = false;
        writesBeforeEntry = data.writesOfServices();

        if (index % REPORT_INTERVAL == 0 && member.service != null) {
            CallRecorder.outsideOfEvents(() -> reportState(index));
        }
    }

    private void reportState(long index) {
        StatusReply status = member.status(StatusRequest.getDefaultInstance());
        long hash = SimRandom.mix(0, status.getConfigVersion());
        for (BucketState bucket : status.getBucketsList()) {
            if (bucket.getStatus() == BucketStatus.SERVING) {
                hash = SimRandom.mix(hash, bucket.getBucket());
            }
        }
        report.accept(new NodeEffect.Report(KvHarness.STATE, hash, index));
    }

    /** The replicated state of the server, which must have started. */
    StateReader state() {
        return member.service.state();
    }

    /** Registers the tasks that inspect the state. Call this after the server has started. */
    void registerTask(Services services) {
        services.handleTask(WrittenRecords.TASK, (ignored, reply) -> reply.send(records.findIn(state())));
        ServiceData.registerTask(services, this::state);
    }

    /** Reports each write that the store executes. */
    private final class ReportingStore extends StoreWrapper {

        ReportingStore(Application<KvCommand> store) {
            super(store);
        }

        @Override
        public ExecutionResult execute(KvCommand command, State state) {
            if (command.getOperation() == Operation.GET) {
                return super.execute(command, state);
            }
            Map<ByteString, StoredValue> before = new LinkedHashMap<>();
            keys.inSameBucket(command.getKey()).forEach(key -> before.put(key, storedValue(key, state)));
            keyBeingWritten =
                    command.getOperation() == Operation.DELETE ? Optional.empty() : Optional.of(command.getKey());
            ExecutionResult result = super.execute(command, state);
            keyBeingWritten = Optional.empty();
            ExecutedWrite write = new ExecutedWrite(command, before, storedValue(command.getKey(), state));
            report.accept(new NodeEffect.Report(ShardHarness.EXECUTED, 0, write));
            return result;
        }

        private StoredValue storedValue(ByteString key, StateReader state) {
            KvReply reply = get(key, state);
            return reply.getError() == ErrorCode.OK ? StoredValue.of(reply.getValue()) : StoredValue.ABSENT;
        }
    }

    /** Wraps the shard server under test, and records whether it was started and what its store writes. */
    private final class MemberWrapper implements ShardMember {
        private final ShardMember delegate;
        /** Null until the server has started. */
        private ReplicatedService service;

        MemberWrapper(ShardMember delegate) {
            this.delegate = delegate;
        }

        @Override
        public Application<?> application() {
            return new PutObservingApplication<>(delegate.application(), (stateKey, value) -> {
                hasPut = true;
                keyBeingWritten.ifPresent(key -> records.add(key, stateKey, value));
            });
        }

        @Override
        public void start(NodeContext context, ReplicatedService service, ConfigClient config) {
            delegate.start(context, service, config);
            this.service = service;
        }

        @Override
        public void doCommand(ShardRequest request, Reply<KvReply> reply) {
            delegate.doCommand(request, reply);
        }

        @Override
        public void pull(PullRequest request, Reply<PullReply> reply) {
            delegate.pull(request, reply);
        }

        @Override
        public void push(PushRequest request, Reply<PushReply> reply) {
            delegate.push(request, reply);
        }

        @Override
        public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
            delegate.delete(request, reply);
        }

        @Override
        public StatusReply status(StatusRequest request) {
            return delegate.status(request);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.harness.ChangeRecorder;
import io.multiraft.grader.lab2.harness.InstrumentedRaftFactory;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.lab4.harness.ExecutedWrite.StoredValue;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardServer;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.storage.WriteBatch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A shard server under test that reports each write which its store executes. It does not matter how the server stores
 * its buckets. Commands that the server rejects do not reach the store, and are not reported.
 */
final class InstrumentedShardServer implements Node {
    /** Number of entries between two {@link KvHarness#STATE} reports. */
    private static final long REPORT_INTERVAL = 4;

    private final ShardHarness harness;
    private final Consumer<NodeEffect> report;
    private final ShardServer server;
    private ShardMember member;
    private ReplicatedService service;
    private boolean hasStarted;

    /** Whether the application has put a record since the previous entry was applied. */
    private boolean hasPut;

    private long writesBeforeEntry;

    /** The key of the Put or Append that the store is executing; empty at all other times. */
    private Optional<ByteString> keyBeingWritten = Optional.empty();

    InstrumentedShardServer(ShardHarness harness, long gid, List<Address> members, Consumer<NodeEffect> report) {
        this.harness = harness;
        this.report = report;
        Implementations code = harness.implementations();
        ChangeRecorder changes = new ChangeRecorder(report);
        changes.onWrite(this::noteWrite);
        ShardLayers layers = new ShardLayers(
                new InstrumentedRaftFactory(
                        code.raft(),
                        ShardKvServiceGrpc.SERVICE_NAME,
                        report,
                        changes,
                        this::afterChange,
                        harness.data()::observeRaft),
                (raft, group, application, options) -> service =
                        changes.observe(code.service().create(raft, group, changes.observe(application), options)),
                code.kvStore(),
                (ownGid, store, options) -> member = code.shard().create(ownGid, new ReportingStore(store), options));
        this.server = new ShardServer(layers, gid, members, harness.configServers(), harness.options());
    }

    @Override
    public void start(NodeContext context, Services services) {
        server.start(harness.data().observeServer(context), services);
        hasStarted = true;
        services.handleTask(
                WrittenRecords.TASK, (_, reply) -> reply.send(harness.records().findIn(service.state())));
        ServiceData.registerTask(services, service::state);
        KvHarness.showStore(harness.implementations(), service::state);
    }

    private void noteWrite(WriteBatch.Operation write) {
        if (write instanceof WriteBatch.Put put) {
            hasPut = true;
            keyBeingWritten.ifPresent(key -> harness.records().add(key, put.key(), put.value()));
        }
    }

    /**
     * At regular intervals, reports a hash over the configuration version and the served buckets. These depend on the
     * log only, so all servers must agree.
     */
    private void afterChange(long index) {
        if (hasPut && harness.data().writesOfServices() == writesBeforeEntry) {
            harness.data().noteStateInMemory();
        }
        hasPut = false;
        writesBeforeEntry = harness.data().writesOfServices();

        if (index % REPORT_INTERVAL == 0 && hasStarted) {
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
            harness.keys().inSameBucket(command.getKey()).forEach(key -> before.put(key, storedValue(key, state)));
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
}

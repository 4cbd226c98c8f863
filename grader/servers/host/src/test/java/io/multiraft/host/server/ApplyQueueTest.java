// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A scripted Raft commits entries of one byte, each of which writes a large value. */
class ApplyQueueTest {
    private static final Address SELF = new Address("n1");
    private static final ByteString SMALL = Keys.ofText("+");
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

    private final Pacing pacing = new Pacing();
    private final List<Long> applied = new ArrayList<>();
    private final ApplyQueue queue = pacing.createQueue(new Machine());
    private final Set<String> timers = new TreeSet<>();
    private final List<NodeEffect> effects = new ArrayList<>();
    private NodeRuntime runtime;
    private NodeContext context;

    private final class Machine implements StateMachine {
        @Override
        public long appliedIndex() {
            return Iterables.getLast(applied, 0L);
        }

        @Override
        public void apply(long index, ByteString command) {
            assertThat(index).isEqualTo(appliedIndex() + 1);
            applied.add(index);
            context.storage().write(Durability.RELAXED, WriteBatch.put(KEYSPACE, SMALL, LARGE));
        }

        @Override
        public Snapshot snapshot() {
            return new Snapshot(appliedIndex(), context.storage().view());
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {
            applied.add(lastIncludedIndex);
        }
    }

    @BeforeEach
    void start() {
        Node node = (nodeContext, services) -> {
            context = nodeContext;
            services.handle(RaftServiceGrpc.getAppendEntriesMethod(), request -> {
                commit((int) Math.max(0, request.getLeaderCommit() - queue.appliedIndex()), SMALL);
                return AppendEntriesReply.getDefaultInstance();
            });
            services.handle(
                    RaftServiceGrpc.getInstallSnapshotMethod(), request -> InstallSnapshotReply.getDefaultInstance());
        };
        runtime = new NodeRuntime(SELF, report -> pacing.around(node), new VolatileStorage(), new Random(1));
        deliver(new NodeEvent.Start());
    }

    private List<NodeEffect> deliver(NodeEvent event) {
        List<NodeEffect> added = runtime.deliver(event, 0);
        Iterables.filter(added, NodeEffect.SetTimer.class).forEach(timer -> timers.add(timer.name()));
        effects.addAll(added);
        return added;
    }

    private void commit(int entries, ByteString command) {
        for (int i = 0; i < entries; i++) {
            queue.apply(queue.appliedIndex() + 1, command);
        }
    }

    private void fireAllTimers() {
        deliver(new NodeEvent.TimerFired("none")); // collects the effects of the test's own calls
        while (!timers.isEmpty()) {
            String name = timers.iterator().next();
            timers.remove(name);
            assertThat(deliver(new NodeEvent.TimerFired(name)))
                    .filteredOn(NodeEffect.Write.class::isInstance)
                    .hasSizeLessThanOrEqualTo(12);
        }
    }

    private <Q extends MessageLite> boolean isAnswered(MethodDescriptor<Q, ?> method, Q request) {
        return deliver(new NodeEvent.Request(1, SELF, method.getFullMethodName(), request.toByteString())).stream()
                .anyMatch(NodeEffect.Reply.class::isInstance);
    }

    @Test
    void allEntriesAreAppliedInTurnsWithoutAnotherMessage() {
        commit(100, SMALL);
        assertThat(applied).hasSize(4);
        assertThat(queue.appliedIndex()).isEqualTo(100);
        assertThat(queue.correct(new RaftStatus(Role.FOLLOWER, 1, Optional.empty(), 100, 100, 1, 100))
                        .lastApplied())
                .isEqualTo(4);
        fireAllTimers();
        assertThat(applied).hasSize(100);
    }

    @Test
    void aWholeBatchOfLargeCommandsIsAppliedAtOnce() {
        commit(8, LARGE);
        assertThat(applied).hasSize(8);
    }

    @Test
    void aFollowerRepliesToNewEntriesBeforeItAppliesTheCommittedOnes() {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .addEntries(LogEntry.newBuilder().setCommand(SMALL))
                .setLeaderCommit(2)
                .build();
        assertThat(isAnswered(RaftServiceGrpc.getAppendEntriesMethod(), request))
                .isTrue();
        assertThat(applied).isEmpty();
        fireAllTimers();
        assertThat(applied).containsExactly(1L, 2L);
    }

    @Test
    void aHeartbeatAppliesItsEntriesAtOnce() {
        AppendEntriesRequest heartbeat =
                AppendEntriesRequest.newBuilder().setLeaderCommit(2).build();
        assertThat(isAnswered(RaftServiceGrpc.getAppendEntriesMethod(), heartbeat))
                .isTrue();
        assertThat(applied).containsExactly(1L, 2L);
    }

    @Test
    void theReadsOfABatchShareOneIndexButALaterReadDoesNot() {
        List<Consumer<ReadIndex>> requests = new ArrayList<>();
        List<ReadIndex> results = new ArrayList<>();
        ReadBatcher reads = new ReadBatcher(context, requests::add);
        reads.add(results::add);
        reads.add(results::add);
        assertThat(requests).isEmpty();
        fireAllTimers();
        reads.add(results::add);
        fireAllTimers();

        ReadIndex first = new ReadIndex.Ready(7);
        ReadIndex second = new ReadIndex.NotLeader(Optional.empty());
        assertThat(requests).hasSize(2);
        requests.get(0).accept(first);
        requests.get(1).accept(second);
        assertThat(results).containsExactly(first, first, second);
    }

    @Test
    void aReadWaitsForItsIndex() {
        List<Integer> seen = new ArrayList<>();
        commit(20, SMALL);
        queue.completeRead(new ReadIndex.Ready(25), result -> seen.add(applied.size()));
        queue.completeRead(new ReadIndex.Ready(20), result -> seen.add(applied.size()));
        commit(20, SMALL);
        fireAllTimers();
        assertThat(seen).containsExactly(20, 25);
    }

    @Test
    void aWaitingReadFailsOnceWhenTheLeaderStepsDown() {
        List<ReadIndex> results = new ArrayList<>();
        commit(20, SMALL);
        queue.completeRead(new ReadIndex.Ready(20), results::add);
        queue.failReads();
        fireAllTimers();
        assertThat(results).containsExactly(new ReadIndex.NotLeader(Optional.empty()));
        assertThat(applied).hasSize(20);
    }

    @Test
    void onlyASnapshotBeyondTheWaitingEntriesReplacesThem() {
        commit(20, SMALL);
        assertThat(isAnswered(RaftServiceGrpc.getInstallSnapshotMethod(), snapshotAt(20)))
                .isFalse();
        assertThat(isAnswered(RaftServiceGrpc.getInstallSnapshotMethod(), snapshotAt(50)))
                .isTrue();
        queue.install(50, "incoming");
        commit(1, SMALL);
        fireAllTimers();
        assertThat(applied).containsExactly(1L, 2L, 3L, 4L, 50L, 51L);
    }

    @Test
    void aSnapshotIsSentOnlyWithItsOwnIndex() {
        commit(20, SMALL);
        List<Long> terms = new ArrayList<>();
        try (Snapshot snapshot = queue.snapshot()) {
            for (long index : List.of(snapshot.lastIncludedIndex(), 20L)) {
                context.call(
                        SELF,
                        RaftServiceGrpc.getInstallSnapshotMethod(),
                        snapshotAt(index),
                        CallOptions.DEFAULT,
                        reply -> terms.add(reply.getTerm()));
            }
        }
        fireAllTimers();
        assertThat(Iterables.filter(effects, NodeEffect.Call.class))
                .extracting(NodeEffect.Call::payload)
                .containsExactly(snapshotAt(4).toByteString());
        assertThat(terms).containsExactly(8L);
    }

    private static InstallSnapshotRequest snapshotAt(long index) {
        return InstallSnapshotRequest.newBuilder()
                .setTerm(7)
                .setLastIncludedIndex(index)
                .build();
    }

    @Test
    void aFullQueueTakesHeartbeatsButNoLargeRequests() {
        AppendEntriesRequest large = AppendEntriesRequest.newBuilder()
                .addEntries(LogEntry.newBuilder().setCommand(LARGE))
                .build();
        commit(50, LARGE);
        assertThat(isAnswered(RaftServiceGrpc.getAppendEntriesMethod(), AppendEntriesRequest.getDefaultInstance()))
                .isTrue();
        assertThat(isAnswered(RaftServiceGrpc.getAppendEntriesMethod(), large)).isFalse();
        fireAllTimers();
        assertThat(isAnswered(RaftServiceGrpc.getAppendEntriesMethod(), large)).isTrue();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.tests.lab1.ScriptedFollower;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What the reference does although no rule demands it, so that no graded test checks it. */
class ReferencePromisesTest {
    private static final Implementations REFERENCE = new Implementations(RunFixture.reference(List.of(Layer.values())));
    private static final List<Address> ALONE = List.of(RaftHarness.address(1));
    private static final KvClientOptions OPTIONS =
            new KvClientOptions(Duration.ofMillis(600), Duration.ofMillis(500), Duration.ofSeconds(10));

    /** A state machine that only reports an index. */
    private record StateAt(long appliedIndex) implements StateMachine {
        @Override
        public void apply(long index, ByteString command) {}

        @Override
        public Snapshot snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void install(long lastIncludedIndex, String keyspace) {}
    }

    private static Trial.Context context(String step) {
        return new GradingSession(REFERENCE, 1).contextOf(step, 1);
    }

    private static void boot(Node node) {
        new Simulation(1, NetworkModel.IN_ORDER, DiskModel.FAST).addNode(ALONE.get(0), report -> node);
    }

    private static void bootRaft(long appliedIndex, Consumer<Raft> afterStart) {
        boot((context, services) -> {
            Raft raft = REFERENCE
                    .raft()
                    .create(new RaftConfig(ALONE, RaftOptions.DEFAULT), new StateAt(appliedIndex), (term, role) -> {});
            raft.start(context, services);
            afterStart.accept(raft);
        });
    }

    @Test
    void raftRefusesWrongArgumentsAndAStateMachineAheadOfItsLog() {
        assertThatThrownBy(() -> bootRaft(0, raft -> raft.propose(ByteString.EMPTY)))
                .hasMessageContaining("the command must not be empty");
        assertThatThrownBy(() -> bootRaft(0, raft -> raft.compact(1))).hasMessageContaining("lastApplied is 0");
        assertThatThrownBy(() -> bootRaft(7, raft -> {})).hasMessageContaining("up to index 7");
    }

    @Test
    void aLeaderClosesTheSnapshotOfASilentFollower() {
        RaftNodeUnderTest n1 = new RaftTrial(context("1D")).nodeWithScriptedPeers(3);
        LogEntry[] log = RaftNodeUnderTest.logWithTerms(1, 1);
        n1.setEntriesPerCompaction(1);
        n1.restart();
        n1.receive(peer(N2).inTerm(1).entries(log).leaderCommit(2));
        n1.becomeLeader();
        ScriptedFollower[] onlyN2 = ScriptedFollower.allOf(n1, 2, log);
        n1.receiveRejection(n1.awaitAppendEntries(N3, "a heartbeat", any -> true), 0, 1);

        ScriptedFollower.respondFor(n1, Duration.ofSeconds(1), onlyN2);
        assertThat(n1.openSnapshots()).isOne();
        ScriptedFollower.respondFor(n1, Duration.ofSeconds(10), onlyN2);
        assertThat(n1.openSnapshots()).isZero();
    }

    @Test
    void theServiceRefusesASnapshotOfAnotherIndex() {
        List<StateMachine> machines = new ArrayList<>();
        RaftFactory observed = (config, machine, listener) -> {
            machines.add(machine);
            return REFERENCE.raft().create(config, machine, listener);
        };
        Node server = (context, services) -> {
            REFERENCE
                    .service()
                    .create(observed, ALONE, REFERENCE.kvStore().create(KvLimits.DEFAULT), ServiceOptions.DEFAULT)
                    .start(context, services);
            machines.get(0).install(5, "incoming");
        };

        assertThatThrownBy(() -> boot(server))
                .hasMessageContaining("the snapshot's last included index is 5, but it contains the state at index 0");
    }

    @Test
    void aClientNeedsAServer() {
        assertThatThrownBy(() -> REFERENCE.kvClient().create(List.of(), OPTIONS))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aClientThatGivesUpSaysWhy() {
        assertThat(reasonAfter(10_000))
                .isEqualTo("17 attempts; no reply from n2 for 400 ms; last error: n1 did not reply within 600 ms");
        assertThat(reasonAfter(30)).isEqualTo("1 attempt; no reply from n1 for 30 ms");
        assertThat(reasonAfter(100, ErrorCode.NOT_LEADER)).isEqualTo("1 attempt; last error: n1 returned NOT_LEADER");
        assertThat(reasonAfter(10_000, ErrorCode.SUPERSEDED))
                .isEqualTo("1 attempt; last error: n1 returned SUPERSEDED");
    }

    private static String reasonAfter(long deadlineMillis, ErrorCode... replies) {
        ClientUnderTest client = new KvTrial(context("2B"))
                .clientWithScriptedServers(3, OPTIONS.withDeadline(Duration.ofMillis(deadlineMillis)));
        PendingResult<KvResult> result = client.submit(KvCommands.command(Operation.PUT, "k", "v"));
        for (ErrorCode error : replies) {
            client.receiveReply(
                    client.awaitRequest(), KvReply.newBuilder().setError(error).build());
        }
        client.runMillis(deadlineMillis + 1);
        return ((KvResult.GaveUp) result.result().orElseThrow()).reason();
    }

    @Test
    void aRoutingClientNamesABucketWithoutAGroup() {
        ShardCluster cluster = new ShardTrial(context("4A")).cluster(1);
        PendingResult<KvResult> result =
                cluster.client(OPTIONS).submit(KvCommands.command(Operation.PUT, cluster.keyOf(7), "x"));

        cluster.runMillis(11_000);

        assertThat(((KvResult.GaveUp) result.result().orElseThrow()).reason())
                .contains("bucket 7 has no group: join one first");
    }

    @Test
    void theStatusOfAGroupNamesAPreviousOwnerThatDoesNotReply() {
        ShardCluster cluster = new ShardTrial(context("4B")).cluster(2);
        cluster.join(1);
        cluster.disconnectGroups(1, 2);
        cluster.join(2);

        cluster.runMillis(5_000);

        ScriptedPeer.Call status = cluster.simulation
                .addScriptedPeer(new Address("admin"))
                .send(cluster.awaitLeader(2), ShardKvServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        cluster.runMillis(100);

        assertThat(status.reply(StatusReply.parser())
                        .orElseThrow()
                        .getBuckets(0)
                        .getNote())
                .contains("of group 1 took too long");
    }
}

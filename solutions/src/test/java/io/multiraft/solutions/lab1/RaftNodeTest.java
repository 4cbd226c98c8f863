// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.solutions.SimulatedProcesses.SentRequest;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of whole groups. {@link SingleServerTest} tests the replies of one server. */
class RaftNodeTest {

    // ---- elections and replication ---------------------------------------------------------------------------------

    @Test
    void aSingleServerElectsItselfAndCommitsAtOnce() {
        TinyCluster cluster = TinyCluster.booted(1);
        cluster.run(500);
        assertThat(propose(cluster, 1, "x")).isEqualTo(new Proposal.Accepted(1, 1));
        assertThat(cluster.commands(1)).containsExactly("x");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 7})
    void groupsOfDifferentSizesElectALeaderAndApplyAcceptedCommands(int size) {
        TinyCluster cluster = TinyCluster.booted(size);
        cluster.run(2000);
        propose(cluster, "a", "b", "c");
        cluster.run(100);
        for (int server = 1; server <= size; server++) {
            assertThat(cluster.commands(server)).containsExactly("a", "b", "c");
            assertThat(cluster.raft(server).status().leader()).contains(TinyCluster.address(cluster.leader()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7})
    void withoutAMajorityNothingIsCommitted(int size) {
        TinyCluster cluster = TinyCluster.booted(size);
        cluster.run(2000);
        int leader = cluster.leader();
        int runningFollowers = Quorum.majority(size) - 2;
        IntStream.rangeClosed(1, size)
                .filter(server -> server != leader)
                .skip(runningFollowers)
                .forEach(cluster::crash);
        propose(cluster, leader, "x");
        cluster.run(1000);
        assertThat(cluster.commands(leader)).isEmpty();
    }

    @Test
    void aNewLeaderRepairsTheLogOfADeposedOne() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        int deposed = cluster.leader();
        propose(cluster, "shared");
        cluster.run(100);
        cluster.dropRequests(request -> involves(request, deposed));
        propose(cluster, deposed, "lost 1", "lost 2", "lost 3");
        cluster.run(2000);
        int leader = deposed % 3 + 1;
        if (cluster.raft(leader).status().role() != Role.LEADER) {
            leader = leader % 3 + 1;
        }
        propose(cluster, leader, "kept");
        cluster.run(100);

        cluster.dropRequests(request -> false);
        cluster.run(500);
        assertThat(cluster.leader()).isEqualTo(leader);
        for (int server = 1; server <= 3; server++) {
            assertThat(cluster.commands(server)).containsExactly("shared", "kept");
        }
    }

    @Test
    void lostEntriesAreSentAgain() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        cluster.dropRequests(RaftNodeTest::hasEntries);
        propose(cluster, "a", "b");
        cluster.run(30);
        cluster.dropRequests(request -> false);
        cluster.run(200);
        assertThat(cluster.commands(1)).containsExactly("a", "b");
        assertThat(cluster.commands(2)).containsExactly("a", "b");
        assertThat(cluster.commands(3)).containsExactly("a", "b");
    }

    @Test
    void followersLearnOfACommitWithinAHeartbeatInterval() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        propose(cluster, "x");
        cluster.run(60);
        assertThat(cluster.commands(cluster.follower())).containsExactly("x");
    }

    // ---- rejected proposals ----------------------------------------------------------------------------------------

    @Test
    void followersRejectCommandsAndNameTheLeader() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        Proposal rejected = propose(cluster, cluster.follower(), "x");
        assertThat(rejected).isInstanceOf(Proposal.NotLeader.class);
        assertThat(((Proposal.NotLeader) rejected).leaderHint()).contains(TinyCluster.address(cluster.leader()));
    }

    @Test
    void emptyAndTooLongCommandsAreRejected() {
        TinyCluster cluster = TinyCluster.booted(1);
        cluster.run(1000);
        int limit = RaftOptions.DEFAULT.maxCommandBytes();
        assertThat(propose(cluster, 1, "x".repeat(limit))).isInstanceOf(Proposal.Accepted.class);
        assertThat(propose(cluster, 1, "x".repeat(limit + 1))).isEqualTo(new Proposal.TooLarge(limit));
        assertThatThrownBy(() -> propose(cluster, 1, "")).isInstanceOf(IllegalArgumentException.class);
    }

    // ---- network traffic -------------------------------------------------------------------------------------------

    @Test
    void eachCommandIsSentOnceToEachFollower() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        for (int i = 0; i < 50; i++) {
            propose(cluster, "command " + i);
            cluster.run(i % 3);
        }
        cluster.run(200);
        assertThat(cluster.commands(1)).hasSize(50);
        assertThat(entriesSent(cluster)).isEqualTo(100);
    }

    @Test
    void fewCommandsAreSentToACrashedFollower() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        int follower = cluster.follower();
        cluster.crash(follower);
        String command = "x".repeat(10_000);
        for (int i = 0; i < 200; i++) {
            propose(cluster, command);
            cluster.run(10);
        }
        long bytes = cluster.sent.stream()
                .filter(request -> request.to().equals(TinyCluster.address(follower)))
                .mapToLong(request -> request.payload().size())
                .sum();
        assertThat(bytes).isLessThan(100_000);
        assertThat(cluster.commands(cluster.leader())).hasSize(200);

        cluster.boot(follower);
        cluster.run(300);
        assertThat(cluster.commands(follower)).hasSize(200);
    }

    @Test
    void onlyARequestWithASingleEntryMayExceedTheSizeLimit() {
        TinyCluster cluster = new TinyCluster(3, RaftOptions.DEFAULT.withMaxPayloadBytes(1000));
        IntStream.rangeClosed(1, 3).forEach(cluster::boot);
        cluster.run(1000);
        int lagging = cluster.follower();
        cluster.crash(lagging);
        for (int i = 0; i < 20; i++) {
            propose(cluster, "x".repeat(300));
        }
        propose(cluster, "y".repeat(5000), "z");
        cluster.run(100);
        cluster.boot(lagging);
        cluster.run(500);

        assertThat(cluster.commands(lagging)).hasSize(22);
        for (SentRequest request : cluster.sent) {
            if (hasEntries(request)) {
                int entries = entryCount(request);
                // 1000 bytes of entries, and less than 100 bytes of other fields
                assertThat(request.payload().size() < 1100 || entries == 1).isTrue();
            }
        }
    }

    // ---- restarts --------------------------------------------------------------------------------------------------

    @Test
    void aGroupRecoversFromAPowerFailure() {
        TinyCluster cluster = TinyCluster.booted(3);
        cluster.run(1000);
        propose(cluster, "a", "b");
        cluster.run(100);
        List<RaftStatus> before = IntStream.rangeClosed(1, 3)
                .mapToObj(server -> cluster.raft(server).status())
                .toList();
        IntStream.rangeClosed(1, 3).forEach(cluster::crash);
        IntStream.rangeClosed(1, 3).forEach(cluster::boot);
        for (int server = 1; server <= 3; server++) {
            RaftStatus now = cluster.raft(server).status();
            assertThat(now.term()).isEqualTo(before.get(server - 1).term());
            assertThat(now.lastIndex()).isEqualTo(2);
            assertThat(now.role()).isEqualTo(Role.FOLLOWER);
            assertThat(now.lastApplied()).isEqualTo(now.commitIndex()).isLessThanOrEqualTo(2);
        }
        cluster.run(2000);
        propose(cluster, "c");
        cluster.run(100);
        for (int server = 1; server <= 3; server++) {
            assertThat(cluster.commands(server)).containsExactly("a", "b", "c");
        }
    }

    @Test
    void aServerWhoseStoredTermIsMissingDoesNotBoot() {
        TinyCluster cluster = TinyCluster.booted(1);
        cluster.run(1000);
        propose(cluster, 1, "a", "b");
        cluster.crash(1);
        cluster.writeToDisk(
                1,
                WriteBatch.builder().delete("raft", Keys.ofText("currentTerm")).build());
        assertThatThrownBy(() -> cluster.boot(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aStateMachineAheadOfTheLogIsAnError() {
        TinyCluster cluster = TinyCluster.booted(1);
        cluster.writeToDisk(1, WriteBatch.put("data", Keys.ofText("appliedIndex"), Keys.ofLong(7)));
        cluster.crash(1);
        assertThatThrownBy(() -> cluster.boot(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("index 7");
    }

    // ---- compaction ------------------------------------------------------------------------------------------------

    @Test
    void aLaggingFollowerGetsASnapshotAndThenEntries() {
        TinyCluster cluster = new TinyCluster(3, RaftOptions.DEFAULT.withMaxPayloadBytes(200));
        IntStream.rangeClosed(1, 3).forEach(cluster::boot);
        cluster.run(1000);
        int lagging = cluster.follower();
        cluster.crash(lagging);
        for (int i = 1; i <= 30; i++) {
            propose(cluster, "command " + i);
            cluster.run(10);
        }
        compact(cluster, cluster.leader(), 25);
        cluster.boot(lagging);
        cluster.run(1000);

        assertThat(cluster.commands(lagging)).hasSize(30).endsWith("command 29", "command 30");
        assertThat(cluster.applied(lagging)).hasSizeLessThanOrEqualTo(5);
        assertThat(cluster.raft(lagging).status().firstIndex()).isGreaterThan(25);
        assertThat(chunksSent(cluster)).isGreaterThan(5);

        cluster.crash(lagging);
        cluster.boot(lagging);
        propose(cluster, "command 31");
        cluster.run(200);
        assertThat(cluster.commands(lagging)).hasSize(31);
    }

    @Test
    void aLostChunkIsSentAgain() {
        TinyCluster cluster = clusterWithLaggingFollower(30, 200);
        int lagging = cluster.follower();
        int[] chunks = {0};
        cluster.dropRequests(request -> isChunk(request) && chunks[0]++ % 3 == 0);
        cluster.boot(lagging);
        cluster.run(3000);
        assertThat(cluster.commands(lagging)).hasSize(30);
    }

    @Test
    void atMostOneMoreChunkIsSentAfterAFollowerCrashes() {
        TinyCluster cluster = clusterWithLaggingFollower(60, 100);
        int lagging = cluster.follower();
        cluster.boot(lagging);
        cluster.run(55);
        cluster.crash(lagging);
        long before = chunksSent(cluster);
        assertThat(before).isPositive();
        cluster.run(2000);
        assertThat(chunksSent(cluster)).isLessThanOrEqualTo(before + 1);
        cluster.boot(lagging);
        cluster.run(1000);
        assertThat(cluster.commands(lagging)).hasSize(60);
    }

    @Test
    void aFollowerCatchesUpIfTheEntriesAfterItsSnapshotAreCompacted() {
        TinyCluster cluster = clusterWithLaggingFollower(60, 100);
        int lagging = cluster.follower();
        cluster.boot(lagging);
        proposeAndCompact(cluster, 10);
        cluster.run(1000);

        assertThat(cluster.commands(lagging)).isEqualTo(cluster.commands(cluster.leader()));
        assertThat(indicesOfSentSnapshots(cluster)).hasSize(2);
    }

    @Test
    void theSnapshotOfASilentFollowerIsClosedAndItGetsANewOneWhenItReturns() {
        TinyCluster cluster = clusterWithLaggingFollower(60, 100);
        int lagging = cluster.follower();
        cluster.dropRequests(request -> isChunk(request) && chunksSent(cluster) > 3);
        cluster.boot(lagging);
        cluster.run(15_000);
        proposeAndCompact(cluster, 10);
        assertThat(snapshotsBeingSent(cluster))
                .as("for a follower that replies to heartbeats")
                .isOne();

        cluster.crash(lagging);
        cluster.run(11_000);
        assertThat(snapshotsBeingSent(cluster)).isZero();

        cluster.dropRequests(request -> false);
        cluster.boot(lagging);
        cluster.run(2000);
        assertThat(indicesOfSentSnapshots(cluster)).containsExactly(60L, 70L);
        assertThat(cluster.commands(lagging)).hasSize(70);
    }

    /**
     * A group of three; {@link TinyCluster#follower} has crashed and will need a snapshot of {@code entries} commands.
     */
    private static TinyCluster clusterWithLaggingFollower(int entries, int maxPayloadBytes) {
        TinyCluster cluster = new TinyCluster(3, RaftOptions.DEFAULT.withMaxPayloadBytes(maxPayloadBytes));
        IntStream.rangeClosed(1, 3).forEach(cluster::boot);
        cluster.run(1000);
        cluster.crash(cluster.follower());
        for (int i = 1; i <= entries; i++) {
            propose(cluster, "command " + i);
            cluster.run(10);
        }
        compact(cluster, cluster.leader(), entries);
        return cluster;
    }

    /** Proposes commands, then compacts the leader's log. */
    private static void proposeAndCompact(TinyCluster cluster, int commands) {
        for (int i = 1; i <= commands; i++) {
            propose(cluster, "more " + i);
            cluster.run(5);
        }
        compactAtLeader(cluster);
    }

    /** Compacts the leader's log up to lastApplied. */
    private static void compactAtLeader(TinyCluster cluster) {
        int leader = cluster.leader();
        compact(cluster, leader, cluster.raft(leader).status().lastApplied());
    }

    /** The last included indices of all snapshots that have been sent. */
    private static List<Long> indicesOfSentSnapshots(TinyCluster cluster) {
        return cluster.sent.stream()
                .filter(RaftNodeTest::isChunk)
                .map(request -> request.parse(RaftServiceGrpc.getInstallSnapshotMethod())
                        .getLastIncludedIndex())
                .distinct()
                .toList();
    }

    private static long snapshotsBeingSent(TinyCluster cluster) {
        RoleState.Leader leader = (RoleState.Leader) ((RaftNode) cluster.raft(cluster.leader())).role();
        return leader.followers().stream()
                .filter(follower -> follower.snapshotSender().isPresent())
                .count();
    }

    @Test
    void compactionIsDurableAndLimitedToAppliedEntries() {
        TinyCluster cluster = TinyCluster.booted(1);
        cluster.run(1000);
        propose(cluster, 1, "a", "b", "c");
        long before = cluster.disk(1).sizeBytes("raft");
        compact(cluster, 1, 2);
        compact(cluster, 1, 1);
        assertThat(cluster.raft(1).status().firstIndex()).isEqualTo(3);
        assertThat(cluster.disk(1).sizeBytes("raft")).isLessThan(before);
        assertThatThrownBy(() -> compact(cluster, 1, 4))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lastApplied is 3");
        cluster.crash(1);
        cluster.boot(1);
        cluster.run(1000);
        propose(cluster, 1, "d");
        assertThat(cluster.commands(1)).containsExactly("a", "b", "c", "d");
    }

    // ---- callbacks -------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aStateMachineMayProposeAndCompactDuringApply(int size) {
        TinyCluster cluster = TinyCluster.booted(size);
        cluster.duringApply((raft, index) -> {
            raft.compact(index);
            if (index < 10) {
                raft.propose(ByteString.copyFromUtf8("follow-up " + index));
            }
        });
        cluster.run(1000);
        propose(cluster, "first");
        cluster.run(500);
        for (int server = 1; server <= size; server++) {
            assertThat(cluster.commands(server)).hasSize(10).startsWith("first", "follow-up 1");
            assertThat(cluster.raft(server).status().firstIndex()).isEqualTo(11);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRoleListenerSeesTheNewRoleAndMayProposeAsLeader(int size) {
        TinyCluster cluster = new TinyCluster(size, RaftOptions.DEFAULT);
        List<Role> roles = new ArrayList<>();
        cluster.onRoleChange((raft, role) -> {
            roles.add(role);
            assertThat(raft.status().role()).isEqualTo(role);
            if (role == Role.LEADER) {
                assertThat(raft.propose(ByteString.copyFromUtf8("hello"))).isInstanceOf(Proposal.Accepted.class);
            }
        });
        IntStream.rangeClosed(1, size).forEach(cluster::boot);
        cluster.run(1000);
        assertThat(cluster.commands(cluster.leader())).containsExactly("hello");
        assertThat(roles).startsWith(Role.CANDIDATE).contains(Role.LEADER);
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private static void propose(TinyCluster cluster, String first, String... more) {
        propose(cluster, cluster.leader(), first);
        for (String command : more) {
            propose(cluster, cluster.leader(), command);
        }
    }

    private static void propose(TinyCluster cluster, int server, String first, String second, String... more) {
        propose(cluster, server, first);
        propose(cluster, server, second);
        for (String command : more) {
            propose(cluster, server, command);
        }
    }

    private static Proposal propose(TinyCluster cluster, int server, String command) {
        return cluster.on(server, raft -> raft.propose(ByteString.copyFromUtf8(command)));
    }

    private static void compact(TinyCluster cluster, int server, long index) {
        cluster.on(server, (Raft raft) -> {
            raft.compact(index);
            return index;
        });
    }

    private static boolean involves(SentRequest request, int server) {
        return request.from().equals(TinyCluster.address(server))
                || request.to().equals(TinyCluster.address(server));
    }

    private static int entryCount(SentRequest request) {
        return request.is(RaftServiceGrpc.getAppendEntriesMethod())
                ? request.parse(RaftServiceGrpc.getAppendEntriesMethod()).getEntriesCount()
                : 0;
    }

    private static boolean hasEntries(SentRequest request) {
        return entryCount(request) > 0;
    }

    private static boolean isChunk(SentRequest request) {
        return request.is(RaftServiceGrpc.getInstallSnapshotMethod());
    }

    private static long entriesSent(TinyCluster cluster) {
        return cluster.sent.stream().mapToLong(RaftNodeTest::entryCount).sum();
    }

    private static long chunksSent(TinyCluster cluster) {
        return cluster.sent.stream().filter(RaftNodeTest::isChunk).count();
    }
}

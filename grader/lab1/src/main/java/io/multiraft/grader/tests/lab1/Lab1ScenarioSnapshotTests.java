// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;

/** Scenarios for log compaction. Each server compacts its log every 10 entries, at other indices than the others. */
final class Lab1ScenarioSnapshotTests {
    private static final Limit COMPACTION_INTERVAL = new Limit("1D.1", 10);
    private static final int COMPACT_EVERY = (int) COMPACTION_INTERVAL.value();

    /** Limit for the persistent state without the snapshot: term, vote and about 20 short entries. */
    private static final Limit LOG_BYTES = new Limit("1D.1", 4_000);

    /** Limit for the same state after a follower has crashed while it received a snapshot. */
    private static final Limit LOG_BYTES_AFTER_CRASH = new Limit("1D.1", 12_000);

    // How long so many commands may take while a follower needs a snapshot.
    private static final Limit COMMANDS_DURING_TRANSFER = new Limit("1D.11", 20);
    private static final Limit TIME_OF_COMMANDS = new Limit("1D.11", 5, Limit.Unit.SECONDS);

    private static final Limit SLOW_REPLY = new Limit("1D.9", 300, Limit.Unit.MILLIS);

    /** Enough for a leader that sends each record in a chunk of its own. */
    private static final Limit SLOW_SNAPSHOT = new Limit("1D.9", 60, Limit.Unit.SECONDS);

    @Graded(step = "1D", points = 1, rules = "1D.1", runs = 3)
    void theLogStaysSmallOverAThousandCommands(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3, COMPACT_EVERY);
        for (int round = 0; round < 40; round++) {
            cluster.commit(25).onServers(2);
            cluster.awaitAllCaughtUp();
            expectSmallLogs(cluster);
        }
        crashAndRestartAll(cluster);
        cluster.commit(1).onServers(3);
        expectSmallLogs(cluster);
        checkCompactionAfterCrashDuringSnapshot(cluster);
        new Lab1TaskRuleTests().aLeaderCompactsItsLogWhileAFollowerIsSilent(trial);
        for (int size = 1; size <= 2; size++) {
            RaftCluster small = trial.cluster(size, COMPACT_EVERY);
            small.commit(20 * COMPACT_EVERY).onServers(size);
            expectSmallLogs(small);
        }
        makeServersMissEntries(trial.cluster(3, COMPACT_EVERY), false);
        makeServersMissEntries(trial.unreliableCluster(3, COMPACT_EVERY), true);
    }

    /**
     * A follower crashes while it receives a snapshot. The leader may have delayed its log compaction during the
     * transfer, but must not wait for the crashed follower.
     */
    private static void checkCompactionAfterCrashDuringSnapshot(RaftCluster cluster) {
        int follower = cluster.nodeAfter(cluster.awaitLeader());
        cluster.isolate(follower);
        cluster.commit(60).ofBytes(20_000).onServers(2);
        cluster.leaveBehind(follower, commands(cluster, 20_000));
        cluster.rejoin(follower);
        cluster.await(Duration.ofSeconds(5), () -> cluster.snapshotChunksSentTo(follower) > 0);
        cluster.crash(follower);
        cluster.commit(400).onServers(2);
        cluster.awaitCompaction(cluster.commitIndex() - 4L * COMPACT_EVERY, commands(cluster, 10));
        for (int node : cluster.others(follower)) {
            long bytes = cluster.raftStateBytes(node);
            Text facts = Text.of(
                    "raft-tests.log-kept-for-crashed-follower",
                    "n" + follower,
                    "n" + node,
                    LOG_BYTES_AFTER_CRASH.value(),
                    bytes);
            cluster.require(
                    LOG_BYTES_AFTER_CRASH.admits("lab1.cost.log-after-crash", bytes), Property.SIZE_BUDGET, facts);
        }
    }

    @Graded(step = "1D", points = 1, runs = 5)
    void aServerThatWasIsolatedGetsASnapshot(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3, COMPACT_EVERY);
        makeServersMissEntries(cluster, false);
        expectSnapshotsInstalled(cluster, 5);
    }

    @Graded(step = "1D", points = 1, runs = 5)
    void snapshotsAreInstalledInAnUnreliableNetwork(RaftTrial trial) {
        makeServersMissEntries(trial.unreliableCluster(3, COMPACT_EVERY), false);
        RaftCluster cluster = trial.unreliableCluster(3, COMPACT_EVERY);
        makeServersMissEntries(cluster, true);
        expectSnapshotsInstalled(cluster, 5);
    }

    @Graded(step = "1D", points = 1, runs = 5)
    void aServerThatWasDownGetsASnapshot(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3, COMPACT_EVERY);
        makeServersMissEntries(cluster, true);
        expectSnapshotsInstalled(cluster, 5);
    }

    @Graded(step = "1D", points = 1, rules = "1D.7", runs = 5)
    void allServersRestartFromASnapshotAndTheLogAfterIt(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3, COMPACT_EVERY);
        cluster.commit(COMPACT_EVERY + 1).onServers(3);
        crashAndRestartAll(cluster);
        cluster.commit(1).onServers(3);
        crashAndRestartAll(cluster); // saving that one command must not have deleted the snapshot
        cluster.commit(30 * COMPACT_EVERY).onServers(3); // without compaction, these exceed LOG_BYTES
        crashAndRestartAll(cluster);
        cluster.commit(1).onServers(3);
        expectSmallLogs(cluster);

        RaftCluster lossy = trial.unreliableCluster(3, COMPACT_EVERY);
        for (int round = 0; round < 5; round++) {
            lossy.commit(COMPACT_EVERY + lossy.random().nextInt(COMPACT_EVERY)).onServers(2);
            crashAndRestartAll(lossy);
            lossy.commit(1).onServers(3);
            expectSmallLogs(lossy);
        }
        LargeIndices.check(trial);
    }

    @Graded(step = "1D", points = 1, rules = "1D.8 1D.9 1D.11 1D.13", runs = 3)
    void aLargeSnapshotIsSentInChunksWhileNewCommandsAreCommitted(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3, COMPACT_EVERY);
        cluster.commit(1).onServers(3);
        int laggingServer = cluster.nodeAfter(cluster.awaitLeader());
        cluster.isolate(laggingServer);
        cluster.commit(80).ofBytes(20_000).onServers(2);
        cluster.leaveBehind(laggingServer, commands(cluster, 20_000));
        cluster.rejoin(laggingServer);
        Duration begin = cluster.now();
        cluster.commit((int) COMMANDS_DURING_TRANSFER.value())
                .ofBytes(20_000)
                .onServers(1); // short commands would make the state smaller
        Duration taken = cluster.now().minus(begin);
        Text snapshotSlowsCommits = Text.of("raft-tests.snapshot-slows-commits", "n" + laggingServer, taken.toMillis());
        cluster.require(taken.compareTo(timeOf(TIME_OF_COMMANDS)) <= 0, Property.LIVENESS, snapshotSlowsCommits);
        cluster.commit(1).onServers(3);
        cluster.awaitAllCaughtUp();
        expectSnapshotsInstalled(cluster, 1);
        Text fewChunks =
                Text.of("raft-tests.few-chunks", "n" + laggingServer, cluster.snapshotChunksSentTo(laggingServer));
        cluster.require(cluster.snapshotChunksSentTo(laggingServer) >= 3, Property.SIZE_BUDGET, fewChunks);
        checkSnapshotWithSlowReplies(cluster);
    }

    /** A leader may repeat a chunk before its reply arrives, but must still use that reply. */
    private static void checkSnapshotWithSlowReplies(RaftCluster cluster) {
        int follower = cluster.nodeAfter(cluster.awaitLeader());
        cluster.crash(follower);
        cluster.commit(80).ofBytes(20_000).onServers(2);
        cluster.leaveBehind(follower, commands(cluster, 20_000));
        long index = cluster.commitIndex();
        cluster.delayReplies(follower, "InstallSnapshot", timeOf(SLOW_REPLY));
        cluster.restart(follower);
        cluster.commit(1).onServers(2);
        cluster.require(
                cluster.await(timeOf(SLOW_SNAPSHOT), () -> cluster.lastApplied(follower) >= index),
                Property.LIVENESS,
                Text.of(
                        "raft-tests.slow-snapshot-never-ends",
                        cluster.address(follower),
                        SLOW_REPLY.amount(),
                        SLOW_SNAPSHOT.amount()));
    }

    // ---- steps and expectations -----------------------------------------------------------------------------------

    /**
     * Isolates followers and leaders in turn, or crashes them if {@code crash}. The victim often lags so far that
     * the other servers have already removed entries that it needs from their logs.
     */
    private static void makeServersMissEntries(RaftCluster cluster, boolean crash) {
        for (int round = 0; round < 10; round++) {
            cluster.commit(1).onServers(3);
            int leader = cluster.awaitLeader();
            int victim = round % 2 == 0 ? cluster.nodeAfter(leader) : leader;
            if (crash) {
                cluster.crash(victim);
            } else {
                cluster.isolate(victim);
                // an isolated leader accepts these commands, but cannot commit them
                cluster.proposeBurst(victim, 3 * COMPACT_EVERY, 10);
            }
            int extraCommands = COMPACT_EVERY / 2 + cluster.random().nextInt(COMPACT_EVERY);
            if (round % 4 < 2) {
                cluster.commit(2 * COMPACT_EVERY + extraCommands + COMPACT_EVERY / 2)
                        .onServers(2);
                cluster.leaveBehind(victim, commands(cluster, 10));
            } else {
                cluster.commit(extraCommands).onServers(2);
            }
            if (crash) {
                cluster.restart(victim);
            } else {
                cluster.rejoin(victim);
            }
            cluster.commit(1).onServers(3);
            cluster.awaitAllCaughtUp();
            expectSmallLogs(cluster);
            cluster.crash(victim);
            cluster.restart(victim);
            cluster.isolate(victim);
            cluster.runMillis(500); // the victim starts an election with the log that it has recovered from disk
            cluster.rejoin(victim);
        }
    }

    /** Commits some commands of this size on a majority. */
    private static Runnable commands(RaftCluster cluster, int bytes) {
        return () -> cluster.commit(COMPACT_EVERY / 2).ofBytes(bytes).onServers(2);
    }

    private static void crashAndRestartAll(RaftCluster cluster) {
        cluster.crashAll();
        cluster.restartAll();
    }

    private static void expectSmallLogs(RaftCluster cluster) {
        for (int node = 1; node <= cluster.size(); node++) {
            long bytes = cluster.raftStateBytes(node);
            long applied = cluster.lastApplied(node);
            Text facts =
                    Text.of("raft-tests.log-too-large", "n" + node, LOG_BYTES.value(), COMPACT_EVERY, applied, bytes);
            Efficiency.require(LOG_BYTES.admits("lab1.cost.log", bytes), Property.SIZE_BUDGET, () -> facts);
        }
    }

    private static void expectSnapshotsInstalled(RaftCluster cluster, int minimum) {
        Text facts = Text.of("raft-tests.few-snapshots", minimum, cluster.snapshotsInstalled());
        cluster.require(cluster.snapshotsInstalled() >= minimum, Property.LIVENESS, facts);
    }
}

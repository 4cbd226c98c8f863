// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Scenarios with crashes. The oracles check at every moment that no committed entry is lost or changed; the tests check
 * that the group makes progress.
 */
final class Lab1ScenarioPersistenceTests {
    private static final int ROUNDS = 1_000;

    @Graded(step = "1C", points = 1, runs = 10)
    void aGroupSurvivesRestartsOfAllServersTheLeaderOrAFollower(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        long index = cluster.commit(1).onServers(3);
        cluster.crashAll();
        cluster.restartAll();
        index = expectHigherIndex(index, cluster.commit(1).onServers(3), cluster);

        int leader = cluster.awaitLeader();
        cluster.crash(leader);
        cluster.restart(leader);
        index = expectHigherIndex(index, cluster.commit(1).onServers(3), cluster);

        leader = cluster.awaitLeader();
        cluster.crash(leader);
        index = expectHigherIndex(index, cluster.commit(1).onServers(2), cluster);
        cluster.restart(leader);
        index = expectHigherIndex(index, cluster.commit(1).onServers(3), cluster);

        int follower = cluster.nodeAfter(cluster.awaitLeader());
        cluster.crash(follower);
        index = expectHigherIndex(index, cluster.commit(5).onServers(2), cluster);
        cluster.restart(follower);
        expectHigherIndex(index, cluster.commit(1).onServers(3), cluster);
        cluster.awaitAllCaughtUp();
    }

    private static long expectHigherIndex(long previous, long index, RaftCluster cluster) {
        cluster.require(index > previous, Property.DURABILITY, Text.of("raft-tests.index-reused", previous, index));
        return index;
    }

    @Graded(step = "1C", points = 1, runs = 5)
    void fiveServersMakeProgressWithChangingMajorities(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        for (int round = 0; round < 5; round++) {
            cluster.commit(1).onServers(5);
            int leader = cluster.awaitLeader();
            int[] leaderAndFollowers =
                    IntStream.iterate(leader, cluster::nodeAfter).limit(5).toArray();
            cluster.crash(leaderAndFollowers[1], leaderAndFollowers[2]);
            cluster.commit(1).onServers(3);
            cluster.crash(leaderAndFollowers[0], leaderAndFollowers[3], leaderAndFollowers[4]);
            cluster.restart(leaderAndFollowers[1], leaderAndFollowers[2]);
            cluster.run(Duration.ofSeconds(1));
            cluster.restart(leaderAndFollowers[3]);
            cluster.commit(1).onServers(3);
            cluster.restart(leaderAndFollowers[4], leaderAndFollowers[0]);
        }
        cluster.commit(1).onServers(5);
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "1C", points = 1, runs = 10)
    void aRestartedLeaderBringsALaggingFollowerUpToDate(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.commit(1).onServers(3);
        int leader = cluster.awaitLeader();
        int isolatedServer = cluster.nodeAfter(leader);
        int upToDateServer = cluster.nodeAfter(isolatedServer);
        cluster.isolate(isolatedServer);
        cluster.commit(3).onServers(2);
        cluster.crash(leader, upToDateServer);
        cluster.rejoin(isolatedServer);
        cluster.run(Duration.ofSeconds(1));
        cluster.restart(leader);
        cluster.commit(1).onServers(2);
        cluster.restart(upToDateServer);
        cluster.commit(1).onServers(3);
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "1C", points = 1, rules = "1C.2", runs = 10)
    void serversThatRestartImmediatelyKeepTheirTermVoteAndLog(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.commit(1).onServers(3);
        int follower = cluster.nodeAfter(cluster.awaitLeader());
        long term = cluster.leaderTerm();
        cluster.crash(follower);
        cluster.restart(follower);
        cluster.expectStableLeader(Duration.ofSeconds(2), Text.of("raft-tests.follower-restarted", "n" + follower));
        Text facts = Text.of("raft-tests.restart-deposes-leader", term, cluster.leaderTerm());
        cluster.require(cluster.leaderTerm() == term, Property.LIVENESS, facts);

        for (int round = 0; round < 10; round++) {
            long previousTerm = cluster.leaderTerm();
            cluster.crash(cluster.awaitLeader());
            cluster.await(Duration.ofSeconds(10), () -> cluster.highestTerm() > previousTerm);
            IntStream.rangeClosed(1, cluster.size()).filter(cluster::isUp).forEach(node -> {
                // An election is in progress: the server may have voted, and may be asked for its vote again.
                cluster.crash(node);
                cluster.restart(node);
            });
            cluster.restartAll();
            cluster.commit(1).onServers(3);
        }
    }

    @Graded(step = "1C", points = 1, runs = 3)
    void leadersCrashWhileTheirEntriesAreBeingReplicated(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        SimRandom random = cluster.random();
        for (int round = 0; round < ROUNDS; round++) {
            Set<Integer> leaders = cluster.proposeToAll();
            cluster.runMillis(random.chancePermille(100) ? random.nextInt(500) : random.nextInt(13));
            leaders.forEach(cluster::crash);
            if (cluster.reachable().size() < 3) {
                cluster.restart(1 + random.nextInt(5));
            }
        }
        cluster.restartAll();
        expectProgress(cluster, 10, 10);
    }

    @Graded(step = "1C", points = 1, runs = 3)
    void anUnreliableNetworkOnlyDelaysCommands(RaftTrial trial) {
        RaftCluster cluster = trial.unreliableCluster(5, 0);
        long last = cluster.commit(1).onServers(1);
        for (int round = 1; round < 50; round++) {
            for (int i = 0; i < 4; i++) {
                cluster.proposeToAll();
            }
            last = expectHigherIndex(last, cluster.commit(1).onServers(1), cluster);
        }
        cluster.healNetwork();
        cluster.commit(1).onServers(5);
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "1C", points = 1, runs = 3)
    void leadersChangeWhileMessagesAreLostAndDelayed(RaftTrial trial) {
        RaftCluster cluster = trial.unreliableCluster(5, 0);
        SimRandom random = cluster.random();
        for (int round = 0; round < ROUNDS; round++) {
            if (round == ROUNDS / 2) {
                cluster.setMessageFaults(100, 20, 200, Duration.ofSeconds(2));
            }
            Set<Integer> leaders = cluster.proposeToAll();
            cluster.runMillis(random.chancePermille(100) ? random.nextInt(500) : random.nextInt(13));
            for (int leader : leaders) {
                if (cluster.reachable().contains(leader) && random.nextBoolean()) {
                    cluster.isolate(leader);
                }
            }
            int returning = 1 + random.nextInt(5);
            if (cluster.reachable().size() < 3 && !cluster.reachable().contains(returning)) {
                cluster.rejoin(returning);
            }
        }
        cluster.healNetwork();
        expectProgress(cluster, 5, 20);
    }

    @Graded(step = "1C", points = 1, runs = 5)
    void serversCrashAndAreIsolatedUnderLoad(RaftTrial trial) {
        commitDespiteRandomFaults(trial.cluster(5));
    }

    @Graded(step = "1C", points = 1, runs = 5)
    void serversCrashAndAreIsolatedUnderLoadInAnUnreliableNetwork(RaftTrial trial) {
        commitDespiteRandomFaults(trial.unreliableCluster(5, 0));
    }

    /** Isolates, crashes and recovers servers at random, but never affects more than two of five at a time. */
    private static void commitDespiteRandomFaults(RaftCluster cluster) {
        SimRandom random = cluster.random();
        cluster.commit(1).onServers(5);
        for (int round = 0; round < 20; round++) {
            int returning = 1 + random.nextInt(5);
            if (random.chancePermille(500) && !cluster.reachable().contains(returning)) {
                if (cluster.isUp(returning)) {
                    cluster.rejoin(returning);
                } else {
                    cluster.restart(returning);
                }
            }
            int victim = 1 + random.nextInt(5);
            if (random.chancePermille(400)
                    && cluster.reachable().contains(victim)
                    && cluster.reachable().size() > 3) {
                if (random.nextBoolean()) {
                    cluster.isolate(victim);
                } else {
                    cluster.crash(victim);
                }
            }
            for (int burst = 0; burst < 14; burst++) {
                cluster.proposeToAll();
                cluster.runMillis(50);
            }
        }
        cluster.heal();
        expectProgress(cluster, 1, 20);
    }

    /**
     * Checks after many faults that commands are committed again, and that enough leaders were elected and enough
     * entries committed.
     */
    private static void expectProgress(RaftCluster cluster, int minLeaders, int minCommitIndex) {
        cluster.commit(1).onServers(5);
        cluster.awaitAllCaughtUp();
        int leaders = cluster.leadersElected();
        Text facts = Text.of("raft-tests.little-progress", minLeaders, minCommitIndex, leaders, cluster.commitIndex());
        cluster.require(leaders >= minLeaders && cluster.commitIndex() >= minCommitIndex, Property.LIVENESS, facts);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Scenarios for log replication: which commands must be committed, which must not, and how many messages this takes.
 */
final class Lab1ScenarioReplicationTests {
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = timeOf(RaftLimits.CATCH_UP);

    // The requests for a burst of short commands, and the bytes for as many commands of a middle size.
    private static final Limit FEW_COMMANDS = new Limit("1B.16", 10);
    private static final Limit BURST_REQUESTS = new Limit("1B.16", 42);
    private static final Limit MIDDLE_COMMAND_BYTES = new Limit("1B.16", 5_000);
    private static final Limit REPLICATION_BYTES = new Limit("1B.16", 200_000);

    // The bytes that repair the logs of two followers.
    private static final Limit MISSING_COMMANDS = new Limit("1B.16", 50);
    private static final Limit REPAIR_BYTES = new Limit("1B.16", 500_000);

    // The rejections of a follower that gives conflict hints.
    private static final Limit REJECTIONS_PER_TERM = new Limit("1B.16", 2);
    private static final Limit OTHER_REJECTIONS = new Limit("1B.16", 10);

    // ---- without faults -------------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.8", runs = 5)
    void commandsGetConsecutiveIndicesOneByOneAndInBursts(RaftTrial trial) {
        for (int size : new int[] {1, 2, 3, 4, 5, 7}) {
            RaftCluster cluster = trial.cluster(size);
            cluster.run(Duration.ofSeconds(1));
            for (long index = 1; index <= cluster.commitIndex(); index++) {
                Text facts = Text.of("raft-tests.command-from-nowhere", index);
                cluster.require(!cluster.isClientCommand(index), Property.STATE_MACHINE_SAFETY, facts);
            }
            long first = cluster.commit(1).onServers(size);
            for (long expected = first + 1; expected <= first + 2; expected++) {
                long index = cluster.commit(1).onServers(size);
                cluster.require(
                        index == expected,
                        Property.PROTOCOL,
                        Text.of("raft-tests.gap-in-indices", first, first + 1, first + 2, index));
            }
            int leader = size == 1 ? 1 : cluster.awaitLeader();
            expectAllApplied(cluster, proposeBurst(cluster, leader, 50, 10), size);
        }
    }

    @Graded(step = "1B", points = 1, rules = "1B.16", runs = 10)
    void eachCommandIsSentOnceToEachFollowerInFewRequests(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        expectCheapCommands(trial, cluster);
        checkRequestsEndAfterFaults(cluster);
        cluster.silenceEachFollower(() -> cluster.commit(1).onServers(2));
        expectCheapCommands(trial, cluster);
    }

    private static void expectCheapCommands(RaftTrial trial, RaftCluster cluster) {
        cluster.commit(1).onServers(3);
        int leader = cluster.awaitLeader();
        long requestsBefore = cluster.requestsSent();
        Duration begin = cluster.now();
        expectAllApplied(cluster, proposeBurst(cluster, leader, (int) FEW_COMMANDS.value(), 10), 3);
        long sent = cluster.requestsSent() - requestsBefore;
        // one heartbeat to each of 2 followers every 50 ms
        long heartbeats = 2 * (1 + cluster.now().minus(begin).toMillis() / 50);
        Text tooManyRequests = Text.of("raft-tests.too-many-requests", BURST_REQUESTS.value(), heartbeats, sent);
        cluster.require(
                BURST_REQUESTS.admits("lab1.cost.burst-requests", Math.max(0, sent - heartbeats)),
                Property.RPC_BUDGET,
                tooManyRequests);

        long bytesBefore = cluster.bytesSent();
        cluster.commit((int) FEW_COMMANDS.value())
                .ofBytes((int) MIDDLE_COMMAND_BYTES.value())
                .onServers(3);
        long sentBytes = cluster.bytesSent() - bytesBefore;
        // The limit is twice what the commands need: there are other messages, and commands may be sent again.
        cluster.require(
                REPLICATION_BYTES.admits("lab1.cost.replication-bytes", sentBytes),
                Property.SIZE_BUDGET,
                Text.of("raft-tests.too-many-bytes", REPLICATION_BYTES.value(), sentBytes));

        trial.remarkOnSlowCommits(cluster);
    }

    /** Retries and duplicated replies must not start exchanges that go on forever. */
    private static void checkRequestsEndAfterFaults(RaftCluster cluster) {
        for (int round = 0; round < 2; round++) {
            int leader = cluster.awaitLeader();
            cluster.setMessageFaults(100, 100, 100, Duration.ofMillis(100));
            cluster.isolate(round == 0 ? leader : cluster.nodeAfter(leader));
            cluster.proposeBurst(leader, 5, 10);
            cluster.commit(10).onServers(2);
            cluster.heal();
            cluster.commit(1).onServers(3);
            cluster.expectFewRequestsWhileIdle();
        }
    }

    @Graded(step = "1B", points = 1, rules = "1B.16", runs = 3)
    void largeCommandsAreReplicatedOneByOneAndInBursts(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        int leader = cluster.awaitLeader();
        cluster.commit(2).ofBytes(700 << 10).onServers(3);
        expectAllApplied(cluster, proposeBurst(cluster, leader, 6, 300 << 10), 3);

        int laggingServer = cluster.nodeAfter(leader);
        cluster.isolate(laggingServer);
        cluster.commit(6).ofBytes(300 << 10).onServers(2);
        cluster.rejoin(laggingServer);
        cluster.commit(1).ofBytes(700 << 10).onServers(3);
    }

    // ---- a minority fails -----------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, runs = 10)
    void aMajorityMakesProgressWhileAFollowerIsIsolated(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.commit(1).onServers(3);
        int leader = cluster.awaitLeader();
        int follower = cluster.nodeAfter(leader);
        cluster.isolate(follower);
        cluster.commit(3).onServers(2);
        cluster.run(Duration.ofSeconds(1));
        cluster.commit(3).onServers(2);

        int other = cluster.nodeAfter(follower);
        leader = cluster.awaitLeader();
        cluster.isolate(leader == other ? cluster.nodeAfter(other) : other);
        expectNotCommitted(cluster, leader, Text.of("raft-tests.reaches-nobody", "n" + leader));

        cluster.healNetwork();
        cluster.commit(3).onServers(3);
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "1B", points = 1, runs = 10)
    void isolatedAndPausedLeadersAreReplacedAsLongAsThereIsAMajority(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.commit(1).onServers(3);
        int firstLeader = cluster.awaitLeader();
        cluster.isolate(firstLeader);
        cluster.commit(3).onServers(2);
        int secondLeader = cluster.awaitLeader();
        cluster.isolate(secondLeader);
        int remainingServer = cluster.others(firstLeader, secondLeader)[0];
        expectNotCommitted(cluster, remainingServer, Text.of("raft-tests.reaches-nobody", "n" + remainingServer));
        expectNotCommitted(cluster, secondLeader, Text.of("raft-tests.reaches-nobody", "n" + secondLeader));
        cluster.healNetwork();
        cluster.commit(3).onServers(3);

        int pausedServer = cluster.awaitLeader();
        cluster.setPaused(pausedServer, true);
        cluster.commit(3).onServers(2);
        cluster.proposeBurst(pausedServer, 3, 10);
        cluster.setPaused(pausedServer, false);
        cluster.commit(3).onServers(3);
        cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.runs-again", "n" + pausedServer));
    }

    @Graded(step = "1B", points = 1, runs = 10)
    void twoServersOfFiveCommitNothing(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        cluster.commit(1).onServers(5);
        int leader = cluster.awaitLeader();
        int follower = cluster.nodeAfter(leader);
        cluster.isolate(cluster.others(leader, follower));
        expectNotCommitted(cluster, leader, Text.of("raft-tests.only-two-reachable", "n" + leader, "n" + follower));
        cluster.healNetwork();
        cluster.commit(3).onServers(5);
        cluster.awaitAllCaughtUp();
    }

    // ---- conflicting logs -----------------------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, runs = 10)
    void uncommittedEntriesOfADeposedLeaderAreReplaced(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.commit(1).onServers(3);
        int firstLeader = cluster.awaitLeader();
        cluster.isolate(firstLeader);
        proposeBurst(cluster, firstLeader, 3, 10);
        cluster.commit(1).onServers(2);

        int secondLeader = cluster.awaitLeader();
        cluster.isolate(secondLeader);
        proposeBurst(cluster, secondLeader, 3, 10);
        cluster.rejoin(firstLeader);
        cluster.commit(1).onServers(2);

        cluster.rejoin(secondLeader);
        cluster.commit(1).onServers(3);
        cluster.awaitAllCaughtUp();
    }

    @Graded(step = "1B", points = 1, rules = "1B.16", runs = 5)
    void logsWithFiftyConflictingEntriesAreRepairedQuickly(RaftTrial trial) {
        int commands = (int) MISSING_COMMANDS.value();
        RaftCluster cluster = trial.cluster(5);
        cluster.commit(1).onServers(5);
        int firstLeader = cluster.awaitLeader();
        int firstFollower = cluster.nodeAfter(firstLeader);
        int[] rest = cluster.others(firstLeader, firstFollower);
        cluster.isolate(rest);
        proposeBurst(cluster, firstLeader, commands, 10);
        cluster.runMillis(500);

        cluster.isolate(firstLeader, firstFollower);
        cluster.rejoin(rest);
        cluster.commit(commands).onServers(3);
        int secondLeader = cluster.awaitLeader();
        int isolatedServer = secondLeader == rest[0] ? rest[1] : rest[0];
        cluster.isolate(isolatedServer);
        proposeBurst(cluster, secondLeader, commands, 10);
        cluster.runMillis(500);

        cluster.isolate(secondLeader, cluster.others(firstLeader, firstFollower, secondLeader, isolatedServer)[0]);
        cluster.rejoin(firstLeader, firstFollower, isolatedServer);
        cluster.commit(commands).onServers(3);

        long bytesBefore = cluster.bytesSent();
        cluster.rejoin(cluster.others(firstLeader, firstFollower, isolatedServer));
        cluster.commit(1).onServers(5);
        cluster.awaitAllCaughtUp();
        long bytes = cluster.bytesSent() - bytesBefore;
        Text facts = Text.of("raft-tests.repair-too-costly", REPAIR_BYTES.value(), bytes);
        cluster.require(REPAIR_BYTES.admits("lab1.cost.repair-bytes", bytes), Property.SIZE_BUDGET, facts);
    }

    @Graded(step = "1B", points = 1, rules = "1B.16", runs = 5)
    void aLogWithConflictingEntriesOfManyTermsIsRepairedInFewSteps(RaftTrial trial) {
        checkRepair(trial.cluster(5), 6);
        checkRepair(trial.cluster(5), 1);
    }

    private static void checkRepair(RaftCluster cluster, int terms) {
        cluster.commit(1).onServers(5);
        int isolatedServer = cluster.awaitLeader();
        cluster.isolate(1, 2, 3, 4, 5);
        proposeBurst(cluster, isolatedServer, 20, 10);
        for (int term = 2; term <= terms; term++) {
            electThenIsolate(cluster, isolatedServer);
            proposeBurst(cluster, isolatedServer, 20, 10);
        }

        cluster.rejoin(cluster.others(isolatedServer));
        cluster.commit(25 * terms).onServers(4);
        int previousLeader = cluster.awaitLeader();
        cluster.isolate(previousLeader);
        // The new leader starts with nextIndex after its own last entry. The log of the isolated server is shorter.
        cluster.commit(1).onServers(3);
        long rejectionsBefore = cluster.rejectionsBy(isolatedServer);
        cluster.rejoin(isolatedServer);
        cluster.commit(1).onServers(4);
        long rejections = cluster.rejectionsBy(isolatedServer) - rejectionsBefore;
        long limit = REJECTIONS_PER_TERM.value() * terms + OTHER_REJECTIONS.value();
        cluster.require(
                !cluster.sendsConflictHints(isolatedServer)
                        || OTHER_REJECTIONS.admits("lab1.cost.rejections", rejections, limit),
                Property.RPC_BUDGET,
                Text.of("raft-tests.too-many-rejections", "n" + isolatedServer, terms, limit, rejections));
        cluster.rejoin(previousLeader);
        cluster.commit(1).onServers(5);
        cluster.awaitAllCaughtUp();
    }

    /**
     * The isolated server has the longest log. It wins an election with the votes of two others, and is isolated again
     * immediately.
     */
    private static void electThenIsolate(RaftCluster cluster, int isolatedServer) {
        int[] voters = {cluster.nodeAfter(isolatedServer), cluster.nodeAfter(cluster.nodeAfter(isolatedServer))};
        long term = cluster.termLedBy(isolatedServer);
        cluster.run(Duration.ofSeconds(1)); // longer than the election timeout of the voters
        cluster.rejoin(voters);
        cluster.rejoin(isolatedServer);
        Text facts = Text.of(
                "raft-tests.not-elected-again",
                "n" + isolatedServer,
                term,
                "n" + voters[0],
                "n" + voters[1],
                TIMEOUT.toSeconds());
        cluster.require(
                cluster.await(TIMEOUT, () -> cluster.termLedBy(isolatedServer) > term), Property.LIVENESS, facts);
        cluster.isolate(voters);
        cluster.isolate(isolatedServer);
    }

    // ---- slow and unreachable servers -----------------------------------------------------------------------------

    @Graded(step = "1B", points = 1, rules = "1B.16", runs = 5)
    void anIsolatedOrPausedFollowerGetsLittleMoreThanHeartbeats(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        for (boolean pause : new boolean[] {false, true}) {
            cluster.commit(1).onServers(3);
            int leader = cluster.awaitLeader();
            int follower = cluster.nodeAfter(leader);
            if (pause) {
                cluster.setPaused(follower, true);
            } else {
                cluster.isolate(follower);
            }
            long requestsBefore = cluster.requestsSentTo(follower);
            long bytesBefore = cluster.bytesSentTo(follower);
            cluster.commit(SlowFollowerLimits.commands())
                    .ofBytes(SlowFollowerLimits.commandBytes())
                    .onServers(1);
            cluster.run(SlowFollowerLimits.silence());
            SlowFollowerLimits.checkSilentFollower(
                    "n" + follower,
                    cluster.requestsSentTo(follower) - requestsBefore,
                    cluster.bytesSentTo(follower) - bytesBefore);
            cluster.heal();
            cluster.awaitAllCaughtUp();
        }
        new Lab1TaskRuleTests().aSilentFollowerGetsFewEntries(trial);
    }

    @Graded(step = "1B", points = 1, rules = "1B.16", runs = 5)
    void aFollowerWithASlowDiskGetsEachCommandAboutOnce(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.commit(1).onServers(3);
        int leader = cluster.awaitLeader();
        int slowServer = cluster.nodeAfter(leader);
        cluster.setDiskSyncTime(slowServer, Duration.ofMillis(40));
        long bytesBefore = cluster.bytesSentTo(slowServer);
        cluster.commit(SlowFollowerLimits.commands())
                .ofBytes(SlowFollowerLimits.commandBytes())
                .onServers(1);
        cluster.awaitAllCaughtUp();
        SlowFollowerLimits.checkSlowFollower("n" + slowServer, cluster.bytesSentTo(slowServer) - bytesBefore);
    }

    @Graded(step = "1B", points = 1, rules = "1B.14", runs = 5)
    void lostMessagesAreResent(RaftTrial trial) {
        RaftCluster cluster = trial.unreliableCluster(5, 0);
        for (int round = 0; round < 10; round++) {
            cluster.commit(1).onServers(5);
            cluster.proposeBurst(cluster.awaitLeader(), 4, 10);
        }
        cluster.healNetwork();
        cluster.commit(1).onServers(5);
        cluster.awaitAllCaughtUp();
        expectCommitAfterLoss(cluster, cluster::dropMessagesFrom, Text.of("raft-tests.last-requests-lost"));
        expectCommitAfterLoss(cluster, cluster::dropMessagesTo, Text.of("raft-tests.last-replies-lost"));
    }

    /** The leader's messages about its last command are lost, and no later command makes up for them. */
    private static void expectCommitAfterLoss(RaftCluster cluster, IntConsumer loseMessages, Text loss) {
        int leader = cluster.awaitLeader();
        long term = cluster.termLedBy(leader);
        loseMessages.accept(leader);
        long index = cluster.propose(leader).map(ProposedEntry::index).orElse(0L);
        cluster.runMillis(60); // a leader may send entries only with its heartbeats
        cluster.healNetwork();
        cluster.require(
                cluster.await(
                        TIMEOUT, () -> cluster.countApplied(index) == cluster.size() || cluster.highestTerm() > term),
                Property.LIVENESS,
                Text.of("raft-tests.no-commit-after-loss", loss, cluster.address(leader), index));
    }

    // ---- expectations ---------------------------------------------------------------------------------------------

    /** Proposes {@code count} commands at once; the leader must accept them at consecutive indices. */
    private static List<ProposedEntry> proposeBurst(RaftCluster cluster, int leader, int count, int bytes) {
        List<ProposedEntry> accepted = cluster.proposeBurst(leader, count, bytes);
        Text burstRefused =
                Text.of("raft-tests.burst-refused", "n" + leader, cluster.termLedBy(leader), count, accepted.size());
        cluster.require(accepted.size() == count, Property.LIVENESS, burstRefused);
        long first = accepted.get(0).index();
        long last = accepted.get(count - 1).index();
        Text gapInBurst = Text.of("raft-tests.gap-in-burst", "n" + leader, count, first, first + count - 1, last);
        cluster.require(last == first + count - 1, Property.PROTOCOL, gapInBurst);
        return accepted;
    }

    private static void expectAllApplied(RaftCluster cluster, List<ProposedEntry> accepted, int servers) {
        long last = accepted.getLast().index();
        cluster.await(TIMEOUT, () -> cluster.countApplied(last) == servers);
        int applied = cluster.countApplied(last);
        Text facts =
                Text.of("raft-tests.burst-not-applied", servers, accepted.size(), last, TIMEOUT.toSeconds(), applied);
        cluster.require(applied == servers, Property.LIVENESS, facts);
    }

    /**
     * Proposes a command to a server that cannot reach a majority. Expects that no entry is committed; {@code why}
     * completes "because …".
     */
    private static void expectNotCommitted(RaftCluster cluster, int node, Text why) {
        long committed = cluster.commitIndex();
        cluster.propose(node);
        cluster.expectNothingCommittedAfter(committed, OBSERVATION_TIME, why);
    }
}

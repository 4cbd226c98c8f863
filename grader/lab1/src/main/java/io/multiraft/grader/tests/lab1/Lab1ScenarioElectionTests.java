// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.stream.IntStream;

/** Scenarios for leader election (§5.2): groups without faults, isolated servers, and lost messages. */
final class Lab1ScenarioElectionTests {
    private static final Limit ELECTION_REQUESTS = new Limit("1A.14", 30);
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(2);

    @Graded(step = "1A", points = 1, runs = 5)
    void aLeaderIsElectedAndRemainsLeaderWithoutFaults(RaftTrial trial) {
        for (int size : new int[] {2, 3, 4, 5, 7}) {
            RaftCluster cluster = trial.cluster(size);
            cluster.awaitLeader();
            cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.no-faults", size));
        }
    }

    @Graded(step = "1A", points = 1, rules = "1A.14", runs = 10)
    void electionsAndIdleLeadersSendFewRequests(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.await(Duration.ofSeconds(10), () -> cluster.leadersElected() > 0);
        long requestsUntilElection = cluster.requestsSent();
        cluster.require(
                requestsUntilElection >= 1
                        && ELECTION_REQUESTS.admits("lab1.cost.election-requests", requestsUntilElection),
                Property.RPC_BUDGET,
                cluster.leadersElected() == 0
                        ? Text.of(
                                "raft-tests.requests-without-leader", ELECTION_REQUESTS.value(), requestsUntilElection)
                        : Text.of("raft-tests.election-too-costly", ELECTION_REQUESTS.value(), requestsUntilElection));

        cluster.awaitLeader();
        long before = cluster.requestsSent();
        cluster.run(Duration.ofSeconds(5));
        long requestsWhileIdle = cluster.requestsSent() - before;
        Text idleRequests = Text.of("raft-tests.idle-requests", RaftLimits.IDLE_REQUESTS.value(), requestsWhileIdle);
        cluster.require(
                RaftLimits.IDLE_REQUESTS.admits(
                        "lab1.cost.idle-group", requestsWhileIdle, 5 * RaftLimits.IDLE_REQUESTS.value()),
                Property.RPC_BUDGET,
                idleRequests);
        Text fewHeartbeats = Text.of("raft-tests.few-heartbeats", requestsWhileIdle);
        cluster.require(requestsWhileIdle >= 5 * 10, Property.LIVENESS, fewHeartbeats);

        // timers that are left over from earlier terms add up
        for (int round = 0; round < 12; round++) {
            int leader = cluster.awaitLeader();
            cluster.isolate(leader);
            cluster.awaitLeader();
            cluster.rejoin(leader);
        }
        cluster.expectFewRequestsWhileIdle();
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void anIsolatedLeaderIsReplacedAndBecomesAFollowerWhenItReturns(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        for (int round = 0; round < 3; round++) {
            int oldLeader = cluster.awaitLeader();
            long oldTerm = cluster.termLedBy(oldLeader);
            cluster.isolate(oldLeader);
            expectSuccessor(cluster, oldLeader, oldTerm);
            cluster.rejoin(oldLeader);
            cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.no-longer-isolated", "n" + oldLeader));
        }
    }

    private static void expectSuccessor(RaftCluster cluster, int oldLeader, long oldTerm) {
        int leader = cluster.awaitLeader();
        long term = cluster.termLedBy(leader);
        Text facts = Text.of("raft-tests.successor-in-old-term", "n" + leader, oldTerm, "n" + oldLeader, term);
        cluster.require(term > oldTerm, Property.ELECTION_SAFETY, facts);
    }

    @Graded(step = "1A", points = 1, rules = "1A.2 1A.14", runs = 10)
    void noLeaderIsElectedWithoutAMajority(RaftTrial trial) {
        for (int size : new int[] {3, 4, 5}) {
            RaftCluster cluster = trial.cluster(size);
            int leader = cluster.awaitLeader();
            long term = cluster.highestTerm();
            int leaders = cluster.leadersElected();

            IntStream.iterate(leader, cluster::nodeAfter).limit(size - size / 2).forEach(cluster::isolate);
            long before = cluster.requestsSent();
            cluster.run(OBSERVATION_TIME);
            long requests = cluster.requestsSent() - before;
            long limit = RaftLimits.IDLE_REQUESTS.value() * size * (size - 1) * OBSERVATION_TIME.toSeconds();
            cluster.require(
                    RaftLimits.IDLE_REQUESTS.admits("lab1.cost.without-majority", requests, limit),
                    Property.RPC_BUDGET,
                    Text.of("raft-tests.elections-too-costly", size, OBSERVATION_TIME.toSeconds(), requests, limit));
            Text noElection = Text.of("raft-tests.no-election", term, OBSERVATION_TIME.toSeconds());
            cluster.require(cluster.highestTerm() > term, Property.LIVENESS, noElection);
            Text leaderOfMinority = Text.of("raft-tests.leader-of-minority", size / 2 + 1, size, cluster.leaderTerm());
            cluster.require(cluster.leadersElected() == leaders, Property.ELECTION_SAFETY, leaderOfMinority);
            cluster.healNetwork();
            cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.all-reachable", size));
        }
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void sevenServersElectANewLeaderAfterEachFailure(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(7);
        for (int round = 0; round < 9; round++) {
            int leader = cluster.awaitLeader();
            long term = cluster.termLedBy(leader);
            int second = cluster.others(leader)[cluster.random().nextInt(6)];
            int third = cluster.others(leader, second)[cluster.random().nextInt(5)];
            cluster.isolate(leader, second, third);
            expectSuccessor(cluster, leader, term);
            cluster.rejoin(leader, second, third);
        }
        cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.all-reachable", 7));
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void aLeaderWhoseMessagesAreLostIsReplacedAndStepsDown(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        int oldLeader = cluster.awaitLeader();
        long term = cluster.termLedBy(oldLeader);
        cluster.dropMessagesFrom(oldLeader);
        cluster.await(OBSERVATION_TIME, () -> cluster.leaderTerm() > term);
        Text facts =
                Text.of("raft-tests.mute-leader-not-replaced", OBSERVATION_TIME.toSeconds(), "n" + oldLeader, term);
        cluster.require(cluster.leaderTerm() > term, Property.LIVENESS, facts);
        cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.can-hear-new-leader", "n" + oldLeader));
        cluster.healNetwork();
        cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.messages-arrive-again", "n" + oldLeader));
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void aServerThatReceivesNoMessagesDisruptsTheGroupOnlyUntilItRecovers(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        int leader = cluster.awaitLeader();
        cluster.dropMessagesTo(leader);
        cluster.run(OBSERVATION_TIME);
        cluster.healNetwork();
        cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.receives-again", "n" + leader));

        int follower = cluster.nodeAfter(cluster.awaitLeader());
        long term = cluster.highestTerm();
        cluster.dropMessagesTo(follower);
        cluster.run(OBSERVATION_TIME);
        Text facts = Text.of("raft-tests.deaf-follower-waits", "n" + follower, term, OBSERVATION_TIME.toSeconds());
        cluster.require(cluster.highestTerm() > term, Property.LIVENESS, facts);
        cluster.healNetwork();
        cluster.expectStableLeader(OBSERVATION_TIME, Text.of("raft-tests.receives-again", "n" + follower));
    }
}

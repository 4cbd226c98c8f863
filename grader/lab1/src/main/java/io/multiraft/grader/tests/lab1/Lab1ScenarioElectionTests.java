// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.RaftCluster;
import io.multiraft.grader.tests.RaftTrial;
import java.time.Duration;
import java.util.stream.IntStream;

/** Scenarios for leader election (§5.2): groups without faults, isolated servers, and lost messages. */
final class Lab1ScenarioElectionTests {
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(2);

    @Graded(step = "1A", points = 1, runs = 5)
    void aLeaderIsElectedAndRemainsLeaderWithoutFaults(RaftTrial trial) {
        for (int size : new int[] {2, 3, 4, 5, 7}) {
            RaftCluster cluster = trial.cluster(size);
            cluster.awaitLeader();
            cluster.expectStableLeader(OBSERVATION_TIME, "there are no faults in this group of " + size);
        }
    }

    @Graded(step = "1A", points = 1, rules = "1A.14", runs = 10)
    void electionsAndIdleLeadersSendFewRequests(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        cluster.await(Duration.ofSeconds(10), () -> cluster.leadersElected() > 0);
        long requestsUntilElection = cluster.requestsSent();
        cluster.expect(
                requestsUntilElection >= 1 && requestsUntilElection <= 30,
                Property.RPC_BUDGET,
                "3 servers must send 1 to 30 requests until the first leader is elected, but they sent "
                        + requestsUntilElection
                        + (cluster.leadersElected() == 0 ? " in the first 10 s, and no leader sent a heartbeat" : ""));

        cluster.awaitLeader();
        long before = cluster.requestsSent();
        cluster.run(Duration.ofSeconds(5));
        long requestsWhileIdle = cluster.requestsSent() - before;
        cluster.expect(
                requestsWhileIdle <= 5 * 60,
                Property.RPC_BUDGET,
                "An idle leader of 3 servers may send at most 60 requests per second, but " + requestsWhileIdle
                        + " requests were sent in 5 s");
        cluster.expect(
                requestsWhileIdle >= 5 * 10,
                Property.LIVENESS,
                "A leader must send at least 5 heartbeats per second to each of its 2 followers, but only "
                        + requestsWhileIdle + " requests were sent in 5 s");
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void anIsolatedLeaderIsReplacedAndBecomesAFollowerWhenItReturns(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(3);
        for (int round = 0; round < 3; round++) {
            int oldLeader = cluster.awaitLeader();
            long oldTerm = cluster.termLedBy(oldLeader);
            cluster.isolate(oldLeader);
            int newLeader = cluster.awaitLeader();
            cluster.expect(
                    cluster.termLedBy(newLeader) > oldTerm,
                    Property.ELECTION_SAFETY,
                    "n" + newLeader + " must be the leader of a higher term than " + oldTerm + ", the term of"
                            + " n" + oldLeader
                            + ", but its term is " + cluster.termLedBy(newLeader));
            cluster.rejoin(oldLeader);
            cluster.expectStableLeader(
                    OBSERVATION_TIME, "n" + oldLeader + " is no longer isolated and there are no other faults");
        }
    }

    @Graded(step = "1A", points = 1, rules = "1A.2", runs = 10)
    void noLeaderIsElectedWithoutAMajority(RaftTrial trial) {
        for (int size : new int[] {3, 4, 5}) {
            RaftCluster cluster = trial.cluster(size);
            int leader = cluster.awaitLeader();
            long term = cluster.highestTerm();
            int leaders = cluster.leadersElected();

            IntStream.iterate(leader, cluster::nodeAfter).limit(size - size / 2).forEach(cluster::isolate);
            cluster.run(OBSERVATION_TIME);
            cluster.expect(
                    cluster.highestTerm() > term,
                    Property.LIVENESS,
                    "Servers that do not hear from a leader must start elections, but no server sent a RequestVote"
                            + " of a higher term than " + term + " in the last " + OBSERVATION_TIME.toSeconds() + " s");
            cluster.expect(
                    cluster.leadersElected() == leaders,
                    Property.ELECTION_SAFETY,
                    "No leader may be elected while fewer than " + (size / 2 + 1) + " of " + size
                            + " servers can reach each other, but term " + cluster.leaderTerm() + " has a leader");
            cluster.healNetwork();
            cluster.expectStableLeader(OBSERVATION_TIME, "all " + size + " servers can reach each other again");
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
            int newLeader = cluster.awaitLeader();
            cluster.expect(
                    cluster.termLedBy(newLeader) > term,
                    Property.ELECTION_SAFETY,
                    "n" + newLeader + " must be the leader of a higher term than " + term + ", the term of n" + leader
                            + ", but its term is " + cluster.termLedBy(newLeader));
            cluster.rejoin(leader, second, third);
        }
        cluster.expectStableLeader(OBSERVATION_TIME, "all 7 servers can reach each other again");
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void aLeaderWhoseMessagesAreLostIsReplacedAndStepsDown(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        int oldLeader = cluster.awaitLeader();
        long term = cluster.termLedBy(oldLeader);
        cluster.dropMessagesFrom(oldLeader);
        cluster.await(OBSERVATION_TIME, () -> cluster.leaderTerm() > term);
        cluster.expect(
                cluster.leaderTerm() > term,
                Property.LIVENESS,
                "The servers must elect a new leader, because for the last " + OBSERVATION_TIME.toSeconds()
                        + " s all messages of n" + oldLeader + ", the leader of term " + term
                        + ", were lost, but no server has sent a heartbeat of a higher term");
        cluster.expectStableLeader(
                OBSERVATION_TIME,
                "n" + oldLeader + " can receive heartbeats of the new leader and must not start an election");
        cluster.healNetwork();
        cluster.expectStableLeader(OBSERVATION_TIME, "the messages of n" + oldLeader + " arrive again");
    }

    @Graded(step = "1A", points = 1, runs = 10)
    void aServerThatReceivesNoMessagesDisruptsTheGroupOnlyUntilItRecovers(RaftTrial trial) {
        RaftCluster cluster = trial.cluster(5);
        int leader = cluster.awaitLeader();
        cluster.dropMessagesTo(leader);
        cluster.run(OBSERVATION_TIME);
        cluster.healNetwork();
        cluster.expectStableLeader(OBSERVATION_TIME, "n" + leader + " receives messages again");

        int follower = cluster.nodeAfter(cluster.awaitLeader());
        long term = cluster.highestTerm();
        cluster.dropMessagesTo(follower);
        cluster.run(OBSERVATION_TIME);
        cluster.expect(
                cluster.highestTerm() > term,
                Property.LIVENESS,
                "n" + follower
                        + ", which does not hear from a leader, must start an election, but no server sent a"
                        + " RequestVote of a higher term than " + term + " in the last "
                        + OBSERVATION_TIME.toSeconds() + " s");
        cluster.healNetwork();
        cluster.expectStableLeader(OBSERVATION_TIME, "n" + follower + " receives messages again");
    }
}

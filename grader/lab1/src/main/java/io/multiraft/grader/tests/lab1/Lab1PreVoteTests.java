// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N1;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.lab1.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.lab1.spec.Script.Link.SILENT;
import static io.multiraft.grader.lab1.spec.Script.Reply.GRANT;
import static io.multiraft.grader.lab1.spec.Script.Reply.REJECT;
import static io.multiraft.grader.lab1.spec.Script.Reply.REJECT_WITH_HIGHER_TERM;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.campaign.OptionalStepsSchedules;
import io.multiraft.grader.lab1.spec.Script;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.OptionalStepsCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;

/** Optional step 1E: pre-vote and check-quorum. A {@link Script} is judged by the specification of the step. */
final class Lab1PreVoteTests {

    @Graded(step = "1E", points = 2, rules = "1E.3", runs = 4)
    void aPreVoteChangesNothingAtItsReceiver(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .awaitPreVote()
                .answer(REJECT_WITH_HIGHER_TERM, N2)
                .waitHeartbeats(9)
                .receive(peer(N2).inNextTerm().preVote())
                .receive(peer(N3).inSameTerm().voteRequest())
                .receive(peer(N2).inOlderTerm().preVote())
                .repeat(
                        10,
                        script -> script.waitHeartbeats(2)
                                .receive(peer(N2).termsAhead(3).preVote())));
    }

    @Graded(step = "1E", points = 2, rules = "1E.4", runs = 4)
    void aPreVoteIsGrantedOnlyWithoutALeaderAndToAnUpToDateLog(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .receive(peer(N2).commands(2).committed())
                .receive(peer(N3).inNextTerm().preVote())
                .waitHeartbeats(2)
                .receive(peer(N3).termsAhead(5).preVote().withLongerLog())
                .waitHeartbeats(9)
                .receive(peer(N3).inNextTerm().preVote().withShorterLog())
                .receive(peer(N3).inNextTerm().preVote())
                .receive(peer(N3).inNextTerm().voteRequest())
                .receive(peer(N2).commands(1).committed())
                .waitHeartbeats(2)
                .receive(peer(N2).heartbeat())
                .waitHeartbeats(2)
                .receive(peer(N3).inNextTerm().preVote())
                .elect()
                .waitHeartbeats(9)
                .receive(peer(N3).inNextTerm().preVote().withLongerLog())
                // timers that n1 has set as the leader must not make it forget its successor
                .repeat(
                        12,
                        script -> script.receive(peer(N2).heartbeat())
                                .waitHeartbeats(2)
                                .receive(peer(N3).inNextTerm().preVote())));
        // the heartbeat of a deposed leader is no sign of life
        trial.runScript(Script.withVoters(N1, N2, N3)
                .receive(peer(N2).commands(1).committed())
                .receive(peer(N3).commands(1).lackingLast(1))
                .waitHeartbeats(10)
                .receiveStaleHeartbeat()
                .receive(peer(N2).inNextTerm().preVote()));
        // a chunk of a snapshot is a sign of life, too
        trial.runScript(Script.withVoters(N1, N2, N3)
                .awaitPreVote()
                .receive(peer(N2).commands(2).asSnapshot())
                .receive(peer(N3).inNextTerm().preVote().withLongerLog()));
    }

    @Graded(step = "1E", points = 3, rules = "1E.1 1E.2 1E.5", runs = 4)
    void anElectionNeedsThePreVotesOfOneRound(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3, N4, N5)
                // late votes can elect n1 during its next round, whose pre-votes must then start no election
                .awaitPreVote()
                .answer(GRANT, N2, N3)
                .awaitPreVote()
                .grantOldest(N2)
                .grantOldest(N3)
                .answer(GRANT, N2, N3)
                .repeat(4, script -> script.answer(REJECT, N2, N3, N4, N5))
                .receive(peer(N2).commands(1).committed())
                .awaitPreVote()
                .answer(GRANT, N2)
                .answer(REJECT, N3, N4)
                // late pre-votes: from an earlier round, and after a request of the leader
                .waitHeartbeats(18)
                .awaitPreVote()
                .grantOldest(N5)
                .answer(GRANT, N3)
                .awaitPreVote()
                .receive(peer(N2).heartbeat())
                .answer(GRANT, N2, N3, N4)
                .awaitPreVote()
                .answer(REJECT_WITH_HIGHER_TERM, N2)
                .answer(GRANT, N3, N4)
                // a failed election needs new pre-votes, and late ones are no votes
                .awaitPreVote()
                .answer(GRANT, N2, N3)
                .awaitPreVote()
                .answer(GRANT, N2, N3)
                .answer(GRANT, N2)
                .grantOldest(N5)
                .awaitPreVote()
                .elect());
        // a chunk of a snapshot ends the round, too
        trial.runScript(Script.withVoters(N1, N2, N3)
                .receive(peer(N2).commands(1).committed())
                .awaitPreVote()
                .receive(peer(N2).commands(2).asSnapshot())
                .answer(GRANT, N3));
    }

    @Graded(step = "1E", points = 3, rules = "1E.6 1E.7", runs = 4)
    void aLeaderStepsDownExactlyIfItHearsFromNoMajority(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3, N4, N5)
                .receive(peer(N2).commands(2).committed())
                .elect()
                .connect(SILENT, N2, N3)
                .waitHeartbeats(26)
                .connect(HEARTBEATS_ONLY, N2, N3)
                .connect(SILENT, N4, N5)
                .propose()
                .waitHeartbeats(26)
                .connect(SILENT, N2)
                .waitHeartbeats(26)
                .waitHeartbeats(9)
                .receive(peer(N2).inSameTerm().voteRequest())
                .elect()
                .waitHeartbeats(9)
                .connect(SILENT, N2, N3, N4)
                .waitHeartbeats(26)
                .elect()
                .connect(SILENT, N2, N3, N4)
                // a request for a vote is no reply to the leader
                .repeat(
                        13,
                        script -> script.receive(peer(N2).inSameTerm().voteRequest())
                                .waitHeartbeats(2)));
    }

    @Graded(step = "1E", points = 3, rules = "1E.1 1E.2 1E.3 1E.4 1E.5 1E.6 1E.7", runs = 512, hasRandomRuns = true)
    void aServerFollowsTheRulesOfPreVoteInEveryOrder(RaftTrial trial) {
        trial.runRandomScript();
    }

    @Graded(step = "1E", points = 2, rules = "1E.1 1E.4", runs = 4)
    void aServerThatReturnsDoesNotDeposeTheLeader(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(3, /* voters= */ 3);
        cluster.commit(1).onServers(3);
        int leader = cluster.awaitLeader();
        int other = cluster.nodeAfter(leader);
        cluster.expectNoElection(
                () -> {
                    cluster.isolate(other);
                    cluster.runMillis(2_000);
                    cluster.rejoin(other);
                    cluster.runMillis(1_000);
                    cluster.dropMessagesTo(other);
                    cluster.runMillis(2_000);
                    cluster.healNetwork();
                    cluster.runMillis(1_000);
                },
                Text.of("raft-optional.returning-server-deposes", cluster.address(other)));
        cluster.expectNoElection(
                () -> {
                    cluster.cutLink(leader, other);
                    cluster.cutLink(other, leader);
                    cluster.runMillis(3_000);
                },
                Text.of("raft-optional.cut-link-deposes", cluster.address(leader), cluster.address(other)));
        cluster.commit(1).onServers(2);
    }

    @Graded(step = "1E", points = 2, rules = "1E.6", runs = 4)
    void theGroupStaysAvailableInPartialPartitions(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(5, /* voters= */ 5);
        cluster.commit(1).onServers(5);
        int deaf = cluster.awaitLeader();
        cluster.dropMessagesTo(deaf);
        awaitSuccessor(cluster, deaf);
        cluster.commit(1).onServers(4);
        cluster.heal();
        cluster.commit(1).onServers(5);

        // the leader reaches only one server, which the two others need for a majority
        int leader = cluster.awaitLeader();
        int bridge = cluster.nodeAfter(leader);
        cluster.crash(cluster.nodeAfter(bridge));
        for (int other : cluster.others(leader, bridge)) {
            cluster.cutLink(leader, other);
            cluster.cutLink(other, leader);
        }
        awaitSuccessor(cluster, leader);
        cluster.commit(1).onServers(3);
    }

    @Graded(
            step = "1E",
            points = 3,
            runs = 128,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.5", "faults>=2", "committed>=20", "preVotes>=5"})
    void preVoteUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(OptionalStepsSchedules.PRE_VOTE);
    }

    private static void awaitSuccessor(OptionalStepsCluster cluster, int leader) {
        long term = cluster.termLedBy(leader);
        Duration timeout = Duration.ofSeconds(10);
        cluster.require(
                cluster.await(timeout, () -> cluster.leaderTerm() > term),
                Property.LIVENESS,
                Text.of("raft-optional.no-successor", cluster.address(leader), timeout.toSeconds()));
    }
}

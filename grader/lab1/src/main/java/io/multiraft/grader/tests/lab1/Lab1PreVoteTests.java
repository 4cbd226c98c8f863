// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.spec.Script.Ballot.PRE_VOTE;
import static io.multiraft.grader.spec.Script.Ballot.VOTE;
import static io.multiraft.grader.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.spec.Script.Link.SILENT;
import static io.multiraft.grader.spec.Script.Reply.GRANT;
import static io.multiraft.grader.spec.Script.Reply.REJECT;
import static io.multiraft.grader.spec.Script.Reply.REJECT_WITH_HIGHER_TERM;

import io.multiraft.grader.campaign.OptionalStepsSchedules;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.spec.Script;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.OptionalStepsCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import java.time.Duration;

/** Optional step 1E: pre-vote and check-quorum. A {@link Script} is judged by the specification of the step. */
final class Lab1PreVoteTests {

    @Graded(step = "1E", points = 2, rules = "1E.3", runs = 4)
    void aPreVoteChangesNothingAtItsReceiver(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .awaitPreVote()
                .answer(REJECT_WITH_HIGHER_TERM, 2)
                .waitFor(9)
                .ask(2, PRE_VOTE, 1, 0)
                .ask(3, VOTE, 0, 0)
                .ask(2, PRE_VOTE, -1, 0)
                .repeat(10, script -> script.waitFor(2).ask(2, PRE_VOTE, 3, 0)));
    }

    @Graded(step = "1E", points = 2, rules = "1E.4", runs = 4)
    void aPreVoteIsGrantedOnlyWithoutALeaderAndToAnUpToDateLog(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .follow(2)
                .ask(3, PRE_VOTE, 1, 0)
                .waitFor(2)
                .ask(3, PRE_VOTE, 5, 1)
                .waitFor(9)
                .ask(3, PRE_VOTE, 1, -1)
                .ask(3, PRE_VOTE, 1, 0)
                .ask(3, VOTE, 1, 0)
                .follow(1)
                .waitFor(2)
                .follow(0)
                .waitFor(2)
                .ask(3, PRE_VOTE, 1, 0)
                .elect()
                .waitFor(9)
                .ask(3, PRE_VOTE, 1, 1)
                // timers that n1 has set as the leader must not make it forget its successor
                .repeat(12, script -> script.follow(0).waitFor(2).ask(3, PRE_VOTE, 1, 0)));
    }

    @Graded(step = "1E", points = 3, rules = "1E.1 1E.2 1E.5", runs = 4)
    void anElectionNeedsThePreVotesOfOneRound(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3, 4, 5)
                // late votes can elect n1 during its next round, whose pre-votes must then start no election
                .awaitPreVote()
                .answer(GRANT, 2, 3)
                .awaitPreVote()
                .grantOldest(2)
                .grantOldest(3)
                .answer(GRANT, 2, 3)
                .repeat(4, script -> script.answer(REJECT, 2, 3, 4, 5))
                .follow(1)
                .awaitPreVote()
                .answer(GRANT, 2)
                .answer(REJECT, 3, 4)
                // late pre-votes: from an earlier round, and after a request of the leader
                .waitFor(18)
                .awaitPreVote()
                .grantOldest(5)
                .answer(GRANT, 3)
                .awaitPreVote()
                .follow(0)
                .answer(GRANT, 2, 3, 4)
                .awaitPreVote()
                .answer(REJECT_WITH_HIGHER_TERM, 2)
                .answer(GRANT, 3, 4)
                // a failed election needs new pre-votes, and late ones are no votes
                .awaitPreVote()
                .answer(GRANT, 2, 3)
                .awaitPreVote()
                .answer(GRANT, 2, 3)
                .answer(GRANT, 2)
                .grantOldest(5)
                .awaitPreVote()
                .elect());
    }

    @Graded(step = "1E", points = 3, rules = "1E.6 1E.7", runs = 4)
    void aLeaderStepsDownExactlyIfItHearsFromNoMajority(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3, 4, 5)
                .follow(2)
                .elect()
                .connect(SILENT, 2, 3)
                .waitFor(26)
                .connect(HEARTBEATS_ONLY, 2, 3)
                .connect(SILENT, 4, 5)
                .propose()
                .waitFor(26)
                .connect(SILENT, 2)
                .waitFor(26)
                .waitFor(9)
                .ask(2, VOTE, 0, 0)
                .elect()
                .waitFor(9)
                .connect(SILENT, 2, 3, 4)
                .waitFor(26));
    }

    @Graded(step = "1E", points = 3, rules = "1E.1 1E.2 1E.3 1E.4 1E.5 1E.6 1E.7", runs = 512, hasRandomRuns = true)
    void aServerFollowsTheRulesOfPreVoteInEveryOrder(RaftTrial trial) {
        trial.runRandomScript();
    }

    @Graded(step = "1E", points = 2, rules = "1E.1 1E.4", runs = 4)
    void aServerThatReturnsDoesNotDeposeTheLeader(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(3, 3);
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
        OptionalStepsCluster cluster = trial.clusterWithPreVote(5, 5);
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

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.spec.Script.Ballot.VOTE_FOR_TRANSFER;
import static io.multiraft.grader.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.spec.Script.Link.NORMAL;
import static io.multiraft.grader.spec.Script.Link.SILENT;
import static io.multiraft.grader.spec.Script.Reply.GRANT;

import io.multiraft.grader.campaign.OptionalStepsSchedules;
import io.multiraft.grader.spec.Script;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.OptionalStepsCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;

/** Optional step 1F: leadership transfer. A {@link Script} is judged by the specification of the step. */
final class Lab1TransferTests {

    @Graded(step = "1F", points = 2, rules = "1F.1", runs = 2)
    void onlyALeaderTransfersAndOnlyToAnotherVoter(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .transfer(2)
                .follow(1)
                .transfer(2)
                .elect()
                .transfer(1)
                .propose()
                .transfer(6)
                .propose()
                .transfer(3)
                .waitFor(3));
    }

    @Graded(step = "1F", points = 3, rules = "1F.2 1F.3 1F.4", runs = 2)
    void theTargetGetsTheWholeLogAndThenTimeoutNow(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .elect()
                .connect(HEARTBEATS_ONLY, 2)
                .propose()
                .propose()
                .waitFor(2)
                .transfer(2)
                .propose()
                .waitFor(2)
                .propose()
                .connect(NORMAL, 2)
                .waitFor(18)
                .propose()
                .waitFor(2)
                .transfer(3)
                .waitFor(3)
                .propose());
    }

    @Graded(step = "1F", points = 2, rules = "1F.5", runs = 8)
    void aFailedTransferEndsByItself(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .elect()
                .propose()
                .connect(SILENT, 2)
                .transfer(2)
                .waitFor(18)
                .propose()
                .connect(NORMAL, 2)
                .waitFor(3)
                .transfer(3)
                .waitFor(18)
                .propose()
                .transfer(3)
                .follow(0)
                .timeoutNow(false)
                .answer(GRANT, 2)
                .propose());
    }

    @Graded(step = "1F", points = 2, rules = "1F.6", runs = 2)
    void theTargetStartsAnElectionAtOnce(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .follow(1)
                .overwrite(3, 1)
                .timeoutNow(true)
                .timeoutNow(false)
                .timeoutNow(true)
                .awaitPreVote()
                .elect());
    }

    @Graded(step = "1F", points = 2, rules = "1F.7", runs = 2)
    void votersGiveUpTheirLeaderForTheTarget(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .follow(2)
                .ask(3, VOTE_FOR_TRANSFER, 1, 0)
                .follow(1)
                .ask(3, VOTE_FOR_TRANSFER, 1, -1)
                .elect()
                .propose()
                .transfer(3)
                .ask(3, VOTE_FOR_TRANSFER, 1, 0));
    }

    @Graded(step = "1F", points = 3, rules = "1F.1 1F.2 1F.3 1F.4 1F.5 1F.6 1F.7", runs = 512, hasRandomRuns = true)
    void aServerFollowsTheRulesOfTransfersInEveryOrder(RaftTrial trial) {
        trial.runRandomScript();
    }

    @Graded(step = "1F", points = 3, rules = "1F.3 1F.6 1F.7", runs = 4)
    void leadershipMovesWithoutAnElectionTimeout(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(5, 5);
        cluster.commit(1).onServers(5);
        int leader = cluster.awaitLeader();
        cluster.keepProposing(Duration.ofMillis(5));
        for (int i = 0; i < cluster.size(); i++) {
            int target = cluster.nodeAfter(leader);
            cluster.transfer(leader, target, RaftOptions.DEFAULT.electionTimeoutMin());
            cluster.runMillis(150);
            leader = target;
        }
        cluster.commit(1).onServers(5);
    }

    @Graded(
            step = "1F",
            points = 3,
            runs = 128,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=3", "faults>=2", "committed>=15", "transfers>=1"})
    void transfersUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(OptionalStepsSchedules.TRANSFERS);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N1;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N6;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.lab1.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.lab1.spec.Script.Link.NORMAL;
import static io.multiraft.grader.lab1.spec.Script.Link.SILENT;
import static io.multiraft.grader.lab1.spec.Script.Reply.GRANT;

import io.multiraft.grader.lab1.campaign.OptionalStepsSchedules;
import io.multiraft.grader.lab1.spec.Script;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.OptionalStepsCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;

/** Optional step 1F: leadership transfer. A {@link Script} is judged by the specification of the step. */
final class Lab1TransferTests {

    @Graded(step = "1F", points = 2, rules = "1F.1", runs = 2)
    void onlyALeaderTransfersAndOnlyToAnotherVoter(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .transfer(N2)
                .receive(peer(N2).commands(1).committed())
                .transfer(N2)
                .elect()
                .transfer(N1)
                .propose()
                .transfer(N6)
                .propose()
                .transfer(N3)
                .waitHeartbeats(3));
    }

    @Graded(step = "1F", points = 3, rules = "1F.2 1F.3 1F.4", runs = 2)
    void theTargetGetsTheWholeLogAndThenTimeoutNow(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .elect()
                .connect(HEARTBEATS_ONLY, N2)
                .propose()
                .propose()
                .waitHeartbeats(2)
                .transfer(N2)
                .propose()
                .waitHeartbeats(2)
                .propose()
                .connect(NORMAL, N2)
                .waitHeartbeats(18)
                .propose()
                .waitHeartbeats(2)
                .transfer(N3)
                .waitHeartbeats(3)
                .propose());
    }

    @Graded(step = "1F", points = 2, rules = "1F.5", runs = 8)
    void aFailedTransferEndsByItself(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .elect()
                .propose()
                .connect(SILENT, N2)
                .transfer(N2)
                .waitHeartbeats(18)
                .propose()
                .connect(NORMAL, N2)
                .waitHeartbeats(3)
                .transfer(N3)
                .waitHeartbeats(18)
                .propose()
                .transfer(N3)
                .receive(peer(N2).heartbeat())
                .receiveTimeoutNow()
                .answer(GRANT, N2)
                .propose());
    }

    @Graded(step = "1F", points = 2, rules = "1F.6", runs = 2)
    void theTargetStartsAnElectionAtOnce(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .receive(peer(N2).commands(1).committed())
                .receive(peer(N3).commands(1).lackingLast(1))
                .receiveStaleTimeoutNow()
                .receiveTimeoutNow()
                .receiveStaleTimeoutNow()
                .awaitPreVote()
                .elect());
    }

    @Graded(step = "1F", points = 2, rules = "1F.7", runs = 2)
    void votersGiveUpTheirLeaderForTheTarget(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .receive(peer(N2).commands(2).committed())
                .receive(peer(N3).inNextTerm().voteRequestForTransfer())
                .receive(peer(N2).commands(1).committed())
                .receive(peer(N3).inNextTerm().voteRequestForTransfer().withShorterLog())
                .elect()
                .propose()
                .transfer(N3)
                .receive(peer(N3).inNextTerm().voteRequestForTransfer()));
    }

    @Graded(step = "1F", points = 3, rules = "1F.1 1F.2 1F.3 1F.4 1F.5 1F.6 1F.7", runs = 512, hasRandomRuns = true)
    void aServerFollowsTheRulesOfTransfersInEveryOrder(RaftTrial trial) {
        trial.runRandomScript();
    }

    @Graded(step = "1F", points = 3, rules = "1F.3 1F.6 1F.7", runs = 4)
    void leadershipMovesWithoutAnElectionTimeout(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(5, /* voters= */ 5);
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

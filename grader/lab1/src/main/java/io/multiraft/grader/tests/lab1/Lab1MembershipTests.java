// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.lab1.spec.Peer.N1;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.N6;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.lab1.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.lab1.spec.Script.Link.NORMAL;
import static io.multiraft.grader.lab1.spec.Script.Link.SILENT;
import static io.multiraft.raft.MemberChange.Kind.ADD_LEARNER;
import static io.multiraft.raft.MemberChange.Kind.PROMOTE;
import static io.multiraft.raft.MemberChange.Kind.REMOVE;

import io.multiraft.grader.lab1.campaign.OptionalStepsSchedules;
import io.multiraft.grader.lab1.spec.Script;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.OptionalStepsCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;

/** Optional step 1G: membership changes. A {@link Script} is judged by the specification of the step. */
final class Lab1MembershipTests {

    @Graded(step = "1G", points = 1, rules = "1G.1 1G.2 1G.5", runs = 2)
    void theLatestMembersInTheLogAreInForce(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .compactingEvery(2)
                .receive(peer(N2).commands(1).committed())
                .receive(peer(N2).change(ADD_LEARNER, N4).committed())
                .receive(peer(N2).change(PROMOTE, N4))
                .restart()
                .receive(peer(N3).commands(1).lackingLast(1))
                .restart()
                .receive(peer(N2).commands(4).committed())
                .restart()
                .receive(peer(N2).change(PROMOTE, N4))
                .elect()
                .propose()
                .waitHeartbeats(3)
                .connect(SILENT, N2, N3, N4)
                .change(REMOVE, N2)
                .receive(peer(N2).commands(1).lackingLast(1))
                .restart()
                .elect()
                // the leader n2 removes itself and is switched off, so n1 commits the removal without any reply
                .receive(peer(N2).change(REMOVE, N3).committed())
                .receive(peer(N2).change(REMOVE, N4).committed())
                .receive(peer(N2).change(REMOVE, N2))
                .elect()
                .connect(SILENT, N2)
                .propose()
                .waitHeartbeats(26));
    }

    @Graded(step = "1G", points = 1, rules = "1G.3", runs = 2)
    void snapshotsCarryTheMembers(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .compactingEvery(1)
                .receive(peer(N2).commands(1).committed())
                .receive(peer(N2).change(REMOVE, N3))
                .receive(peer(N2).commands(2).lackingLast(1).asSnapshot())
                .restart()
                .receive(peer(N2).change(ADD_LEARNER, N4).thenCommands(2).asSnapshot())
                .restart()
                .receive(peer(N2).commands(1).lackingLast(1))
                .receive(peer(N2).change(ADD_LEARNER, N5))
                .receive(peer(N2).commands(0).lackingLast(1).asSnapshot())
                .restart()
                .receive(peer(N2).commands(1).lackingLast(1))
                .receive(peer(N2).change(ADD_LEARNER, N5))
                .receive(peer(N2).commands(1).lackingLast(2).asSnapshot())
                // the snapshot ends exactly at the index of members that were never committed
                .receive(peer(N2).change(ADD_LEARNER, N5))
                .receive(peer(N2).commands(1).lackingLast(1).asSnapshot())
                // n6 gets a snapshot while the entry that adds it is not committed
                .elect()
                .propose()
                .waitHeartbeats(3)
                .connect(HEARTBEATS_ONLY, N2, N3)
                .change(ADD_LEARNER, N6)
                .waitHeartbeats(9)
                // a snapshot is sent again when the members have changed, and the log is compacted far beyond it
                .connect(NORMAL, N2, N3)
                .connect(HEARTBEATS_ONLY, N5)
                .waitHeartbeats(3)
                .change(ADD_LEARNER, N5)
                .waitHeartbeats(3)
                .change(REMOVE, N4)
                .repeat(20, Script::propose)
                .change(REMOVE, N6)
                .waitHeartbeats(9)
                // the voters of a snapshot count without a restart
                .receive(peer(N2).change(PROMOTE, N5).thenCommands(1).asSnapshot())
                .elect());
    }

    @Graded(step = "1G", points = 2, rules = "1G.4 1G.5", runs = 2)
    void onlyVotersCountForMajorities(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .receive(peer(N2).commands(1).committed())
                .receive(peer(N2).change(ADD_LEARNER, N4).committed())
                .receive(peer(N2).change(ADD_LEARNER, N5).committed())
                .elect()
                .propose()
                .waitHeartbeats(9)
                .connect(SILENT, N2, N3)
                .propose()
                .read()
                .waitHeartbeats(26)
                .elect()
                .connect(SILENT, N3, N4, N5)
                .propose()
                .waitHeartbeats(3)
                .connect(NORMAL, N4)
                .waitHeartbeats(3)
                .connect(SILENT, N4)
                .change(PROMOTE, N4)
                .propose()
                .read()
                .waitHeartbeats(3)
                .connect(NORMAL, N4)
                .waitHeartbeats(3)
                .receive(peer(N2).heartbeat())
                .elect()
                // a read waits for n2, until n1 removes it and is the only voter
                .propose()
                .waitHeartbeats(3)
                .change(REMOVE, N3)
                .waitHeartbeats(3)
                .change(REMOVE, N4)
                .read()
                .waitHeartbeats(3)
                .connect(SILENT, N2, N5)
                .read()
                .change(REMOVE, N2)
                .waitHeartbeats(26));
    }

    @Graded(step = "1G", points = 2, rules = "1G.6 1G.7", runs = 2)
    void aLeaderChangesOneServerAtATime(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .change(ADD_LEARNER, N4)
                .receive(peer(N2).commands(2).committed())
                .elect()
                .connect(HEARTBEATS_ONLY, N2, N3)
                .change(REMOVE, N3)
                .change(REMOVE, N3)
                .connect(NORMAL, N2, N3)
                .waitHeartbeats(3)
                .change(ADD_LEARNER, N2)
                .change(PROMOTE, N3)
                .change(REMOVE, N6)
                .connect(HEARTBEATS_ONLY, N2, N3)
                .change(ADD_LEARNER, N4)
                .change(REMOVE, N3)
                .connect(NORMAL, N2, N3)
                .waitHeartbeats(3)
                .transfer(N2)
                .change(REMOVE, N3)
                .waitHeartbeats(18)
                .change(REMOVE, N3));
    }

    @Graded(step = "1G", points = 1, rules = "1G.5 1G.8", runs = 2)
    void aLearnerMustCatchUpBeforeItVotes(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3)
                .elect()
                .propose()
                .connect(HEARTBEATS_ONLY, N4)
                .change(ADD_LEARNER, N4)
                .waitHeartbeats(9)
                .change(PROMOTE, N4)
                .connect(NORMAL, N4)
                .waitHeartbeats(3)
                .connect(HEARTBEATS_ONLY, N4)
                .propose()
                .waitHeartbeats(9)
                .change(PROMOTE, N4)
                .connect(NORMAL, N4)
                .waitHeartbeats(3)
                .change(PROMOTE, N4)
                // a server that is added again has lost its log
                .change(REMOVE, N3)
                .waitHeartbeats(1)
                .change(ADD_LEARNER, N3)
                .waitHeartbeats(9)
                .change(PROMOTE, N3)
                // also directly after n1 has committed the removal by itself
                .receive(peer(N2).change(REMOVE, N3).committed())
                .receive(peer(N2).change(REMOVE, N4).committed())
                .receive(peer(N2).change(REMOVE, N2))
                .elect()
                .connect(SILENT, N2)
                .propose()
                .change(ADD_LEARNER, N2)
                .connect(NORMAL, N2)
                .waitHeartbeats(9));
    }

    @Graded(step = "1G", points = 2, rules = "1G.4 1G.5 1G.9 1G.10", runs = 2)
    void aLeaderCanRemoveAFollowerAndItself(RaftTrial trial) {
        trial.runScript(Script.withVoters(N1, N2, N3, N4)
                .compactingEvery(1)
                .elect()
                .connect(HEARTBEATS_ONLY, N4)
                .repeat(20, Script::propose)
                .waitHeartbeats(3)
                .change(REMOVE, N4)
                .waitHeartbeats(30)
                .lateReply(N4)
                .repeat(25, script -> script.lateReply(N4))
                .connect(HEARTBEATS_ONLY, N3)
                .change(REMOVE, N1)
                .waitHeartbeats(9)
                .connect(SILENT, N3)
                .read()
                .waitHeartbeats(1)
                .connect(NORMAL, N3)
                .waitHeartbeats(26));
    }

    @Graded(step = "1G", points = 1, rules = "1G.10 1G.11", runs = 2)
    void onlyServersThatMayBeNeededCampaign(RaftTrial trial) {
        trial.runScript(Script.withVoters(N2, N3)
                .waitHeartbeats(9)
                .receive(peer(N4).inNextTerm().preVote())
                .receive(peer(N4).inNextTerm().voteRequest())
                .receive(peer(N5).commands(1).lackingLast(1))
                .receive(peer(N2).change(ADD_LEARNER, N1))
                .waitHeartbeats(9)
                .receive(peer(N2).heartbeat())
                .waitHeartbeats(9)
                .receive(peer(N6).inNextTerm().preVote())
                .receive(peer(N6).inNextTerm().voteRequest())
                .receive(peer(N2).heartbeat())
                .receiveTimeoutNow()
                .receive(peer(N2).change(PROMOTE, N1).committed())
                .receive(peer(N2).change(REMOVE, N3).committed())
                // Figure 4.6 of the dissertation: only n1 has the entry that removes it
                .elect()
                .propose()
                .connect(SILENT, N2)
                .change(REMOVE, N1)
                .restart()
                .elect()
                .propose()
                .waitHeartbeats(26));
    }

    @Graded(
            step = "1G",
            points = 3,
            rules = "1G.1 1G.2 1G.3 1G.4 1G.5 1G.6 1G.7 1G.8 1G.9 1G.10 1G.11",
            runs = 1024,
            hasRandomRuns = true)
    void aServerFollowsTheRulesOfMembershipChanges(RaftTrial trial) {
        trial.runRandomScript();
    }

    @Graded(step = "1G", points = 2, rules = "1G.3 1G.8 1G.9", runs = 2)
    void allMembersAreReplacedUnderLoad(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(6, /* voters= */ 3);
        cluster.commit(25).onServers(3);
        cluster.keepProposing(Duration.ofMillis(10));
        int leader = cluster.awaitLeader();
        for (int old : new int[] {leader % 3 + 1, (leader + 1) % 3 + 1}) {
            cluster.addVoter(old + 3);
            cluster.expectNoElection(
                    () -> {
                        cluster.isolate(old); // so it never learns of its removal
                        cluster.change(REMOVE, old);
                        cluster.rejoin(old);
                        cluster.runMillis(1_500);
                    },
                    Text.of("raft-optional.removed-server-deposes", cluster.address(old)));
        }
        cluster.addVoter(leader + 3);
        cluster.change(REMOVE, leader);
        cluster.runMillis(500);
        cluster.crash(N1, N2, N3);
        cluster.commit(1).onServers(3);
        cluster.crashAll();
        cluster.restart(N4, N5);
        cluster.commit(1).onServers(2);
    }

    @Graded(step = "1G", points = 1, rules = "1G.4 1G.12", runs = 4)
    void aGroupGrowsFromOneServerAndShrinksAgain(RaftTrial trial) {
        OptionalStepsCluster cluster =
                trial.clusterWithPreVote(3, /* voters= */ 1, RaftOptions.DEFAULT.withBatchedProposals());
        cluster.commit(12).onServers(1);
        cluster.change(ADD_LEARNER, N2);
        cluster.commit(1).onServers(2);
        // n1 commits entries by itself, but crashes before its slow disk has them
        for (int round = 0; round < 3; round++) {
            cluster.setDiskSyncTime(N1, Duration.ofMillis(80));
            cluster.proposeToAll();
            cluster.proposeToAll();
            cluster.runMillis(120);
            cluster.crash(N1);
            cluster.setDiskSyncTime(N1, Duration.ZERO);
            cluster.restart(N1);
            cluster.commit(2).onServers(2);
        }
        cluster.change(PROMOTE, N2);
        cluster.addVoter(N3);
        cluster.commit(1).onServers(3);
        cluster.change(REMOVE, N1);
        cluster.change(REMOVE, N2);
        cluster.runMillis(500);
        cluster.crash(N1, N2);
        cluster.commit(1).onServers(1);
        // n3 crashes while it promotes a learner, before its disk has the last entries that it committed by itself
        cluster.restart(N2);
        cluster.change(ADD_LEARNER, N2);
        cluster.commit(1).onServers(2);
        cluster.setDiskSyncTime(N3, Duration.ofMillis(40));
        cluster.proposeToAll();
        cluster.requestChange(PROMOTE, N2); // n2 lags, so this may only begin a round of catching up
        cluster.runMillis(100);
        cluster.proposeToAll();
        cluster.proposeToAll();
        cluster.requestChange(PROMOTE, N2);
        cluster.runMillis(60);
        cluster.crash(N3);
        cluster.setDiskSyncTime(N3, Duration.ZERO);
        cluster.restart(N3);
        cluster.commit(2).onServers(2);
    }

    @Graded(
            step = "1G",
            points = 4,
            runs = 128,
            hasRandomRuns = true,
            requiredCoverage = {"leaders>=1.5", "faults>=2", "committed>=10", "promotions>=1", "removals>=1"})
    void membershipChangesUnderRandomFaults(RaftTrial trial) {
        trial.runRandomSchedule(OptionalStepsSchedules.MEMBERSHIP);
    }
}

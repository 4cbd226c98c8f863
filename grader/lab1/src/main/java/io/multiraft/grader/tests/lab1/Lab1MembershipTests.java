// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.spec.Script.Ballot.PRE_VOTE;
import static io.multiraft.grader.spec.Script.Ballot.VOTE;
import static io.multiraft.grader.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.spec.Script.Link.NORMAL;
import static io.multiraft.grader.spec.Script.Link.SILENT;
import static io.multiraft.raft.MemberChange.Kind.ADD_LEARNER;
import static io.multiraft.raft.MemberChange.Kind.PROMOTE;
import static io.multiraft.raft.MemberChange.Kind.REMOVE;

import io.multiraft.grader.campaign.OptionalStepsSchedules;
import io.multiraft.grader.spec.Script;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.OptionalStepsCluster;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;
import java.util.Optional;

/** Optional step 1G: membership changes. A {@link Script} is judged by the specification of the step. */
final class Lab1MembershipTests {

    @Graded(step = "1G", points = 1, rules = "1G.1 1G.2 1G.5", runs = 2)
    void theLatestMembersInTheLogAreInForce(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .compactingEvery(2)
                .follow(1)
                .receiveChange(ADD_LEARNER, 4, true)
                .receiveChange(PROMOTE, 4, false)
                .restart()
                .overwrite(3, 1)
                .restart()
                .follow(4)
                .restart()
                .receiveChange(PROMOTE, 4, false)
                .elect()
                .propose()
                .waitFor(3)
                .connect(SILENT, 2, 3, 4)
                .change(REMOVE, 2)
                .overwrite(2, 1)
                .restart()
                .elect()
                // the leader n2 removes itself and is switched off, so n1 commits the removal without any reply
                .receiveChange(REMOVE, 3, true)
                .receiveChange(REMOVE, 4, true)
                .receiveChange(REMOVE, 2, false)
                .elect()
                .connect(SILENT, 2)
                .propose()
                .waitFor(26));
    }

    @Graded(step = "1G", points = 1, rules = "1G.3", runs = 2)
    void snapshotsCarryTheMembers(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .compactingEvery(1)
                .follow(1)
                .receiveChange(REMOVE, 3, false)
                .receiveSnapshot(1, Optional.empty(), 2)
                .restart()
                .receiveSnapshot(0, Optional.of(Script.changeOf(ADD_LEARNER, 4)), 2)
                .restart()
                .overwrite(2, 1)
                .receiveChange(ADD_LEARNER, 5, false)
                .receiveSnapshot(1, Optional.empty(), 0)
                .restart()
                .overwrite(2, 1)
                .receiveChange(ADD_LEARNER, 5, false)
                .receiveSnapshot(2, Optional.empty(), 1)
                // the snapshot ends exactly at the index of members that were never committed
                .receiveChange(ADD_LEARNER, 5, false)
                .receiveSnapshot(1, Optional.empty(), 1)
                // n6 gets a snapshot while the entry that adds it is not committed
                .elect()
                .propose()
                .waitFor(3)
                .connect(HEARTBEATS_ONLY, 2, 3)
                .change(ADD_LEARNER, 6)
                .waitFor(9)
                // a snapshot is sent again when the members have changed, and the log is compacted far beyond it
                .connect(NORMAL, 2, 3)
                .connect(HEARTBEATS_ONLY, 5)
                .waitFor(3)
                .change(ADD_LEARNER, 5)
                .waitFor(3)
                .change(REMOVE, 4)
                .repeat(20, Script::propose)
                .change(REMOVE, 6)
                .waitFor(9)
                // the voters of a snapshot count without a restart
                .receiveSnapshot(0, Optional.of(Script.changeOf(PROMOTE, 5)), 1)
                .elect());
    }

    @Graded(step = "1G", points = 2, rules = "1G.4 1G.5", runs = 2)
    void onlyVotersCountForMajorities(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .follow(1)
                .receiveChange(ADD_LEARNER, 4, true)
                .receiveChange(ADD_LEARNER, 5, true)
                .elect()
                .propose()
                .waitFor(9)
                .connect(SILENT, 2, 3)
                .propose()
                .read()
                .waitFor(26)
                .elect()
                .connect(SILENT, 3, 4, 5)
                .propose()
                .waitFor(3)
                .connect(NORMAL, 4)
                .waitFor(3)
                .connect(SILENT, 4)
                .change(PROMOTE, 4)
                .propose()
                .read()
                .waitFor(3)
                .connect(NORMAL, 4)
                .waitFor(3)
                .follow(0)
                .elect()
                // a read waits for n2, until n1 removes it and is the only voter
                .propose()
                .waitFor(3)
                .change(REMOVE, 3)
                .waitFor(3)
                .change(REMOVE, 4)
                .read()
                .waitFor(3)
                .connect(SILENT, 2, 5)
                .read()
                .change(REMOVE, 2)
                .waitFor(26));
    }

    @Graded(step = "1G", points = 2, rules = "1G.6 1G.7", runs = 2)
    void aLeaderChangesOneServerAtATime(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .change(ADD_LEARNER, 4)
                .follow(2)
                .elect()
                .connect(HEARTBEATS_ONLY, 2, 3)
                .change(REMOVE, 3)
                .change(REMOVE, 3)
                .connect(NORMAL, 2, 3)
                .waitFor(3)
                .change(ADD_LEARNER, 2)
                .change(PROMOTE, 3)
                .change(REMOVE, 6)
                .connect(HEARTBEATS_ONLY, 2, 3)
                .change(ADD_LEARNER, 4)
                .change(REMOVE, 3)
                .connect(NORMAL, 2, 3)
                .waitFor(3)
                .transfer(2)
                .change(REMOVE, 3)
                .waitFor(18)
                .change(REMOVE, 3));
    }

    @Graded(step = "1G", points = 1, rules = "1G.5 1G.8", runs = 2)
    void aLearnerMustCatchUpBeforeItVotes(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3)
                .elect()
                .propose()
                .connect(HEARTBEATS_ONLY, 4)
                .change(ADD_LEARNER, 4)
                .waitFor(9)
                .change(PROMOTE, 4)
                .connect(NORMAL, 4)
                .waitFor(3)
                .connect(HEARTBEATS_ONLY, 4)
                .propose()
                .waitFor(9)
                .change(PROMOTE, 4)
                .connect(NORMAL, 4)
                .waitFor(3)
                .change(PROMOTE, 4)
                // a server that is added again has lost its log
                .change(REMOVE, 3)
                .waitFor(1)
                .change(ADD_LEARNER, 3)
                .waitFor(9)
                .change(PROMOTE, 3)
                // also directly after n1 has committed the removal by itself
                .receiveChange(REMOVE, 3, true)
                .receiveChange(REMOVE, 4, true)
                .receiveChange(REMOVE, 2, false)
                .elect()
                .connect(SILENT, 2)
                .propose()
                .change(ADD_LEARNER, 2)
                .connect(NORMAL, 2)
                .waitFor(9));
    }

    @Graded(step = "1G", points = 2, rules = "1G.4 1G.5 1G.9 1G.10", runs = 2)
    void aLeaderCanRemoveAFollowerAndItself(RaftTrial trial) {
        trial.runScript(Script.withVoters(1, 2, 3, 4)
                .compactingEvery(1)
                .elect()
                .connect(HEARTBEATS_ONLY, 4)
                .repeat(20, Script::propose)
                .waitFor(3)
                .change(REMOVE, 4)
                .waitFor(30)
                .lateReply(4)
                .repeat(25, script -> script.lateReply(4))
                .connect(HEARTBEATS_ONLY, 3)
                .change(REMOVE, 1)
                .waitFor(9)
                .connect(SILENT, 3)
                .read()
                .waitFor(1)
                .connect(NORMAL, 3)
                .waitFor(26));
    }

    @Graded(step = "1G", points = 1, rules = "1G.10 1G.11", runs = 2)
    void onlyServersThatMayBeNeededCampaign(RaftTrial trial) {
        trial.runScript(Script.withVoters(2, 3)
                .waitFor(9)
                .ask(4, PRE_VOTE, 1, 0)
                .ask(4, VOTE, 1, 0)
                .overwrite(5, 1)
                .receiveChange(ADD_LEARNER, 1, false)
                .waitFor(9)
                .follow(0)
                .waitFor(9)
                .ask(6, PRE_VOTE, 1, 0)
                .ask(6, VOTE, 1, 0)
                .follow(0)
                .timeoutNow(false)
                .receiveChange(PROMOTE, 1, true)
                .receiveChange(REMOVE, 3, true)
                // Figure 4.6 of the dissertation: only n1 has the entry that removes it
                .elect()
                .propose()
                .connect(SILENT, 2)
                .change(REMOVE, 1)
                .restart()
                .elect()
                .propose()
                .waitFor(26));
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
        OptionalStepsCluster cluster = trial.clusterWithPreVote(6, 3);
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
        cluster.crash(1, 2, 3);
        cluster.commit(1).onServers(3);
        cluster.crashAll();
        cluster.restart(4, 5);
        cluster.commit(1).onServers(2);
    }

    @Graded(step = "1G", points = 1, rules = "1G.4 1G.12", runs = 4)
    void aGroupGrowsFromOneServerAndShrinksAgain(RaftTrial trial) {
        OptionalStepsCluster cluster = trial.clusterWithPreVote(3, 1, RaftOptions.DEFAULT.withBatchedProposals());
        cluster.commit(12).onServers(1);
        cluster.change(ADD_LEARNER, 2);
        cluster.commit(1).onServers(2);
        // n1 commits entries by itself, but crashes before its slow disk has them
        for (int round = 0; round < 3; round++) {
            cluster.setDiskSyncTime(1, Duration.ofMillis(80));
            cluster.proposeToAll();
            cluster.proposeToAll();
            cluster.runMillis(120);
            cluster.crash(1);
            cluster.setDiskSyncTime(1, Duration.ZERO);
            cluster.restart(1);
            cluster.commit(2).onServers(2);
        }
        cluster.change(PROMOTE, 2);
        cluster.addVoter(3);
        cluster.commit(1).onServers(3);
        cluster.change(REMOVE, 1);
        cluster.change(REMOVE, 2);
        cluster.runMillis(500);
        cluster.crash(1, 2);
        cluster.commit(1).onServers(1);
        // n3 crashes while it promotes a learner, before its disk has the last entries that it committed by itself
        cluster.restart(2);
        cluster.change(ADD_LEARNER, 2);
        cluster.commit(1).onServers(2);
        cluster.setDiskSyncTime(3, Duration.ofMillis(40));
        cluster.proposeToAll();
        cluster.requestChange(PROMOTE, 2); // n2 lags, so this may only begin a round of catching up
        cluster.runMillis(100);
        cluster.proposeToAll();
        cluster.proposeToAll();
        cluster.requestChange(PROMOTE, 2);
        cluster.runMillis(60);
        cluster.crash(3);
        cluster.setDiskSyncTime(3, Duration.ZERO);
        cluster.restart(3);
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

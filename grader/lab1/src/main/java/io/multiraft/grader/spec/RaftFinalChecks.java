// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.JudgedServer.MILLI;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.spec.RaftStep.CommandSize;
import io.multiraft.grader.spec.RaftStep.Wait;
import io.multiraft.raft.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks after the last step whether the server's log is correct and whether the server still works. The requests for
 * this may change the server's state, because no steps follow.
 */
final class RaftFinalChecks {
    private static final long RECOVERY_TIMEOUT = 5_000 * MILLI;

    /** How long the test waits for a leader to start sending a snapshot to a follower that needs one. */
    private static final long SNAPSHOT_START_TIMEOUT = 200 * MILLI;

    /** How long a server may keep a snapshot open that it does not need any more. */
    private static final long CLEANUP_TIMEOUT = 1_100 * MILLI;

    /** In microseconds; shorter than the time until a reply arrives. */
    private static final long READ_INTERVAL = 300;

    private static final int CONSTANT_READS = 60;

    private final RaftModelTest test;
    private final RaftTestProfile profile;
    private final JudgedServer n1;
    private final ReadJudge readJudge;
    private final List<ScriptedRaftPeer> peers;
    private final ScriptedRaftLeaders leaders;
    private final ScriptedRaftFollowers scriptedFollowers;

    RaftFinalChecks(
            RaftModelTest test,
            RaftTestProfile profile,
            JudgedServer n1,
            ReadJudge readJudge,
            List<ScriptedRaftPeer> peers,
            ScriptedRaftLeaders leaders,
            ScriptedRaftFollowers scriptedFollowers) {
        this.test = test;
        this.profile = profile;
        this.n1 = n1;
        this.readJudge = readJudge;
        this.peers = peers;
        this.leaders = leaders;
        this.scriptedFollowers = scriptedFollowers;
    }

    /** The checks that only some runs make, because they take long or rule out others. */
    record Extras(boolean electionTimer, boolean secondVote, boolean constantReads) {}

    void examine(Extras extras) {
        test.record("Now the test checks whether n1 still works.");
        if (peers.isEmpty()) {
            test.runUntil(RECOVERY_TIMEOUT, () -> isLeader() && readJudge.hasNoPendingReads());
            Violation.unless(readJudge.hasNoPendingReads(), Property.LIVENESS, readJudge::describeUnansweredRead);
            return;
        }
        if (profile.hasRestarts() && extras.secondVote()) {
            test.restart(false);
            requestSecondVote();
        } else if (n1.state().role() == Role.LEADER) {
            examineLeader(extras);
        } else if (extras.electionTimer()) {
            test.waitFor(Wait.LONGEST);
        }
        leaders.completeLog();
        expectSnapshotsClosed("n1 is not the leader");
        if (profile.hasRestarts()) {
            test.restart(false);
            leaders.completeLog();
        }
    }

    /** Another candidate of the same term asks for a vote. If the server has voted already, it must remember this. */
    private void requestSecondVote() {
        ServerState voter = n1.state();
        peers.stream()
                .filter(peer ->
                        peer.state().term() < voter.term() && !voter.votedFor().equals(Optional.of(peer.name())))
                .findFirst()
                .ifPresent(rival -> leaders.requestVoteAndLose(rival, voter.term(), 0, 0));
    }

    /** The leader must bring all followers up to date, or step down because one of them has a higher term. */
    private void examineLeader(Extras extras) {
        if (profile.hasEntries()) {
            examineMajority();
        }
        bringFollowersUpToDate();
        if (extras.constantReads()) {
            examineConstantReads();
        }
        // 1B 15: now all late rejections are obsolete
        while (isLeader() && scriptedFollowers.hasLateReplies()) {
            scriptedFollowers.deliverLateReply(Pick.FIRST);
        }
        bringFollowersUpToDate();
        if (isLeader()) {
            expectSnapshotsClosed("All followers of n1 are up to date");
        }
    }

    private void bringFollowersUpToDate() {
        long end = n1.nowMicros() + RECOVERY_TIMEOUT;
        while (isLeader() && !(followersAreUpToDate() && readJudge.hasNoPendingReads())) {
            if (n1.nowMicros() > end) {
                throw new Violation(
                        Property.LIVENESS,
                        followersAreUpToDate() ? readJudge.describeUnansweredRead() : describeStall());
            }
            scriptedFollowers.replyToPendingRequests(peers, Set.of());
            test.run(2 * MILLI);
        }
    }

    /**
     * 1B 9 and 1D 11: a majority is enough to commit a command. The other followers reply only to AppendEntries. So if
     * one of them needs a snapshot, the leader waits for its reply to the first chunk.
     */
    private void examineMajority() {
        List<ScriptedRaftPeer> followers = peers.stream()
                .sorted(Comparator.comparing(peer -> -peer.state().log().lastIndex()))
                .toList();
        ScriptedRaftPeer slowest = followers.get(followers.size() - 1);
        long snapshotDeadline = n1.nowMicros() + SNAPSHOT_START_TIMEOUT;
        while (isLeader()
                && slowest.state().log().lastIndex() < n1.compactedIndex()
                && !isSendingSnapshotTo(slowest)
                && n1.nowMicros() < snapshotDeadline) {
            scriptedFollowers.replyToPendingRequests(peers, Set.of("InstallSnapshot"));
            test.run(5 * MILLI);
        }
        test.propose(CommandSize.USUAL);
        long index = n1.state().log().lastIndex();
        long end = n1.nowMicros() + RECOVERY_TIMEOUT;
        while (isLeader() && n1.server().appliedCommands().size() < index) {
            Violation.unless(
                    n1.nowMicros() < end,
                    Property.LIVENESS,
                    () -> "n1 must commit and apply entry " + index
                            + ", because a majority of the servers replies to all requests. But it has not applied it "
                            + RECOVERY_TIMEOUT / 1_000 / MILLI + " s after the proposal"
                            + (isSendingSnapshotTo(slowest) ? ", while it sends a snapshot to " + slowest.name() : ""));
            scriptedFollowers.replyToPendingRequests(followers.subList(0, n1.majority() - 1), Set.of());
            scriptedFollowers.replyToPendingRequests(
                    followers.subList(n1.majority() - 1, peers.size()), Set.of("InstallSnapshot"));
            test.run(2 * MILLI);
        }
    }

    /** 2D 5: the leader must complete its reads even if new ones arrive all the time. */
    private void examineConstantReads() {
        test.record("Reads arrive all the time, one every " + READ_INTERVAL + " microseconds.");
        ReadJudge.Read first = readJudge.recordArrival();
        n1.server().addRead(first, Optional.empty());
        for (int i = 0; i < CONSTANT_READS && isLeader(); i++) {
            test.submit(InspectedServer.READ, ByteString.EMPTY);
            scriptedFollowers.replyToPendingRequests(peers, Set.of());
            test.run(READ_INTERVAL);
            n1.server().addRead(readJudge.recordArrival(), Optional.empty());
        }
        test.submit(InspectedServer.READ, ByteString.EMPTY);
        test.run(MILLI);
        Violation.unless(
                !isLeader() || !readJudge.isPending(first),
                Property.LIVENESS,
                () -> "n1 must return a read index for the first of these reads, because all other servers reply to all"
                        + " requests. But it has not done so " + CONSTANT_READS * READ_INTERVAL / MILLI
                        + " ms after this read arrived");
    }

    private boolean isLeader() {
        return n1.state().role() == Role.LEADER;
    }

    private static boolean isSendingSnapshotTo(ScriptedRaftPeer peer) {
        return peer.requests().stream().anyMatch(request -> request.methodName().equals("InstallSnapshot"));
    }

    private boolean followersAreUpToDate() {
        ServerState leader = n1.state();
        return peers.stream()
                .map(ScriptedRaftPeer::state)
                .allMatch(peer -> peer.log().lastIndex() == leader.log().lastIndex()
                        && peer.log().lastTerm() == leader.log().lastTerm()
                        && peer.commitIndex() == leader.commitIndex());
    }

    private String describeStall() {
        ServerState leader = n1.state();
        StringBuilder facts = new StringBuilder("n1 is the leader of term " + leader.term() + ", and its log "
                + leader.log().describeEnd() + " (committed: " + leader.commitIndex()
                + "). All other servers have replied to its requests for " + RECOVERY_TIMEOUT / 1_000 / MILLI
                + " s, but not all of them are up to date:");
        for (ScriptedRaftPeer peer : peers) {
            facts.append(' ')
                    .append(peer.name())
                    .append("'s log ")
                    .append(peer.state().log().describeEnd())
                    .append(" (committed: ")
                    .append(peer.state().commitIndex())
                    .append(").");
        }
        return facts.toString();
    }

    /** A server must soon close all snapshots when it does not send them any more. */
    private void expectSnapshotsClosed(String reason) {
        if (!test.runUntil(CLEANUP_TIMEOUT, () -> n1.server().openSnapshots() == 0)) {
            throw new Violation(
                    Property.SIZE_BUDGET,
                    reason + ", but " + CLEANUP_TIMEOUT / MILLI + " ms later n1 still has "
                            + Quantity.of(n1.server().openSnapshots(), "open snapshot"));
        }
    }
}

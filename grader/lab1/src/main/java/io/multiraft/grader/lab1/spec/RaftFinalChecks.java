// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.JudgedServer.requireEfficiency;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.lab1.spec.RaftStep.CommandSize;
import io.multiraft.grader.lab1.spec.RaftStep.Wait;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks after the last step whether the server's log is correct and whether the server still works. The requests for
 * this may change the server's state, because no steps follow.
 */
record RaftFinalChecks(
        RaftModelTest test,
        RaftTestProfile profile,
        JudgedServer n1,
        RaftSnapshotRules snapshotRules,
        ReadJudge readJudge,
        List<ScriptedRaftPeer> peers,
        ScriptedRaftLeaders leaders,
        ScriptedRaftFollowers scriptedFollowers) {
    private static final long RECOVERY_SECONDS = RaftLimits.CATCH_UP.amount();
    private static final long RECOVERY_TIMEOUT = RECOVERY_SECONDS * 1_000 * MILLI;

    /** How long the test waits for a leader to start sending a snapshot to a follower that needs one. */
    private static final long SNAPSHOT_START_TIMEOUT = 200 * MILLI;

    /** In microseconds; shorter than the time until a reply arrives. */
    private static final long READ_INTERVAL = 300;

    private static final int CONSTANT_READS = 60;

    /** So many reads take several heartbeat intervals to arrive. */
    private static final int MAX_CONSTANT_READS = 1_000;

    /** The checks that only some runs make, because they take long or rule out others. */
    record Extras(boolean electionTimer, boolean secondVote, boolean constantReads, boolean silence) {}

    void examine(Extras extras) {
        test.record(Text.of("raft-spec.final-checks"));
        if (peers.isEmpty()) {
            test.runUntil(RECOVERY_TIMEOUT, () -> isLeader() && readJudge.hasNoPendingReads());
            require(readJudge.hasNoPendingReads(), Property.LIVENESS, readJudge::describeUnansweredRead);
            return;
        }
        if (profile.hasRestarts() && extras.secondVote()) {
            test.restart(false);
            requestSecondVote();
        } else if (n1.role() == Role.LEADER) {
            test.optionally("leader", () -> examineLeader(extras));
        } else if (extras.electionTimer()) {
            test.optionally("timeout", () -> test.waitFor(Wait.LONGEST));
        }
        examineAsFollower();
    }

    /** Another leader takes over. The server must have the right log and no open snapshot. */
    void examineAsFollower() {
        completeLog();
        if (!isLeader()) {
            expectSnapshotsClosed(Text.of("raft-spec.not-the-leader"));
        }
        if (profile.hasRestarts()) {
            test.restart(false);
            completeLog();
        }
    }

    /** In a group of two, the peer cannot become the leader on its own. */
    private void completeLog() {
        if (peers.size() > 1) {
            leaders.completeLog();
        }
    }

    /** Another candidate of the same term asks for a vote. If the server has voted already, it must remember this. */
    private void requestSecondVote() {
        ServerState voter = n1.state();
        peers.stream()
                .filter(peer -> peer.term() < voter.term() && !voter.votedFor().equals(Optional.of(peer.name())))
                .findFirst()
                .ifPresent(rival -> leaders.requestVoteAndLose(rival, voter.term()));
    }

    /** The leader must bring all followers up to date, or step down because one of them has a higher term. */
    private void examineLeader(Extras extras) {
        if (extras.silence()) {
            awaitFollowers(this::followersHaveWhatIsDue);
        }
        if (profile.hasEntries()) {
            examineMajority();
        }
        bringFollowersUpToDate();
        if (extras.constantReads()) {
            examineConstantReads();
        }
        // 1B.15: now all late rejections are obsolete
        while (isLeader() && scriptedFollowers.hasLateReplies()) {
            scriptedFollowers.deliverLateReply(Pick.FIRST);
        }
        bringFollowersUpToDate();
        if (isLeader()) {
            expectSnapshotsClosed(Text.of("raft-spec.followers-up-to-date"));
        }
    }

    private void bringFollowersUpToDate() {
        awaitFollowers(this::followersAreUpToDate);
    }

    /** 1B.14: without a new command, a leader can commit only if its last entry is of its own term. */
    private boolean followersHaveWhatIsDue() {
        long due = n1.log().lastTerm() == n1.term()
                ? n1.log().lastIndex()
                : n1.server().status().orElseThrow().commitIndex();
        return peers.stream()
                .allMatch(peer -> peer.state().commitIndex() >= Math.max(due, readJudge.highestReadIndex()));
    }

    private void awaitFollowers(BooleanSupplier areUpToDate) {
        long end = n1.nowMicros() + RECOVERY_TIMEOUT;
        while (isLeader() && !(areUpToDate.getAsBoolean() && readJudge.hasNoPendingReads())) {
            require(
                    n1.nowMicros() <= end,
                    Property.LIVENESS,
                    () -> areUpToDate.getAsBoolean() ? readJudge.describeUnansweredRead() : describeStall());
            scriptedFollowers.replyToPendingRequests(peers, Set.of());
            test.run(2 * MILLI);
        }
    }

    /**
     * 1B.9 and 1D.11: a majority is enough to commit a command. The other followers reply only to AppendEntries. So if
     * one of them needs a snapshot, the leader waits for its reply to the first chunk.
     */
    private void examineMajority() {
        List<ScriptedRaftPeer> followers = peers.stream()
                .sorted(Comparator.comparing(peer -> -peer.log().lastIndex()))
                .toList();
        ScriptedRaftPeer slowest = followers.getLast();
        long snapshotDeadline = n1.nowMicros() + SNAPSHOT_START_TIMEOUT;
        while (isLeader()
                && slowest.log().lastIndex() < n1.compactedIndex()
                && slowest.openChunk().isEmpty()
                && n1.nowMicros() < snapshotDeadline) {
            scriptedFollowers.replyToPendingRequests(peers, Set.of("InstallSnapshot"));
            test.run(5 * MILLI);
        }
        test.propose(CommandSize.USUAL);
        long index = n1.log().lastIndex();
        long end = n1.nowMicros() + RECOVERY_TIMEOUT;
        while (isLeader() && n1.server().appliedCommands().size() < index) {
            require(
                    n1.nowMicros() < end,
                    Property.LIVENESS,
                    () -> slowest.openChunk().isPresent()
                            ? Text.of("raft-spec.snapshot-blocks-commit", index, RECOVERY_SECONDS, slowest.name())
                            : Text.of("raft-spec.no-commit", index, RECOVERY_SECONDS));
            scriptedFollowers.replyToPendingRequests(followers.subList(0, n1.majority() - 1), Set.of());
            scriptedFollowers.replyToPendingRequests(
                    followers.subList(n1.majority() - 1, peers.size()), Set.of("InstallSnapshot"));
            test.run(2 * MILLI);
        }
    }

    /** 2D.3: the leader must complete its reads even if new ones arrive all the time. */
    private void examineConstantReads() {
        test.record(Text.of("raft-spec.constant-reads", READ_INTERVAL));
        ReadJudge.Read first = readJudge.recordArrival();
        n1.server().addRead(first, Optional.empty());
        // a leader that waits for its next heartbeat is only slow, which another test checks
        for (int reads = 0;
                isLeader() && reads < (readJudge.isPending(first) ? MAX_CONSTANT_READS : CONSTANT_READS);
                reads++) {
            test.submit(InspectedServer.READ, ByteString.EMPTY);
            scriptedFollowers.replyToPendingRequests(peers, Set.of());
            test.run(READ_INTERVAL);
            n1.server().addRead(readJudge.recordArrival(), Optional.empty());
        }
        test.submit(InspectedServer.READ, ByteString.EMPTY);
        test.run(MILLI);
        Supplier<Text> facts = () -> Text.of("raft-spec.read-starved", MAX_CONSTANT_READS * READ_INTERVAL / MILLI);
        require(!isLeader() || !readJudge.isPending(first), Property.LIVENESS, facts);
    }

    private boolean isLeader() {
        return n1.role() == Role.LEADER;
    }

    private boolean followersAreUpToDate() {
        return peers.stream()
                .map(ScriptedRaftPeer::state)
                .allMatch(peer -> peer.log().lastIndex() == n1.log().lastIndex()
                        && peer.log().lastTerm() == n1.log().lastTerm()
                        && peer.commitIndex() == n1.commitIndex());
    }

    private Text describeStall() {
        List<Text> logs = peers.stream()
                .map(peer -> Text.of(
                        "raft-spec.follower-log",
                        peer.name(),
                        peer.log().describeEnd(),
                        peer.state().commitIndex()))
                .toList();
        Text end = n1.log().describeEnd();
        return Text.of(
                        "raft-spec.followers-lag",
                        n1.term(),
                        end,
                        n1.commitIndex(),
                        RECOVERY_SECONDS,
                        Text.sentences(logs))
                .breaking(rulesOfStall());
    }

    /** The rules by which the first follower that lags must get what it lacks. */
    private String[] rulesOfStall() {
        for (ScriptedRaftPeer peer : peers) {
            if (peer.log().lastIndex() < n1.compactedIndex()) {
                return new String[] {snapshotRules.ruleOfTransfer(peer.name())};
            } else if (!peer.log().startsWith(n1.log())) {
                return peer.rulesOfMissingEntries();
            }
        }
        return new String[] {"general.progress"};
    }

    /** A server must soon close all snapshots when it does not send them any more. */
    private void expectSnapshotsClosed(Text reason) {
        long start = n1.nowMicros();
        test.runUntil(RaftLimits.SNAPSHOT_CLOSING.value(), () -> n1.server().openSnapshots() == 0);
        int open = n1.server().openSnapshots();
        Supplier<Text> facts =
                () -> Text.of("raft-spec.snapshots-open", reason, RaftLimits.SNAPSHOT_CLOSING.amount(), open);
        requireEfficiency(
                open == 0 && RaftLimits.SNAPSHOT_CLOSING.admits("lab1.cost.open-snapshot", n1.nowMicros() - start),
                Property.SIZE_BUDGET,
                facts);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Executes {@link RaftStep.FinishWork}: no other traffic may keep a leader from its work (1B.14, 1D.9 and 1D.12, 2D.3). */
record RaftProgressCheck(
        RaftModelTest test,
        JudgedServer n1,
        RaftSnapshotRules snapshotRules,
        ReadJudge readJudge,
        List<ScriptedRaftPeer> peers,
        ScriptedRaftFollowers followers) {
    /** Shorter than a heartbeat interval. */
    private static final long PAUSE_MILLIS = 30;

    private static final long TIMEOUT_SECONDS = RaftLimits.CATCH_UP.amount();

    void execute(RaftStep.FinishWork step) {
        if (n1.role() != Role.LEADER) {
            return;
        }
        List<ScriptedRaftPeer> running = step.hasBareMajority() ? peers.subList(0, n1.majority() - 1) : peers;
        test.record(Text.of(
                "raft-spec.requests-lost",
                Text.list(running.stream().map(ScriptedRaftPeer::name).toList())));
        followers.loseRequests(/* answersHeartbeats= */ false);
        // without a new command, a leader can commit only if its last entry is of its own term
        long index = n1.log().lastTerm() == n1.term()
                ? n1.log().lastIndex()
                : n1.server().appliedCommands().size();
        List<ReadJudge.Read> reads = readJudge.pendingReads();
        // otherwise, a follower may always need a snapshot
        boolean closesSnapshots = !step.hasBareMajority() && !step.traffic().contains(new RaftStep.Compact());
        long end = n1.nowMicros() + TIMEOUT_SECONDS * 1_000 * MILLI;
        Cases.repeat(test, () -> step.traffic().forEach(test::execute), PAUSE_MILLIS, () -> reply(running), rounds -> {
            Optional<Text> left = replicationLeft(running, index)
                    .or(() -> otherWorkLeft(reads, closesSnapshots))
                    .filter(any -> n1.role() == Role.LEADER);
            require(left.isEmpty() || n1.nowMicros() < end, Property.LIVENESS, left::orElseThrow);
            return left.isPresent();
        });
        test.run(2 * MILLI);
    }

    /** The replies arrive after the next command, so that the log always has an entry that is not committed. */
    private void reply(List<ScriptedRaftPeer> running) {
        test.run(PAUSE_MILLIS * MILLI);
        followers.replyToPendingRequests(running, Set.of());
        followers.loseRequests(/* answersHeartbeats= */ false);
    }

    private Optional<Text> replicationLeft(List<ScriptedRaftPeer> running, long index) {
        for (ScriptedRaftPeer peer : running) {
            if (peer.log().lastIndex() < index) {
                return Optional.of(
                        peer.log().lastIndex() < n1.compactedIndex()
                                ? snapshotRules.describeStarved(peer.name(), TIMEOUT_SECONDS)
                                : Text.of("raft-spec.follower-starved", peer.name(), index, TIMEOUT_SECONDS)
                                        .breaking(peer.rulesOfMissingEntries()));
            }
        }
        boolean isCommitted = n1.server().appliedCommands().size() >= index
                && running.stream().allMatch(peer -> peer.state().commitIndex() >= index);
        return isCommitted
                ? Optional.empty()
                : Optional.of(Text.of("raft-spec.commit-starved", index, TIMEOUT_SECONDS)
                        .breaking(ruleOfCommit(index)));
    }

    /** The leader must commit the entry, apply it, and tell its followers. */
    private String ruleOfCommit(long index) {
        if (n1.server().appliedCommands().size() >= index) {
            return "1B.leader-sends";
        }
        return n1.server().status().orElseThrow().commitIndex() >= index ? "1B.7" : "1B.9";
    }

    private Optional<Text> otherWorkLeft(List<ReadJudge.Read> reads, boolean closesSnapshots) {
        if (reads.stream().anyMatch(readJudge::isPending)) {
            return Optional.of(Text.of("raft-spec.read-waits-for-ever", TIMEOUT_SECONDS)
                    .breaking(readJudge.ruleOfWaiting("2D.3")));
        }
        return closesSnapshots && n1.server().openSnapshots() > 0
                ? Optional.of(Text.of("raft-spec.snapshot-open-under-traffic", TIMEOUT_SECONDS))
                : Optional.empty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The rules for which entries the server may commit, and how it must apply them. */
final class RaftCommitRules {
    private static final Limit APPLY_INTERVALS = new Limit("1B.7", 4);

    private final JudgedServer n1;
    private final RaftLeaderRules leaderRules;

    /** How long a server may take to apply entries that it may commit. A leader may wait for a heartbeat first. */
    private final long applyDelay;

    /** The commitIndex that the server has last reported. {@link JudgedServer#state()} has the one that is due. */
    private long reportedCommitIndex;

    /**
     * The highest index of which the server can know that it is committed, if it draws more conclusions than Figure 2
     * demands, or saves its commitIndex.
     */
    private long provenIndex;

    /** The highest index that any leader has announced as committed. */
    private long announcedIndex;

    /** The server's log is known to match that of the leader of {@link #matchedTerm} up to this index. */
    private long matchedIndex;

    private long matchedTerm;

    /** How many of the applied commands have been checked. */
    private long checkedCommands;

    /** The server must apply all entries up to this index within {@link #applyDelay} after {@link #dueSince}. */
    private long dueIndex;

    private long dueSince;

    RaftCommitRules(JudgedServer n1, RaftLeaderRules leaderRules) {
        this.n1 = n1;
        this.leaderRules = leaderRules;
        this.applyDelay = Math.max(RaftLimits.APPLY_DELAY.value(), APPLY_INTERVALS.value() * n1.heartbeatInterval());
    }

    void onCrash() {
        reportedCommitIndex = 0;
        checkedCommands = 0;
        dueIndex = 0;
    }

    void onSnapshotInstalled() {
        checkedCommands = 0;
    }

    /** The leader of the current term has announced a commit index; its log matches up to {@code matching}. */
    void hearFromLeader(long leaderCommit, long matching) {
        matchedIndex = matchedTerm == n1.term() ? Math.max(matchedIndex, matching) : matching;
        matchedTerm = n1.term();
        announcedIndex = Math.max(announcedIndex, leaderCommit);
        provenIndex = Math.max(provenIndex, Math.min(announcedIndex, matchedIndex));
    }

    /** The highest index of which the server has shown that it knows it to be committed. */
    private long knownCommitIndex() {
        return Math.max(reportedCommitIndex, n1.server().appliedCommands().size());
    }

    /** A leader that steps down commits nothing any more until a new leader tells it to. */
    void stepDown() {
        if (n1.role() == Role.LEADER) {
            n1.become(n1.state().withCommitIndex(knownCommitIndex()));
            dueIndex = 0;
        }
    }

    /**
     * Checks that the server has not damaged its state machine. This comes first, because such damage is the cause of whatever
     * else looks wrong in the same event.
     *
     * @param rulesOfChunks the rules that a snapshot with the wrong records breaks
     */
    void checkStateMachine(String[] rulesOfChunks) {
        Optional<Text> mistake = n1.server()
                .mistake()
                .map(facts -> facts.rules().contains("1D.6") ? facts.breaking(rulesOfChunks) : facts);
        require(mistake.isEmpty(), Property.STATE_MACHINE_SAFETY, mistake::orElseThrow);
    }

    void checkCommitIndex(RaftStatus status) {
        boolean leads = n1.role() == Role.LEADER;
        if (leads) {
            n1.become(
                    n1.state().withCommitIndex(RaftSpecification.committable(n1.state(), leaderRules.matchIndices())));
        }
        if (leads || n1.peers().isEmpty()) {
            provenIndex =
                    Math.max(provenIndex, RaftSpecification.storedEverywhere(n1.state(), leaderRules.matchIndices()));
        }
        provenIndex = Math.max(provenIndex, n1.commitIndex());
        Supplier<Text> commitDecreased =
                () -> Text.of("raft-spec.commit-decreased", reportedCommitIndex, status.commitIndex())
                        .breaking(ruleOfChunkOr("1D.4", leads ? "1B.9" : "1B.6"));
        require(status.commitIndex() >= reportedCommitIndex, Property.MONOTONICITY, commitDecreased);
        require(
                status.commitIndex() <= provenIndex,
                leads ? Property.LEADER_COMPLETENESS : Property.STATE_MACHINE_SAFETY,
                () -> leads
                        ? Text.of("raft-spec.leader-commits-too-much", provenIndex, status.commitIndex())
                                .breaking(rulesOfCommit(status.commitIndex()))
                        : Text.of("raft-spec.follower-commits-too-much", provenIndex, status.commitIndex())
                                .breaking(n1.isRestarting() ? "1C.6" : "1B.6"));
        reportedCommitIndex = status.commitIndex();
        n1.become(n1.state().withCommitIndex(Math.max(n1.commitIndex(), reportedCommitIndex)));
    }

    /** Why the leader may not commit {@code index}: a majority does not have it, or its term is too old. */
    private String[] rulesOfCommit(long index) {
        long followers = leaderRules.matchIndices().stream()
                .filter(match -> match >= index)
                .count();
        if (index <= n1.log().lastIndex() && 1 + followers >= n1.majority()) {
            return new String[] {"1B.10"};
        }
        return leaderRules.hasRepliesOfMajority() ? new String[] {"1B.11", "1B.9"} : new String[] {"1B.9"};
    }

    private String ruleOfChunkOr(String ofChunk, String usual) {
        return n1.isHandlingChunk() ? ofChunk : usual;
    }

    void checkApplied(RaftStatus status) {
        List<ByteString> applied = n1.server().appliedCommands();
        Supplier<Text> appliedUncommitted =
                () -> Text.of("raft-spec.applied-uncommitted", applied.size(), n1.commitIndex());
        require(applied.size() <= n1.commitIndex(), Property.STATE_MACHINE_SAFETY, appliedUncommitted);
        for (; checkedCommands < applied.size(); checkedCommands++) {
            long index = checkedCommands + 1;
            boolean isSame = applied.get((int) checkedCommands)
                    .equals(n1.log().get(index).getCommand());
            require(
                    isSame,
                    Property.STATE_MACHINE_SAFETY,
                    () -> Text.of("raft-spec.applied-wrong-command", index)
                            .breaking(n1.logHistory().rules("1B.7", "1B.4")));
        }
        Supplier<Text> wrongLastApplied =
                () -> Text.of("raft-spec.wrong-last-applied", applied.size(), status.lastApplied())
                        .breaking(n1.isRestarting() ? "1C.5" : ruleOfChunkOr("1D.7", "1B.7"));
        require(status.lastApplied() == applied.size(), wrongLastApplied);
        checkApplyDelay(applied.size(), status.commitIndex());
    }

    private void checkApplyDelay(long applied, long commitIndex) {
        if (applied >= dueIndex) {
            dueIndex = n1.commitIndex();
            dueSince = n1.nowMicros();
        }
        long waited = n1.nowMicros() - dueSince;
        require(applied >= dueIndex || waited <= applyDelay, () -> {
            Text facts =
                    Text.of("raft-spec.applies-late", dueIndex, waited / MILLI, applyDelay / MILLI, applied, n1.role());
            if (commitIndex >= dueIndex) {
                return facts.breaking("1B.7");
            } else if (n1.role() != Role.LEADER) {
                return facts.breaking("1B.6");
            }
            boolean waitsAtOlderEntry = !n1.log().matches(commitIndex + 1, n1.term());
            return waitsAtOlderEntry ? facts.breaking("1B.10", "1B.9") : facts.breaking("1B.9", "1B.11");
        });
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.JudgedServer.MILLI;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.util.List;
import java.util.Optional;

/** The rules for which entries the server may commit, and how it must apply them. */
final class RaftCommitRules {
    private final JudgedServer n1;
    private final RaftLeaderRules leaderRules;

    /** How long a server may take to apply entries that it may commit. A leader may wait for a heartbeat first. */
    private final long applyDelay;

    /** The commitIndex that the server has last reported. {@link JudgedServer#state()} has its upper limit. */
    private long reportedCommitIndex;

    /** How many of the applied commands have been checked. */
    private long checkedCommands;

    /** The server must apply all entries up to this index within {@link #applyDelay} after {@link #dueSince}. */
    private long dueIndex;

    private long dueSince;

    RaftCommitRules(JudgedServer n1, RaftLeaderRules leaderRules) {
        this.n1 = n1;
        this.leaderRules = leaderRules;
        this.applyDelay = Math.max(200 * MILLI, 4 * n1.heartbeatInterval());
    }

    void onCrash() {
        reportedCommitIndex = 0;
        checkedCommands = 0;
        dueIndex = 0;
    }

    void onSnapshotInstalled() {
        checkedCommands = 0;
    }

    /** The highest index of which the server has shown that it knows it to be committed. */
    long knownCommitIndex() {
        return Math.max(reportedCommitIndex, n1.server().appliedCommands().size());
    }

    /** A leader that steps down commits nothing any more until a new leader tells it to. */
    void stepDown() {
        if (n1.state().role() == Role.LEADER) {
            n1.become(n1.state().withCommitIndex(knownCommitIndex()));
            dueIndex = 0;
        }
    }

    void checkCommitIndex(RaftStatus status) {
        boolean leads = n1.state().role() == Role.LEADER;
        if (leads) {
            n1.become(
                    n1.state().withCommitIndex(RaftSpecification.committable(n1.state(), leaderRules.matchIndices())));
        }
        Violation.unless(
                status.commitIndex() >= reportedCommitIndex,
                Property.MONOTONICITY,
                () -> "n1's commitIndex must not decrease, but goes back from " + reportedCommitIndex + " to "
                        + status.commitIndex());
        Violation.unless(
                status.commitIndex() <= n1.state().commitIndex(),
                leads ? Property.LEADER_COMPLETENESS : Property.STATE_MACHINE_SAFETY,
                () -> "n1's commitIndex must be at most " + n1.state().commitIndex() + ", but is "
                        + status.commitIndex());
        reportedCommitIndex = status.commitIndex();
    }

    void checkApplied(RaftStatus status) {
        Optional<String> mistake = n1.server().mistake();
        Violation.unless(mistake.isEmpty(), Property.STATE_MACHINE_SAFETY, mistake::orElseThrow);
        List<ByteString> applied = n1.server().appliedCommands();
        Violation.unless(
                applied.size() <= n1.state().commitIndex(),
                Property.STATE_MACHINE_SAFETY,
                () -> "n1 has applied the entry at index " + applied.size()
                        + ", but it can only know that the entries up to index "
                        + n1.state().commitIndex()
                        + " are committed");
        for (; checkedCommands < applied.size(); checkedCommands++) {
            long index = checkedCommands + 1;
            Violation.unless(
                    applied.get((int) checkedCommands)
                            .equals(n1.state().log().get(index).getCommand()),
                    Property.STATE_MACHINE_SAFETY,
                    () -> "n1 has applied a wrong command at index " + index);
        }
        Violation.unless(
                status.lastApplied() == applied.size(),
                Property.PROTOCOL,
                () -> "n1's state machine has applied all entries up to index " + applied.size()
                        + ", but lastApplied is " + status.lastApplied());
        checkApplyDelay(applied.size());
    }

    private void checkApplyDelay(long applied) {
        if (applied >= dueIndex) {
            dueIndex = n1.state().commitIndex();
            dueSince = n1.nowMicros();
        }
        Violation.unless(
                applied >= dueIndex || n1.nowMicros() - dueSince <= applyDelay,
                Property.PROTOCOL,
                () -> "n1 must apply the committed entries up to index " + dueIndex + " within " + applyDelay / MILLI
                        + " ms after it could commit them, but has applied only those up to index " + applied);
    }
}

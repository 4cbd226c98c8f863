// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;
import static io.multiraft.grader.tests.RaftNodeUnderTest.entry;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.harness.RaftHarness.ProposedEntry;
import io.multiraft.grader.tests.RaftNodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.ServerRole;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives commands to the leader {@code n1}, and checks that it commits them. */
final class LeaderChecks {
    /** Within this time, a follower must catch up. */
    static final Duration CATCH_UP_TIME = timeOf(RaftLimits.CATCH_UP);

    private LeaderChecks() {}

    /** Proposes a command to the leader n1, which must accept it. */
    static ProposedEntry propose(RaftNodeUnderTest n1, String command) {
        Optional<ProposedEntry> entry = n1.propose(command);
        String ruleOfRole = n1.leaderTerm() > 0 ? "1A.13" : "1A.4";
        n1.require(
                entry.isPresent(),
                Property.LIVENESS,
                Text.EMPTY,
                Text.of("raft-tests.leader-refuses-command"),
                status -> status.getRole() == ServerRole.LEADER ? "1B.8" : ruleOfRole);
        return entry.orElseThrow();
    }

    /** Proposes a command to the leader n1, which must commit it while {@code followers} reply to its requests. */
    static ProposedEntry commit(RaftNodeUnderTest n1, String command, ScriptedFollower... followers) {
        ProposedEntry entry = propose(n1, command);
        expectCommitted(n1, entry, command, followers);
        return entry;
    }

    /** Expects that n1 commits and applies the entry while {@code followers} reply to its requests. */
    static void expectCommitted(
            RaftNodeUnderTest n1, ProposedEntry entry, String command, ScriptedFollower... followers) {
        long index = entry.index();
        boolean isApplied =
                ScriptedFollower.respondUntil(n1, CATCH_UP_TIME, () -> n1.lastApplied() >= index, followers);
        Text replication = Stream.of(followers)
                .filter(follower -> !follower.has(index, entry.term()))
                .findFirst()
                .map(lagging -> Text.of("raft-tests.followers-lack-entry").breaking(lagging.rulesOfProgress()))
                .orElse(Text.of("raft-tests.enough-followers"));
        Text situation = followers.length == 0 ? Text.of("raft-tests.alone-a-majority") : replication;
        Text notApplied = Text.of("raft-tests.not-applied", entry.term(), index, CATCH_UP_TIME.toSeconds(), situation);
        n1.require(
                isApplied,
                Property.LIVENESS,
                Text.of("raft-tests.must-commit-with-majority"),
                notApplied,
                status -> ruleOfCommit(status.getCommitIndex(), entry, followers));
        String applied = n1.appliedCommand(index);
        Text facts = Text.of("raft-tests.applied-other-command", beginningOf(applied), index, beginningOf(command));
        n1.require(
                applied.equals(command),
                Property.STATE_MACHINE_SAFETY,
                Text.of("raft-tests.must-apply-at-index"),
                facts);
    }

    /** The rule that a leader has broken if it has not applied {@code entry}, although a majority has it. */
    private static String ruleOfCommit(long commitIndex, ProposedEntry entry, ScriptedFollower... followers) {
        if (commitIndex >= entry.index()) {
            return "1B.7";
        }
        boolean waitsAtOlderEntry =
                Stream.of(followers).anyMatch(follower -> !follower.has(commitIndex + 1, entry.term()));
        return waitsAtOlderEntry ? "1B.10" : "1B.9";
    }

    /** The beginning of a command, short enough for a message. */
    static String beginningOf(String command) {
        return command.substring(0, Math.min(command.length(), 20));
    }
}

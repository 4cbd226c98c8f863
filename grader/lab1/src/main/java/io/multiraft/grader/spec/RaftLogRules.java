// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.JudgedServer.checkReplyTerm;
import static io.multiraft.grader.spec.JudgedServer.describeLeader;
import static io.multiraft.grader.spec.JudgedServer.name;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.InspectedServer.Proposed;
import io.multiraft.grader.spec.JudgedServer.ReplyCheck;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules for the server's own log: proposals, incoming AppendEntries, compaction, and the bytes that it writes. */
final class RaftLogRules {
    /** A server may write this many bytes in addition to twice the size of its new entries. */
    private static final long WRITE_ALLOWANCE = 4_000;

    private final JudgedServer n1;
    private final RaftElectionRules electionRules;
    private final boolean checksWrites;

    /** Terms in which the server has appended a no-op. */
    private final Set<Long> termsWithNoOp = new HashSet<>();

    /** The {@link JudgedServer#compactedIndex()} after the previous event. */
    private long previousCompactedIndex;

    /** The log when the number of written bytes was last checked. */
    private LogModel savedLog = LogModel.EMPTY;

    RaftLogRules(JudgedServer n1, RaftElectionRules electionRules, boolean checksWrites) {
        this.n1 = n1;
        this.electionRules = electionRules;
        this.checksWrites = checksWrites;
    }

    /** Checks the proposals and the log. The latest snapshot from a leader ended at {@code installedIndex}. */
    void checkStatus(RaftStatus status, long installedIndex) {
        n1.server().takeProposals().forEach(this::checkProposal);
        checkLog(status, installedIndex);
        checkWrites();
    }

    private void checkProposal(Proposed proposed) {
        int size = proposed.command().size();
        if (proposed.result() instanceof Proposal.Accepted accepted) {
            Violation.unless(
                    n1.state().role() == Role.LEADER,
                    Property.PROTOCOL,
                    () -> "n1 accepts a command, but is " + name(n1.state().role()) + " in term "
                            + n1.state().term());
            Violation.unless(
                    size <= n1.options().maxCommandBytes(),
                    Property.SIZE_BUDGET,
                    () -> "n1 accepts a command of " + size + " bytes, but maxCommandBytes is "
                            + n1.options().maxCommandBytes());
            if (accepted.index() == n1.state().log().lastIndex() + 2) {
                appendNoOp();
            }
            Violation.unless(
                    accepted.index() == n1.state().log().lastIndex() + 1
                            && accepted.term() == n1.state().term(),
                    Property.PROTOCOL,
                    () -> "n1 accepts a command as entry " + accepted.index() + "@" + accepted.term() + ", but the next"
                            + " entry of its log is " + (n1.state().log().lastIndex() + 1) + "@"
                            + n1.state().term());
            appendToLeadersLog(proposed.command());
        } else if (proposed.result() instanceof Proposal.NotLeader notLeader) {
            Optional<String> hint = notLeader.leaderHint().map(Object::toString);
            Violation.unless(
                    n1.state().role() != Role.LEADER,
                    Property.PROTOCOL,
                    () -> "n1 is the leader of term " + n1.state().term() + ", but replies NotLeader to a command");
            Violation.unless(
                    hint.equals(n1.state().leader()),
                    Property.PROTOCOL,
                    () -> "n1 is in term " + n1.state().term() + ", and "
                            + describeLeader(n1.state().leader()) + ". But its NotLeader says that "
                            + describeLeader(hint));
        } else {
            Violation.unless(
                    size > n1.options().maxCommandBytes(),
                    Property.PROTOCOL,
                    () -> "n1 replies TooLarge to a command of " + size + " bytes, but maxCommandBytes is "
                            + n1.options().maxCommandBytes());
        }
    }

    /** A leader needs at most one no-op in its term, see 2D 1. */
    private void appendNoOp() {
        Violation.unless(
                termsWithNoOp.add(n1.state().term()),
                Property.SIZE_BUDGET,
                () -> "n1, the leader of term " + n1.state().term() + ", reports a log index that is 1 too high for the"
                        + " proposed commands and one no-op. Only one no-op is permitted in each term");
        appendToLeadersLog(ByteString.EMPTY);
    }

    private void appendToLeadersLog(ByteString command) {
        n1.become(n1.state()
                .withLog(n1.state()
                        .log()
                        .plus(List.of(LogEntry.newBuilder()
                                .setTerm(n1.state().term())
                                .setCommand(command)
                                .build()))));
    }

    private void checkLog(RaftStatus status, long installedIndex) {
        if (n1.state().role() == Role.LEADER
                && status.lastIndex() == n1.state().log().lastIndex() + 1) {
            appendNoOp();
        }
        Violation.unless(
                status.lastIndex() == n1.state().log().lastIndex(),
                n1.isRestarting() ? Property.DURABILITY : Property.LOG_MATCHING,
                () -> "n1's log must end at index " + n1.state().log().lastIndex()
                        + ", but Raft.status says that it ends at index " + status.lastIndex());
        long removable = Math.max(n1.server().mayBeCompactedUpTo(), installedIndex);
        Violation.unless(
                n1.isRestarting() || status.firstIndex() <= Math.max(removable, previousCompactedIndex) + 1,
                Property.PROTOCOL,
                () -> "n1 may compact its log up to index " + removable + ", but its first entry has index "
                        + status.firstIndex() + ". Only Raft.compact, and a snapshot that includes more than the"
                        + " committed entries, may remove entries from the start of the log");
        long mustBeRemoved = n1.server().mustBeCompactedUpTo();
        Violation.unless(
                status.firstIndex() > mustBeRemoved,
                Property.SIZE_BUDGET,
                () -> "n1 was not the leader when its service asked it to compact its log up to and including index "
                        + mustBeRemoved + ". So it must remove these entries at once, but its first entry has index "
                        + status.firstIndex());
        previousCompactedIndex = status.firstIndex() - 1;
    }

    /** An append must write the new entries, and not the whole log. */
    private void checkWrites() {
        long written = n1.server().takeBytesWritten();
        if (checksWrites && written > WRITE_ALLOWANCE) {
            long known = n1.state().log().commonPrefix(savedLog);
            long appended = n1.state().log().entries().stream()
                    .skip(known)
                    .mapToLong(LogEntry::getSerializedSize)
                    .sum();
            Violation.unless(
                    written <= 2 * appended + WRITE_ALLOWANCE,
                    Property.SIZE_BUDGET,
                    () -> "n1 has appended " + Quantity.of(n1.state().log().lastIndex() - known, "entry") + " with "
                            + appended + " bytes to its log, but has written " + written + " bytes to its storage");
        }
        savedLog = n1.state().log();
    }

    // ==== AppendEntries from a leader ================================================================================

    ReplyCheck receiveAppendEntries(Message message, AppendEntriesRequest request) {
        if (request.getTerm() >= n1.state().term()) {
            electionRules.adoptTerm(request.getTerm());
            electionRules.resetElectionTimer();
        }
        ServerState before = n1.state();
        RaftSpecification.Transition<AppendEntriesReply> expected =
                RaftSpecification.appendEntries(n1.state(), request);
        boolean compacted = request.getTerm() == n1.state().term() && request.getPrevLogIndex() < n1.compactedIndex();
        if (!compacted) {
            n1.become(expected.next());
        }
        return new ReplyCheck(compacted, reply -> {
            AppendEntriesReply actual = reply.parse(AppendEntriesReply.parser());
            if (compacted) {
                n1.become(
                        actual.getSuccess()
                                ? expected.next()
                                : RaftSpecification.followLeader(before, request.getTerm(), request.getLeader()));
            }
            checkReplyTerm(message, actual.getTerm(), before.term());
            Violation.unless(
                    compacted || actual.getSuccess() == expected.reply().getSuccess(),
                    n1.isRestarting() ? Property.DURABILITY : Property.PROTOCOL,
                    () -> explainAppend(before, request, expected.reply().getSuccess()));
            if (!actual.getSuccess() && request.getTerm() == before.term()) {
                checkHint(before.log(), n1.compactedIndex(), request.getPrevLogIndex(), actual);
            }
        });
    }

    private static String explainAppend(ServerState before, AppendEntriesRequest request, boolean success) {
        long prev = request.getPrevLogIndex();
        if (request.getTerm() < before.term()) {
            return "n1 is in term " + before.term() + " and must reject a request of term " + request.getTerm()
                    + ", but accepts it";
        }
        String termDetails = prev == 0
                ? ""
                : " and prev_log_term is " + request.getPrevLogTerm()
                        + (prev > before.log().lastIndex()
                                ? ". n1's log ends at index " + before.log().lastIndex()
                                : ". n1's entry at this index has term "
                                        + before.log().term(prev));
        return "prev_log_index is " + prev + termDetails + ". So n1 must " + (success ? "accept" : "reject")
                + " the request, but does not";
    }

    /**
     * 1B 5: the conflict hint is optional, and so is its conflict_term. If the first entry of the conflicting term has
     * been compacted, conflict_index may be higher than the index of that entry.
     */
    private static void checkHint(LogModel log, long compactedIndex, long prevLogIndex, AppendEntriesReply reply) {
        if ((reply.getConflictTerm() == 0 && reply.getConflictIndex() == 0) || prevLogIndex < compactedIndex) {
            return;
        }
        RaftSpecification.Hint hint = RaftSpecification.hint(log, prevLogIndex);
        long term = hint.conflictTerm();
        long first = hint.conflictIndex();
        Violation.unless(
                (reply.getConflictTerm() == 0 || reply.getConflictTerm() == term)
                        && reply.getConflictIndex() >= first
                        && reply.getConflictIndex() <= Math.max(first, compactedIndex + 1),
                Property.PROTOCOL,
                () -> (prevLogIndex > log.lastIndex()
                                ? "n1's log ends at index " + log.lastIndex() + ", before prev_log_index "
                                        + prevLogIndex
                                : "n1's entry at prev_log_index " + prevLogIndex + " has term " + term
                                        + ", and the first entry of this term has index " + first)
                        + ". So a hint must be conflict_term " + term + " and conflict_index " + first
                        + ", but it is conflict_term " + reply.getConflictTerm() + " and conflict_index "
                        + reply.getConflictIndex());
    }
}

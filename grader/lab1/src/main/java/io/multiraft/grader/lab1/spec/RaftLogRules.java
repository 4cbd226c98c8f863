// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.describeLeader;
import static io.multiraft.grader.lab1.spec.JudgedServer.name;
import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.JudgedServer.requireEfficiency;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.raft.LogHistory;
import io.multiraft.grader.lab1.spec.InspectedServer.Proposed;
import io.multiraft.grader.lab1.spec.JudgedServer.ReplyCheck;
import io.multiraft.grader.lab1.spec.RaftSpecification.Transition;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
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
import java.util.function.Supplier;

/** The rules for the server's own log: proposals, incoming AppendEntries, compaction, and the bytes that it writes. */
final class RaftLogRules {
    // An event may write a multiple of its new entries, some bytes for the key of each, and some bytes for other state.
    private static final Limit WRITE_FACTOR = new Limit("1C.7", 2);
    private static final Limit KEY_BYTES = new Limit("1C.7", 100);
    private static final Limit OTHER_BYTES = new Limit("1C.7", 4_000);

    private final JudgedServer n1;
    private final RaftElectionRules electionRules;
    private final RaftCommitRules commitRules;
    private final boolean checksWrites;

    /** Whether a chunk has arrived since the number of written bytes was last checked. */
    private boolean hasReceivedChunk;

    /** Terms in which the server has appended a no-op. */
    private final Set<Long> termsWithNoOp = new HashSet<>();

    /** The {@link JudgedServer#compactedIndex()} after the previous event. */
    private long previousCompactedIndex;

    /** The log when the number of written bytes was last checked. */
    private LogModel savedLog = LogModel.EMPTY;

    /** 1B.3: after a rejection because of a conflict, the log without the conflicting entry, which is permitted too. */
    private Optional<LogModel> withoutConflict = Optional.empty();

    /** The rule that decides what the log is after the request that the server is handling, if there is one. */
    private Optional<String> ruleOfRequest = Optional.empty();

    RaftLogRules(JudgedServer n1, RaftElectionRules electionRules, RaftCommitRules commitRules, boolean checksWrites) {
        this.commitRules = commitRules;
        this.n1 = n1;
        this.electionRules = electionRules;
        this.checksWrites = checksWrites;
    }

    /** Checks the proposals and the log. The latest snapshot from a leader ended at {@code installedIndex}. */
    void checkStatus(RaftStatus status, long installedIndex) {
        List<Proposed> proposals = n1.server().takeProposals();
        long accepted = proposals.stream()
                .filter(proposed -> proposed.result() instanceof Proposal.Accepted)
                .count();
        boolean hasNoOp = status.lastIndex() > n1.log().lastIndex() + accepted;
        proposals.forEach(proposed -> checkProposal(proposed, hasNoOp));
        boolean hasCompacted = status.firstIndex() - 1 != previousCompactedIndex;
        if (hasCompacted && !hasReceivedChunk && !n1.isRestarting()) {
            n1.logHistory().compacted();
        }
        checkLog(status, installedIndex);
        checkWrites(hasCompacted || hasReceivedChunk);
        hasReceivedChunk = false;
        ruleOfRequest = Optional.empty();
    }

    /** A chunk has arrived; the server may write a whole snapshot now. */
    void allowAnyWrites() {
        hasReceivedChunk = true;
    }

    /** {@code hasNoOp} says whether the log has grown by more entries than the server has accepted commands. */
    private void checkProposal(Proposed proposed, boolean hasNoOp) {
        int size = proposed.command().size();
        int limit = n1.options().maxCommandBytes();
        if (proposed.result() instanceof Proposal.Accepted accepted) {
            Supplier<Text> acceptsWithoutLeadership =
                    () -> Text.of("raft-spec.accepts-without-leadership", name(n1.role()), n1.term());
            require(n1.role() == Role.LEADER, acceptsWithoutLeadership);
            require(size <= limit, Property.SIZE_BUDGET, () -> Text.of("raft-spec.accepts-large-command", size, limit));
            if (hasNoOp && accepted.index() == n1.log().lastIndex() + 2) {
                appendNoOp();
            }
            long next = n1.log().lastIndex() + 1;
            require(accepted.index() == next && accepted.term() == n1.term(), () -> {
                Text facts =
                        Text.of("raft-spec.wrong-proposed-entry", accepted.index(), accepted.term(), next, n1.term());
                return proposed.hasNestedCall() && accepted.index() != next
                        ? Text.sentences(facts.asSentence(), Text.of("raft-spec.nested-proposal"))
                        : facts;
            });
            n1.become(n1.state().withNewEntry(proposed.command()));
        } else if (proposed.result() instanceof Proposal.NotLeader notLeader) {
            Optional<String> hint = notLeader.leaderHint().map(Object::toString);
            require(n1.role() != Role.LEADER, () -> Text.of("raft-spec.leader-refuses-command", n1.term()));
            Optional<String> known = n1.state().leader();
            Supplier<Text> wrongHint = () ->
                    Text.of("raft-spec.wrong-leader-hint", n1.term(), describeLeader(known), describeLeader(hint));
            require(hint.equals(known), wrongHint);
        } else {
            require(size > limit, () -> Text.of("raft-spec.refuses-small-command", size, limit));
        }
    }

    /** A leader needs at most one no-op in its term, see 2D.1. */
    private void appendNoOp() {
        requireEfficiency(
                termsWithNoOp.add(n1.term()),
                Property.SIZE_BUDGET,
                () -> Text.of("raft-spec.second-no-op", n1.term())
                        .breaking(n1.server().hasReads() ? "2D.1" : "1B.8"));
        n1.become(n1.state().withNewEntry(ByteString.EMPTY));
    }

    private void checkLog(RaftStatus status, long installedIndex) {
        if (withoutConflict.isPresent() && withoutConflict.get().lastIndex() == status.lastIndex()) {
            n1.become(n1.state().withLog(withoutConflict.get()));
        }
        withoutConflict = Optional.empty();
        if (n1.role() == Role.LEADER && status.lastIndex() == n1.log().lastIndex() + 1) {
            appendNoOp();
        }
        require(
                status.lastIndex() == n1.log().lastIndex(),
                n1.isRestarting() ? Property.DURABILITY : Property.LOG_MATCHING,
                () -> describeWrongEnd(status.lastIndex()));
        long removable = Math.max(
                n1.server().mayBeCompactedUpTo(),
                Math.min(installedIndex, n1.server().appliedCommands().size()));
        require(
                n1.isRestarting() || status.firstIndex() <= Math.max(removable, previousCompactedIndex) + 1,
                () -> Text.of("raft-spec.compacted-too-much", removable, status.firstIndex())
                        .breaking(hasReceivedChunk ? "1D.4" : "1D.1"));
        long mustBeRemoved = n1.server().mustBeCompactedUpTo();
        Supplier<Text> notCompacted = () -> Text.of("raft-spec.not-compacted", mustBeRemoved, status.firstIndex());
        requireEfficiency(status.firstIndex() > mustBeRemoved, Property.SIZE_BUDGET, notCompacted);
        previousCompactedIndex = status.firstIndex() - 1;
    }

    private Text describeWrongEnd(long actual) {
        long expected = n1.log().lastIndex();
        LogHistory history = n1.logHistory();
        if (n1.isRestarting()) {
            return n1.withLostWrites(Text.of("raft-spec.log-lost", expected, actual)
                    .breaking(history.rules(actual < expected ? "1C.3" : "1C.4")));
        }
        Text facts = Text.of("raft-spec.wrong-log-end", expected, actual, n1.role());
        boolean hasLostEntries = actual < savedLog.commonPrefix(n1.log());
        if (hasReceivedChunk) {
            return facts.breaking("1D.7", "1D.4");
        } else if (n1.role() == Role.LEADER) {
            return facts.breaking(history.rules(hasLostEntries ? "1B.12" : "1B.8"));
        }
        return facts.breaking(history.rules(hasLostEntries ? "1B.3" : ruleOfRequest.orElse("1B.8")));
    }

    /** An append must write the new entries, and not the whole log. */
    private void checkWrites(boolean isExempt) {
        long written = n1.server().takeBytesWritten();
        if (checksWrites && !isExempt && !n1.isRestarting() && written > 0) {
            long known = n1.log().commonPrefix(savedLog);
            long appended = n1.log().between(known, n1.log().lastIndex()).stream()
                    .mapToLong(LogEntry::getSerializedSize)
                    .sum();
            Supplier<Text> facts =
                    () -> Text.of("raft-spec.writes-too-much", n1.log().lastIndex() - known, appended, written);
            long allowed = WRITE_FACTOR.value() * appended
                    + KEY_BYTES.value() * (n1.log().lastIndex() - known)
                    + OTHER_BYTES.value();
            requireEfficiency(OTHER_BYTES.admits("lab1.cost.written", written, allowed), Property.SIZE_BUDGET, facts);
        }
        savedLog = n1.log();
    }

    // ==== AppendEntries from a leader ================================================================================

    ReplyCheck receiveAppendEntries(Message message, AppendEntriesRequest request) {
        n1.handlesMessageOf(request.getTerm() < n1.term() ? "1A.8" : "1A.10");
        if (request.getTerm() >= n1.term()) {
            electionRules.adoptTerm(request.getTerm());
            electionRules.resetElectionTimer("1A.11");
        }
        ServerState before = n1.state();
        Transition<AppendEntriesReply> expected = RaftSpecification.appendEntries(n1.state(), request);

        boolean compacted = request.getTerm() == n1.term() && request.getPrevLogIndex() < n1.compactedIndex();
        ruleOfRequest = Optional.of(compacted ? "1D.2" : expected.rule());
        if (!compacted) {
            n1.become(expected.next());
        }
        if (request.getTerm() == n1.term()) {
            boolean isStored = !compacted && expected.reply().getSuccess();
            commitRules.hearFromLeader(request.getLeaderCommit(), isStored ? lastIndexOf(request) : 0);
            long prev = request.getPrevLogIndex();
            if (!expected.reply().getSuccess()
                    && prev > n1.compactedIndex()
                    && prev <= before.log().lastIndex()) {
                withoutConflict = Optional.of(before.log().prefix(prev - 1));
            }
        }
        return new ReplyCheck(compacted, reply -> {
            AppendEntriesReply actual = reply.parse(AppendEntriesReply.parser());
            if (compacted) {
                n1.become(
                        actual.getSuccess()
                                ? expected.next()
                                : RaftSpecification.followLeader(before, request.getTerm(), request.getLeader()));
                commitRules.hearFromLeader(0, actual.getSuccess() ? lastIndexOf(request) : 0);
            }
            n1.checkReplyTerm(message, actual.getTerm(), before.term());
            require(
                    compacted || actual.getSuccess() == expected.reply().getSuccess(),
                    n1.isRestarting() ? Property.DURABILITY : Property.PROTOCOL,
                    () -> explainAppend(before, request, expected));
            if (!actual.getSuccess() && request.getTerm() == before.term()) {
                checkHint(before.log(), request.getPrevLogIndex(), actual);
            }
        });
    }

    private static long lastIndexOf(AppendEntriesRequest request) {
        return request.getPrevLogIndex() + request.getEntriesCount();
    }

    private Text explainAppend(
            ServerState before, AppendEntriesRequest request, Transition<AppendEntriesReply> expected) {
        if (request.getTerm() < before.term()) {
            return Text.of("raft-spec.accepts-older-term", before.term(), request.getTerm());
        }
        long prev = request.getPrevLogIndex();
        LogModel log = before.log();
        Text facts = prev == 0
                ? Text.of("raft-spec.prev-at-start", prev)
                : prev > log.lastIndex()
                        ? Text.of("raft-spec.prev-beyond-log", prev, request.getPrevLogTerm(), log.lastIndex())
                        : Text.of("raft-spec.prev-in-log", prev, request.getPrevLogTerm(), log.term(prev));
        Text demand =
                expected.reply().getSuccess() ? Text.of("raft-spec.must-accept") : Text.of("raft-spec.must-reject");
        return Text.sentences(facts, demand.breaking(n1.logHistory().rules(expected.rule())));
    }

    /** 1B.5: the conflict hint is optional, and so is its conflict_term. */
    private void checkHint(LogModel log, long prevLogIndex, AppendEntriesReply reply) {
        long hintTerm = reply.getConflictTerm();
        long index = reply.getConflictIndex();
        if (prevLogIndex < n1.compactedIndex()
                || RaftSpecification.isTrueHint(log, prevLogIndex, new RaftSpecification.Hint(hintTerm, index))) {
            return;
        }
        RaftSpecification.Hint usual = RaftSpecification.hint(log, prevLogIndex);
        long term = usual.conflictTerm();
        long first = usual.conflictIndex();
        Text actual = prevLogIndex > log.lastIndex()
                ? Text.of("raft-spec.log-too-short", log.lastIndex(), prevLogIndex)
                : Text.of("raft-spec.conflicting-entry", prevLogIndex, term, first);
        throw JudgedServer.violation(
                Property.PROTOCOL, Text.of("raft-spec.wrong-conflict-hint", actual, term, first, hintTerm, index));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a follower keeps the log entries that it has acknowledged. Until the leader of a later term replaces
 * them, the follower must not reject AppendEntries because they are missing, and must not start an election without
 * them.
 */
final class AcknowledgementOracle extends RaftOracle {

    /**
     * The part of its log that a follower has acknowledged to a leader.
     *
     * @param term the leader's term
     * @param index index of the last acknowledged entry
     * @param entryTerm term of that entry
     * @param leader the leader's address
     * @param reply the follower's acknowledgement
     */
    record AcknowledgedLog(long term, long index, long entryTerm, String leader, Message reply) {}

    /** The latest vote of a server. */
    record GrantedVote(long term, String candidate, long event) {}

    private final ObservedGroup group;
    private final LogMatchingOracle leaderLogs;
    private final ReportedStatus status;
    private final Map<Address, AcknowledgedLog> logs = new HashMap<>();
    private final Map<Address, GrantedVote> votes = new HashMap<>();
    private final Map<Address, Long> maybeCompactedUpTo = new HashMap<>();

    private final Map<Address, Long> compactedUpTo = new HashMap<>();
    private final Set<Address> crashedSinceAcknowledgement = new HashSet<>();

    private int confirmationCount;

    /** Creates an oracle; {@code leaderLogs} knows the entries that leaders have sent. */
    AcknowledgementOracle(ObservedGroup group, LogMatchingOracle leaderLogs, ReportedStatus status) {
        this.status = status;
        this.group = group;
        this.leaderLogs = leaderLogs;
    }

    /** The number of granted votes, plus the number of acknowledgements with a newer term or a higher index. */
    int confirmationCount() {
        return confirmationCount;
    }

    Optional<AcknowledgedLog> log(Address node) {
        return Optional.ofNullable(logs.get(node));
    }

    Optional<GrantedVote> vote(Address node) {
        return Optional.ofNullable(votes.get(node));
    }

    @Override
    void onCrash(SimNode node) {
        crashedSinceAcknowledgement.add(node.address());
    }

    @Override
    void onReport(SimNode node, String kind, long number, Object detail) {
        if (kind.equals("compacted")) {
            compactedUpTo.merge(node.address(), number, Math::max);
        }
        // a compaction just before a crash can be on the disk although it was never reported
        if (kind.equals("compacted") || kind.equals("installed") || kind.equals("booted")) {
            maybeCompactedUpTo.merge(node.address(), number, Math::max);
        }
    }

    @Override
    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        if (reply.getVoteGranted()) {
            confirmationCount++;
            votes.put(message.from(), new GrantedVote(request.getTerm(), request.getCandidate(), message.sentEvent()));
        }
    }

    @Override
    void onSent(Message message, RequestVoteRequest request) {
        AcknowledgedLog acknowledged = logs.get(message.from());
        if (acknowledged == null || request.getTerm() <= acknowledged.term()) {
            return;
        }
        boolean isUpToDate = request.getLastLogTerm() > acknowledged.entryTerm()
                || (request.getLastLogTerm() == acknowledged.entryTerm()
                        && request.getLastLogIndex() >= acknowledged.index());
        // A log that is long enough but not up-to-date has conflicting entries. Unless the follower has crashed, the
        // cause is that it did not remove them.
        boolean isLongEnough = request.getLastLogIndex() >= acknowledged.index();
        boolean conflicting = isLongEnough && !crashedSinceAcknowledgement.contains(message.from());
        Violation.require(
                isUpToDate,
                conflicting ? Property.LOG_MATCHING : Property.DURABILITY,
                () -> Text.sentences(
                        Text.of(
                                        "raft.candidate-lacks-entry",
                                        message.from(),
                                        request.getTerm(),
                                        entry(request.getLastLogIndex(), request.getLastLogTerm()),
                                        acknowledged.term(),
                                        acknowledged.leader(),
                                        entry(acknowledged.index(), acknowledged.entryTerm()),
                                        acknowledged.reply().sentEvent())
                                .breaking(rulesOfLastEntry(message.from(), isLongEnough)),
                        restartOf(message.from())));
    }

    private String[] rulesOfLastEntry(Address candidate, boolean isLongEnough) {
        LogHistory history = group.logHistory(candidate);
        return crashedSinceAcknowledgement.contains(candidate)
                ? history.rules(isLongEnough ? "1C.4" : "1C.3")
                : history.rules("1B.3", "1B.1");
    }

    /** Empty unless {@code server} has restarted since its acknowledgement. */
    private Text restartOf(Address server) {
        return crashedSinceAcknowledgement.contains(server) ? Text.of("raft.restarted-since", server) : Text.EMPTY;
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        if (reply.getTerm() != request.getTerm()) {
            return; // rejected because of the older term: says nothing about the log
        }
        if (reply.getSuccess()) {
            long index = request.getPrevLogIndex() + request.getEntriesCount();
            long entryTerm = request.getEntriesCount() == 0
                    ? request.getPrevLogTerm()
                    : request.getEntries(request.getEntriesCount() - 1).getTerm();
            recordLog(new AcknowledgedLog(request.getTerm(), index, entryTerm, request.getLeader(), message));
        } else {
            checkRejection(message, request);
        }
    }

    private void checkRejection(Message message, AppendEntriesRequest request) {
        AcknowledgedLog acknowledged = logs.get(message.from());
        if (acknowledged == null) {
            return;
        }
        if (request.getTerm() > acknowledged.term()) {
            logs.remove(message.from()); // the new leader may have replaced acknowledged entries
            return;
        }
        long index = request.getPrevLogIndex();
        if (request.getTerm() < acknowledged.term()
                || index > acknowledged.index()
                || index < maybeCompactedUpTo.getOrDefault(message.from(), 0L)) {
            return;
        }
        long entryTerm = index == 0
                ? 0
                : leaderLogs.entryTermInLogOf(request.getTerm(), index).orElse(request.getPrevLogTerm());
        long term = request.getTerm();
        long prevTerm = request.getPrevLogTerm();
        Address follower = message.from();
        Text wrongRequest = Text.of(
                        "raft.wrong-prev-term", request.getLeader(), term, index, prevTerm, entryTerm, follower)
                .breaking(group.logHistory(message.to()).rules("1B.leader-sends", "1B.12"));
        Violation.require(
                entryTerm == prevTerm,
                Property.LOG_MATCHING,
                () -> Text.sentences(wrongRequest, compactionOf(message.to(), index)));
        Message reply = acknowledged.reply();
        Text facts = Text.of(
                "raft.rejects-confirmed-entry",
                follower,
                index,
                entryTerm,
                acknowledged.index(),
                term,
                reply.methodName(),
                reply.sentEvent());
        String ruleOfAccepting = acknowledged.index() == 0 ? "1A.10" : "1B.4"; // index 0 concerns no entry
        String ruleOfRequest = group.hasRemovedItself(message.to(), term) ? "1G.11" : ruleOfAccepting;
        Text named = status.narrow(
                follower, facts, reported -> reported.getLastIndex() < acknowledged.index() ? "1B.3" : ruleOfRequest);
        throw new Violation(
                Property.DURABILITY, Text.sentences(named, restartOf(follower), compactionOf(follower, index)));
    }

    /** Empty unless {@code index} is that of the last entry that {@code server} has compacted. */
    private Text compactionOf(Address server, long index) {
        return compactedUpTo.getOrDefault(server, -1L) == index
                ? Text.of("raft.last-compacted-entry", server, index)
                : Text.EMPTY;
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        if (reply.getDone() && reply.getTerm() == request.getTerm()) {
            long index = request.getLastIncludedIndex();
            long entryTerm = request.getLastIncludedTerm();
            recordLog(new AcknowledgedLog(request.getTerm(), index, entryTerm, request.getLeader(), message));
        }
    }

    private void recordLog(AcknowledgedLog log) {
        Address node = log.reply().from();
        AcknowledgedLog before = logs.get(node);
        if (before != null && log.index() <= before.index() && log.entryTerm() > before.entryTerm()) {
            group.logHistory(node).removedEntries();
        }
        if (before == null || log.term() > before.term() || log.index() > before.index()) {
            confirmationCount++;
            crashedSinceAcknowledgement.remove(node);
            logs.put(node, log);
        }
    }
}

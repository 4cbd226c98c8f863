// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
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
     * @param method name of the request to which the follower has replied
     */
    record AcknowledgedLog(long term, long index, long entryTerm, String leader, String method) {}

    /** The latest vote of a server. */
    record GrantedVote(long term, String candidate) {}

    private final LogMatchingOracle leaderLogs;
    private final Map<Address, AcknowledgedLog> logs = new HashMap<>();
    private final Map<Address, GrantedVote> votes = new HashMap<>();
    private final Map<Address, Long> compactedIndex = new HashMap<>();

    private final Set<Address> crashedSinceAcknowledgement = new HashSet<>();

    private int confirmationCount;

    /** Creates an oracle; {@code leaderLogs} knows the entries that leaders have sent. */
    AcknowledgementOracle(LogMatchingOracle leaderLogs) {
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
        if (kind.equals("compacted") || kind.equals("installed")) {
            compactedIndex.merge(node.address(), number, Math::max);
        }
    }

    @Override
    void onSent(Message message, RequestVoteRequest request, RequestVoteReply reply) {
        if (reply.getVoteGranted()) {
            confirmationCount++;
            votes.put(message.from(), new GrantedVote(request.getTerm(), request.getCandidate()));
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
        boolean conflicting = request.getLastLogIndex() >= acknowledged.index()
                && !crashedSinceAcknowledgement.contains(message.from());
        Violation.unless(
                isUpToDate,
                conflicting ? Property.LOG_MATCHING : Property.DURABILITY,
                () -> message.from() + " starts an election in term " + request.getTerm()
                        + " and says that its log ends with "
                        + entry(request.getLastLogIndex(), request.getLastLogTerm())
                        + ". But in term " + acknowledged.term() + " it had confirmed to " + acknowledged.leader()
                        + " that it has " + entry(acknowledged.index(), acknowledged.entryTerm())
                        + ", and no later leader has replaced that entry.");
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
            recordLog(
                    message.from(),
                    new AcknowledgedLog(
                            request.getTerm(), index, entryTerm, request.getLeader(), message.methodName()));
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
                || index < compactedIndex.getOrDefault(message.from(), 0L)) {
            return;
        }
        long entryTerm = index == 0
                ? 0
                : leaderLogs.entryTermInLogOf(request.getTerm(), index).orElse(request.getPrevLogTerm());
        Violation.unless(
                entryTerm == request.getPrevLogTerm(),
                Property.LOG_MATCHING,
                () -> request.getLeader() + ", the leader of term " + request.getTerm()
                        + ", sent AppendEntries with prevLogIndex " + index + " and prevLogTerm "
                        + request.getPrevLogTerm() + ", but the term at this index of its log is " + entryTerm
                        + ". So " + message.from() + " had to reject the request.");
        throw new Violation(
                Property.DURABILITY,
                message.from() + " rejects an AppendEntries with prevLogIndex " + index + " and prevLogTerm "
                        + entryTerm
                        + ". But it had confirmed its log up to index " + acknowledged.index()
                        + " to the same leader in the same term, " + request.getTerm() + ", with its reply to "
                        + acknowledged.method() + ".");
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        if (reply.getDone() && reply.getTerm() == request.getTerm()) {
            recordLog(
                    message.from(),
                    new AcknowledgedLog(
                            request.getTerm(),
                            request.getLastIncludedIndex(),
                            request.getLastIncludedTerm(),
                            request.getLeader(),
                            message.methodName()));
        }
    }

    private void recordLog(Address node, AcknowledgedLog log) {
        AcknowledgedLog before = logs.get(node);
        if (before == null || log.term() > before.term() || log.index() > before.index()) {
            confirmationCount++;
            crashedSinceAcknowledgement.remove(node);
            logs.put(node, log);
        }
    }
}

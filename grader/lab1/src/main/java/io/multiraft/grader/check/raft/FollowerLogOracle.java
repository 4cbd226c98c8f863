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
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks that a follower accepts entries only after an entry that matches the leader's log. If a follower does not obey
 * this rule, the other oracles notice it only when the servers apply different commands.
 *
 * <p>Invariant: every known entry is in the follower's log. All knowledge that could be outdated is discarded.
 */
final class FollowerLogOracle extends RaftOracle {

    /** For each server: the terms of the entries in its log, by index, as far as its messages reveal them. */
    private final PerServer<KnownTerms> logs = new PerServer<>(KnownTerms::new);

    private record ClaimedEntry(Address server, long index, long term) {}

    /**
     * Entries that became known from a RequestVote. If a later reply contradicts one of them, the error may be in the
     * RequestVote.
     */
    private final Set<ClaimedEntry> claimedEntries = new HashSet<>();

    private final ObservedGroup group;

    FollowerLogOracle(ObservedGroup group) {
        this.group = group;
    }

    @Override
    void onCrash(SimNode node) {
        // the server may have stored entries without a reply to the leader
        logs.of(node.address()).clear();
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request, InstallSnapshotReply reply) {
        if (reply.getDone()) {
            logs.of(message.from()).clear();
        }
    }

    /** The log of a candidate ends with the entry that its request names. */
    @Override
    void onSent(Message message, RequestVoteRequest request) {
        KnownTerms log = logs.of(message.from());
        if (log.put(request.getLastLogIndex(), request.getLastLogTerm())) {
            claimedEntries.add(new ClaimedEntry(message.from(), request.getLastLogIndex(), request.getLastLogTerm()));
        }
        log.forgetAfter(request.getLastLogIndex());
    }

    /** What a leader sends is in its own log, which may later conflict with that of the next leader. */
    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        if (request.getEntriesCount() == 0) {
            return;
        }
        KnownTerms log = logs.of(message.from());
        long index = request.getPrevLogIndex();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            LogEntry entry = request.getEntries(i);
            log.put(++index, entry.getTerm());
        }
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        if (!reply.getSuccess() || reply.getTerm() != request.getTerm()) {
            return;
        }
        KnownTerms log = logs.of(message.from());
        long index = request.getPrevLogIndex();
        long term = log.at(index).orElse(request.getPrevLogTerm());
        Violation.require(
                term == request.getPrevLogTerm(),
                Property.LOG_MATCHING,
                () -> Text.sentences(
                        accepted(message, request), conflict(message.from(), request.getPrevLogIndex(), term)));
        if (index > 0) {
            put(log, index, request.getPrevLogTerm());
        }
        for (int i = 0; i < request.getEntriesCount(); i++) {
            LogEntry entry = request.getEntries(i);
            put(log, ++index, entry.getTerm());
        }
    }

    private Text conflict(Address server, long index, long term) {
        LogHistory history = group.logHistory(server);
        return claimedEntries.contains(new ClaimedEntry(server, index, term))
                ? Text.of("raft.accepts-despite-vote-request", term).breaking(history.rules("1B.2", "1B.1"))
                : Text.of("raft.accepts-mismatch", term).breaking(history.rules("1B.2", "1B.3"));
    }

    /**
     * Records an entry. If it was not known, forgets all later entries: the server may have deleted a conflicting entry
     * at this index and all that follow it.
     */
    private static void put(KnownTerms log, long index, long term) {
        if (log.put(index, term)) {
            log.forgetAfter(index);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Checks the Log Matching Property on all entries in AppendEntries requests: entries with the same index and term
 * always have the same command, and their preceding entries have the same term. Also checks that terms never decrease
 * within a log, that a leader never changes the entries of its own log, and that a snapshot ends with an entry that
 * exists.
 */
final class LogMatchingOracle extends RaftOracle {

    private static final long UNKNOWN = -1;

    private record Position(long index, long term) {}

    /**
     * An entry that was sent in {@code request}; {@code prevTerm} is the term of the entry before it, or {@link
     * #UNKNOWN}.
     */
    private record KnownEntry(long prevTerm, ByteString command, Message request) {}

    private final Map<Position, KnownEntry> entries = new HashMap<>();

    /** For each leader's term: the terms of the entries in the leader's log, by index, as far as they were sent. */
    private final Map<Long, Map<Long, Long>> leaderLogs = new HashMap<>();

    private final Set<Long> sentIndices = new HashSet<>();

    private final ObservedGroup group;

    LogMatchingOracle(ObservedGroup group) {
        this.group = group;
    }

    /** Whether any server has sent an entry with this index. */
    boolean wasSent(long index) {
        return sentIndices.contains(index);
    }

    /** The term of the entry at {@code index} in the log of the leader of {@code leaderTerm}, if it is known. */
    OptionalLong entryTermInLogOf(long leaderTerm, long index) {
        Long found = leaderLogs.getOrDefault(leaderTerm, Map.of()).get(index);
        return found == null ? OptionalLong.empty() : OptionalLong.of(found);
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        Map<Long, Long> leaderLog = logOf(request.getTerm());
        long index = request.getPrevLogIndex();
        long prevTerm = UNKNOWN;
        for (LogEntry entry : request.getEntriesList()) {
            index++;
            sentIndices.add(index);
            checkTermOrder(message, request, index, prevTerm, entry.getTerm());
            recordLeaderEntry(message.from(), leaderLog, request.getTerm(), index, entry.getTerm());
            checkSameEntry(message, index, prevTerm, entry);
            prevTerm = entry.getTerm();
        }
    }

    /** Checks prevLogIndex and prevLogTerm only when a follower accepts them; before that, wrong values do no harm. */
    @Override
    void onSent(Message message, AppendEntriesRequest request, AppendEntriesReply reply) {
        if (!reply.getSuccess() || reply.getTerm() != request.getTerm()) {
            return;
        }
        long index = request.getPrevLogIndex();
        long prevTerm = request.getPrevLogTerm();
        Violation.unless(
                prevTerm <= request.getTerm() && (index == 0) == (prevTerm == 0),
                Property.LOG_MATCHING,
                () -> message.from() + " accepts an AppendEntries of " + request.getLeader()
                        + ", the leader of term " + request.getTerm() + ", with prevLogIndex " + index
                        + " and prevLogTerm " + prevTerm
                        + ". Such an entry cannot exist.");
        recordLeaderEntry(message.to(), logOf(request.getTerm()), request.getTerm(), index, prevTerm);
        if (request.getEntriesCount() > 0) {
            checkSameEntry(message.request(), index + 1, prevTerm, request.getEntries(0));
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        Position last = new Position(request.getLastIncludedIndex(), request.getLastIncludedTerm());
        // this oracle does not see the entries that scripted leaders send
        Violation.unless(
                group.hasScriptedMembers() || !wasSent(last.index()) || entries.containsKey(last),
                Property.LOG_MATCHING,
                () -> message.from() + " sends a snapshot with lastIncludedIndex " + last.index()
                        + " and lastIncludedTerm " + last.term()
                        + ", but no leader has sent an entry with this index and term.");
    }

    private Map<Long, Long> logOf(long leaderTerm) {
        return leaderLogs.computeIfAbsent(leaderTerm, term -> new HashMap<>());
    }

    private static void checkTermOrder(
            Message message, AppendEntriesRequest request, long index, long prevTerm, long term) {
        Violation.unless(
                term >= prevTerm && term <= request.getTerm(),
                Property.LOG_MATCHING,
                () -> message.from() + ", the leader of term " + request.getTerm() + ", sends " + entry(index, term)
                        + (term < prevTerm
                                ? " after an entry of term " + prevTerm + ". Terms must not decrease within a log."
                                : ". A leader cannot have an entry with a higher term than its own."));
    }

    private static void recordLeaderEntry(Address leader, Map<Long, Long> log, long leaderTerm, long index, long term) {
        if (index == 0) {
            return;
        }
        Long knownTerm = log.putIfAbsent(index, term);
        Violation.unless(
                knownTerm == null || knownTerm == term,
                Property.LOG_MATCHING,
                () -> leader + ", the leader of term " + leaderTerm + ", has named both term " + knownTerm
                        + " and term " + term
                        + " for index " + index + " in its AppendEntries requests."
                        + " They must match its log, to which a leader only appends.");
    }

    private void checkSameEntry(Message request, long index, long prevTerm, LogEntry entry) {
        Position position = new Position(index, entry.getTerm());
        KnownEntry known = entries.get(position);
        if (known == null || known.prevTerm() == UNKNOWN) {
            entries.put(position, new KnownEntry(prevTerm, entry.getCommand(), request));
        }
        if (known == null) {
            return;
        }
        Violation.unless(
                known.command().equals(entry.getCommand()),
                Property.LOG_MATCHING,
                () -> request.from() + " sends " + entry(index, entry.getTerm()) + " with "
                        + ApplyOracle.describe(entry.getCommand()) + ", but "
                        + known.request().from()
                        + " sent this entry with a different command, " + ApplyOracle.describe(known.command())
                        + describeEarlier(known.request(), request));
        Violation.unless(
                prevTerm == UNKNOWN || known.prevTerm() == UNKNOWN || known.prevTerm() == prevTerm,
                Property.LOG_MATCHING,
                () -> request.from() + " sends " + entry(index, entry.getTerm()) + " after an entry of term " + prevTerm
                        + ", but " + known.request().from() + " sent it after an entry of term " + known.prevTerm()
                        + describeEarlier(known.request(), request));
    }

    /** Ends a sentence with the time of {@code earlier}, and says if the same sender has restarted since. */
    private static String describeEarlier(Message earlier, Message current) {
        boolean hasRestarted =
                earlier.from().equals(current.from()) && earlier.senderIncarnation() != current.senderIncarnation();
        return String.format(Locale.ROOT, ", at %.3f s.", earlier.sentMicros() / 1e6)
                + (hasRestarted ? " " + current.from() + " has restarted between these two requests." : "");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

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
    private final Map<Long, KnownTerms> leaderLogs = new HashMap<>();

    private final KnownTerms sentEntries = new KnownTerms();

    private final ObservedGroup group;

    LogMatchingOracle(ObservedGroup group) {
        this.group = group;
    }

    /** Whether any server has sent an entry with this index. */
    boolean wasSent(long index) {
        return sentEntries.at(index).isPresent();
    }

    /** The term of the entry at {@code index} in the log of the leader of {@code leaderTerm}, if it is known. */
    OptionalLong entryTermInLogOf(long leaderTerm, long index) {
        return logOf(leaderTerm).at(index);
    }

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        if (request.getEntriesCount() == 0) {
            return;
        }
        KnownTerms leaderLog = logOf(request.getTerm());
        long index = request.getPrevLogIndex();
        long prevTerm = UNKNOWN;
        for (int i = 0; i < request.getEntriesCount(); i++) {
            LogEntry entry = request.getEntries(i);
            index++;
            sentEntries.put(index, entry.getTerm());
            checkTermOrder(message.from(), request.getTerm(), index, prevTerm, entry.getTerm());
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
        Violation.require(
                prevTerm <= request.getTerm() && (index == 0) == (prevTerm == 0),
                Property.LOG_MATCHING,
                () -> Text.sentences(
                        accepted(message, request),
                        Text.of("raft.impossible-entry").breaking(rulesOfRequest(message.to(), "1B.2"))));
        recordLeaderEntry(message.to(), logOf(request.getTerm()), request.getTerm(), index, prevTerm);
        if (request.getEntriesCount() > 0) {
            checkSameEntry(message.request(), index + 1, prevTerm, request.getEntries(0));
        }
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        Position last = new Position(request.getLastIncludedIndex(), request.getLastIncludedTerm());
        // this oracle does not see the entries that scripted leaders send
        Violation.require(
                !group.areAllEntriesSeen() || !wasSent(last.index()) || entries.containsKey(last),
                Property.LOG_MATCHING,
                () -> Text.of("raft.snapshot-of-unknown-entry", message.from(), last.index(), last.term()));
    }

    private KnownTerms logOf(long leaderTerm) {
        return leaderLogs.computeIfAbsent(leaderTerm, term -> new KnownTerms());
    }

    /** What a leader sends must be in its log, unless it breaks the {@code other} rule. */
    private String[] rulesOfRequest(Address leader, String other) {
        return group.logHistory(leader).rules("1B.leader-sends", other);
    }

    private void checkTermOrder(Address leader, long leaderTerm, long index, long prevTerm, long term) {
        Supplier<Text> facts = () -> term < prevTerm
                ? Text.of("raft.terms-decrease-in-log", leader, leaderTerm, entry(index, term), prevTerm)
                        .breaking(rulesOfRequest(leader, "1B.3"))
                : Text.of("raft.entry-of-future-term", leader, leaderTerm, entry(index, term));
        Violation.require(term >= prevTerm && term <= leaderTerm, Property.LOG_MATCHING, facts);
    }

    private void recordLeaderEntry(Address leader, KnownTerms log, long leaderTerm, long index, long term) {
        if (index == 0) {
            return;
        }
        long knownTerm = log.at(index).orElse(term);
        log.put(index, knownTerm);
        Supplier<Text> facts = () -> Text.of("raft.leader-changes-entry", leader, leaderTerm, knownTerm, term, index)
                .breaking(rulesOfRequest(leader, "1B.12"));
        Violation.require(knownTerm == term, Property.LOG_MATCHING, facts);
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
        boolean isSameCommand = known.command().equals(entry.getCommand());
        if (isSameCommand && (prevTerm == UNKNOWN || known.prevTerm() == UNKNOWN || known.prevTerm() == prevTerm)) {
            return;
        }
        Text sent = entry(index, entry.getTerm());
        Text time = timeOf(known.request(), request);
        Address other = known.request().from();
        Address sender = request.from();
        Text command = ApplyOracle.describe(entry.getCommand());
        Text otherCommand = ApplyOracle.describe(known.command());
        Text facts = isSameCommand
                ? Text.of("raft.entry-with-two-predecessors", sender, sent, prevTerm, other, known.prevTerm(), time)
                : Text.of("raft.entry-with-two-commands", sender, sent, command, other, otherCommand, time);
        throw new Violation(Property.LOG_MATCHING, facts);
    }

    /** Ends a sentence with the time of {@code earlier}, and says if the same sender has restarted since. */
    private static Text timeOf(Message earlier, Message current) {
        boolean hasRestarted =
                earlier.from().equals(current.from()) && earlier.senderIncarnation() != current.senderIncarnation();
        String seconds = ScheduleText.seconds(earlier.sentMicros());
        Text restart = hasRestarted ? Text.of("raft.restarted-between", current.from()) : Text.EMPTY;
        return Text.sentences(Text.of("raft.sent-at", seconds, earlier.sentEvent()), restart);
    }
}
